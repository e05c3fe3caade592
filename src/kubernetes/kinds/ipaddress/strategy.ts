/**
 * The rules for creating and changing IPAddresses and ServiceCIDRs. Models kubernetes pkg/apis/networking/validation.
 */
import { at, child, type FieldError, invalid, required } from '../../api/field-error.ts';
import { formatIpAddress, networkOf, parseIpAddress } from '../../api/ip-address.ts';
import { checkPathSegment, checkSubdomain } from '../../api/names.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { clientMetadata, type KindBehaviour } from '../behaviour.ts';
import { checkedImmutable, checkedName } from '../field-checks.ts';

interface ParentReference {
  readonly group?: string;
  readonly resource?: string;
  readonly namespace?: string;
  readonly name?: string;
}

interface IPAddress extends KubeObject {
  readonly spec?: { readonly parentRef?: ParentReference };
}

export interface ServiceCIDR extends KubeObject {
  readonly spec?: { readonly cidrs?: readonly string[] };
}

/** The name of an IPAddress is the address itself. */
export const ipAddressBehaviour: KindBehaviour<IPAddress> = {
  checkName(name) {
    const address = parseIpAddress(name);
    if (address === undefined) return [`ParseAddr(${JSON.stringify(name)}): unable to parse IP`];
    return formatIpAddress(address) === name ? [] : ['must be a canonical format IP address'];
  },
  validate: ({ spec }) =>
    spec?.parentRef === undefined ? [required('spec.parentRef')] : validateParent(spec.parentRef, 'spec.parentRef'),
  validateUpdate: (next, old) => checkedImmutable('spec.parentRef', next.spec?.parentRef, old.spec?.parentRef),
};

export const serviceCidrBehaviour: KindBehaviour<ServiceCIDR> = {
  keptByStatus: clientMetadata,
  validate: ({ spec }) => validateRanges(spec?.cidrs ?? [], 'spec.cidrs'),
  validateUpdate: (next, old) => checkedImmutable('spec.cidrs', next.spec?.cidrs, old.spec?.cidrs),
};

function validateParent(parent: ParentReference, path: string): FieldError[] {
  const { group = '', resource = '', name = '', namespace = '' } = parent;
  const errors = group === '' ? [] : checkedName(child(path, 'group'), group, checkSubdomain);
  for (const [field, value] of Object.entries({ resource, name })) {
    if (value === '') errors.push(required(child(path, field)));
    else errors.push(...checkedName(child(path, field), value, checkPathSegment));
  }
  return namespace === '' ? errors : [...errors, ...checkedName(child(path, 'namespace'), namespace, checkPathSegment)];
}

function validateRanges(ranges: readonly string[], path: string): FieldError[] {
  if (ranges.length === 0) return [required(path, 'at least one CIDR required')];
  if (ranges.length > 2) return [invalid(path, ranges, 'may only hold up to 2 values')];
  const families = new Set(ranges.map((range) => range.includes(':')));
  if (ranges.length === 2 && families.size === 1) {
    const detail = 'may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64';
    return [invalid(path, ranges, detail)];
  }
  return ranges.flatMap((range, index) => validateRange(range, at(path, index)));
}

function validateRange(range: string, path: string): FieldError[] {
  const [text = '', length = ''] = range.split('/');
  const address = parseIpAddress(text);
  if (address === undefined || !/^\d{1,3}$/.test(length) || Number(length) > address.bits) {
    return [invalid(path, range, `netip.ParsePrefix(${JSON.stringify(range)}): invalid prefix`)];
  }
  const errors: FieldError[] = [];
  if (networkOf(address, Number(length)).value !== address.value) {
    errors.push(invalid(path, range, "wrong CIDR format, IP doesn't match network IP address"));
  }
  if (`${formatIpAddress(address)}/${Number(length)}` === range) return errors;
  return [...errors, invalid(path, range, 'CIDR not in RFC 5952 canonical format')];
}
