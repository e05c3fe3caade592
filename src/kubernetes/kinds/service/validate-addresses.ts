/**
 * Validates the addresses and IP families of a Service, and their changes. Models kubernetes
 * pkg/apis/core/validation ValidateServiceClusterIPsRelatedFields and validateUpgradeDowngradeClusterIPs.
 */

import { ipFamily, parseSloppyAddress } from '../../../base/ip-address.ts';
import { at, duplicate, type FieldError, invalid, notSupported, required } from '../../api/field-error.ts';
import { checkedLegacyAddress } from '../address-checks.ts';
import type { Features } from '../features/features.ts';
import { isHeadless } from './needs.ts';
import type { IpFamily, ServiceSpec } from './types.ts';

const families = ['IPv4', 'IPv6'];
const familyPolicies = ['PreferDualStack', 'RequireDualStack', 'SingleStack'];
const addressesMax = 2;
const addressesPath = 'spec.clusterIPs';
const fixed = 'may not change once set';

/** The form of the `former` addresses of the Service is not checked again. */
export function validateAddresses(spec: ServiceSpec, features: Features, former: readonly string[] = []): FieldError[] {
  // Services of the type ExternalName have no addresses. Another check ensures this.
  if (spec.type === 'ExternalName') return [];
  return [
    ...validateFirstAddress(spec),
    ...validateFamilies(spec),
    ...validateClusterAddresses(spec, features, former),
  ];
}

/** Returns undefined if the text is not an address. */
export function addressFamily(text: string): IpFamily | undefined {
  const address = parseSloppyAddress(text);
  return address && ipFamily(address);
}

function validateFirstAddress({ clusterIP = '', clusterIPs = [] }: ServiceSpec): FieldError[] {
  if (clusterIPs.length === 0) return clusterIP === '' ? [] : [required(addressesPath)];
  if (clusterIP === '') return [invalid(addressesPath, clusterIPs, 'must be empty when `clusterIP` is not specified')];
  return clusterIPs[0] === clusterIP ? [] : [invalid(addressesPath, clusterIPs, 'first value must match `clusterIP`')];
}

function validateFamilies({ ipFamilies = [], ipFamilyPolicy }: ServiceSpec): FieldError[] {
  const errors: FieldError[] = [];
  const known = new Set<string>();
  for (const [index, family] of ipFamilies.entries()) {
    const path = at('spec.ipFamilies', index);
    if (!families.includes(family)) errors.push(notSupported(path, family, families));
    if (known.has(family)) errors.push(duplicate(path, family));
    known.add(family);
  }
  if (ipFamilyPolicy === undefined || familyPolicies.includes(ipFamilyPolicy)) return errors;
  return [...errors, notSupported('spec.ipFamilyPolicy', ipFamilyPolicy, familyPolicies)];
}

function validateClusterAddresses(spec: ServiceSpec, features: Features, former: readonly string[]): FieldError[] {
  const { clusterIPs = [], ipFamilies = [] } = spec;
  if (isHeadless(spec)) return [];
  const malformed = clusterIPs.flatMap((address, index) => {
    if (index === 0 && address === 'None') {
      return [invalid(addressesPath, clusterIPs, "'None' must be the first and only value")];
    }
    return former.includes(address) ? [] : checkedLegacyAddress(at(addressesPath, index), address, features);
  });
  const errors = [...malformed];
  if (clusterIPs.length > addressesMax) {
    errors.push(invalid(addressesPath, clusterIPs, `may only hold up to ${addressesMax} values`));
  }
  if (malformed.length > 0) return errors;
  if (clusterIPs.length > 1 && new Set(clusterIPs.map(addressFamily)).size === 1) {
    errors.push(invalid(addressesPath, clusterIPs, 'may specify no more than one IP for each IP family'));
  }
  for (const [index, address] of clusterIPs.entries()) {
    const wanted = ipFamilies[index];
    if (wanted === undefined || !families.includes(wanted) || wanted === addressFamily(address)) continue;
    const detail = `expected an ${wanted} value as indicated by \`ipFamilies[${index}]\``;
    errors.push(invalid(at(addressesPath, index), address, detail));
  }
  return errors;
}

/** A Service can gain or lose its second address. Otherwise its addresses and their families stay. */
export function validateAddressChange(spec: ServiceSpec, old: ServiceSpec): FieldError[] {
  if (spec.type === 'ExternalName' || old.type === 'ExternalName') return [];
  if (isHeadless(spec) && isHeadless(old)) return [];
  const { clusterIPs = [], ipFamilies = [] } = spec;
  const errors = changedIndexes(clusterIPs, old.clusterIPs).map((index) =>
    invalid(at(addressesPath, index), clusterIPs, fixed),
  );
  if (isHeadless(spec) || isHeadless(old)) return errors;
  const familyErrors = changedIndexes(ipFamilies, old.ipFamilies).map(() =>
    invalid('spec.ipFamilies[0]', ipFamilies, fixed),
  );
  return [...errors, ...familyErrors];
}

function changedIndexes(values: readonly string[], former: readonly string[] = []): readonly number[] {
  const compared = values.length === former.length ? former : former.slice(0, 1);
  return compared.flatMap((value, index) => (values[index] === value ? [] : [index]));
}
