/**
 * The rules for creating and changing IPAddresses and ServiceCIDRs. Models kubernetes pkg/apis/networking/validation.
 */

import { parseSloppyCidr } from '../../../base/ip-address.ts';
import { at, child, type FieldError, invalid, required } from '../../api/field-error.ts';
import { checkPathSegment, checkSubdomain } from '../../api/names.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { checkCanonicalAddress, checkCanonicalCidr } from '../address-checks.ts';
import { checkedImmutable, checkedName } from '../field-checks.ts';
import { clientMetadata, type RestStrategy } from '../rest-strategy.ts';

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

const rangesPath = 'spec.cidrs';

/** The name of an IPAddress is the address itself. */
export const ipAddressStrategy: RestStrategy<IPAddress> = {
  checkName: checkCanonicalAddress,
  generatesNoSuffix: true,
  validate: ({ spec }) =>
    spec?.parentRef === undefined ? [required('spec.parentRef')] : validateParent(spec.parentRef, 'spec.parentRef'),
  validateUpdate: (next, old) => checkedImmutable('spec.parentRef', next.spec?.parentRef, old.spec?.parentRef),
};

export const serviceCidrStrategy: RestStrategy<ServiceCIDR> = {
  keptByStatus: clientMetadata,
  validateCreate: ({ spec }) => validateRanges(spec?.cidrs ?? []),
  validateUpdate: (next, old) => validateRangeChange(next.spec?.cidrs ?? [], old.spec?.cidrs ?? []),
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

function validateRanges(ranges: readonly string[]): FieldError[] {
  if (ranges.length === 0) return [required(rangesPath, 'at least one CIDR required')];
  if (ranges.length > 2) return [invalid(rangesPath, { CIDRs: ranges }, 'may only hold up to 2 values')];
  const errors = ranges.flatMap((range, index) => checkedName(at(rangesPath, index), range, checkCanonicalCidr));
  const families = ranges.map((range) => parseSloppyCidr(range)?.address.bits);
  if (ranges.length === 1 || families.includes(undefined) || families[0] !== families[1]) return errors;
  const detail = 'may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64';
  return [...errors, invalid(rangesPath, { CIDRs: ranges }, detail)];
}

/** The only possible change is a second range, with which a cluster becomes dual-stack. */
function validateRangeChange(ranges: readonly string[], former: readonly string[]): FieldError[] {
  const isGrown = former.length === 1 && ranges.length === 2;
  if (!isGrown && ranges.length !== former.length)
    return checkedImmutable(rangesPath, ranges.length === 0 ? null : ranges, former);
  const errors = former.flatMap((range, index) => checkedImmutable(at(rangesPath, index), ranges[index], range));
  return isGrown ? errors.concat(validateRanges(ranges)) : errors;
}
