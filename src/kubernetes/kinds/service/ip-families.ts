/**
 * Completes the addresses and IP families that a client has left out, before the API server allocates addresses. Models
 * kubernetes pkg/registry/core/service/storage: patchAllocatedValues, normalizeClusterIPs and initIPFamilies.
 */
import { at, type FieldError, invalid } from '../../api/field-error.ts';
import { equalSemantic, type Mutable } from '../../api/json/json.ts';
import type { Features } from '../features/features.ts';
import { needsAddress, needsHealthPort, needsNodePorts } from './needs.ts';
import type { IpFamily, ServicePort, ServiceSpec } from './types.ts';
import { addressFamily, validateAddresses } from './validate-addresses.ts';

const policyPath = 'spec.ipFamilyPolicy';

/** Copies the allocated addresses and ports from `old` if the update omits them, so that `kubectl replace` works. */
export function keepAllocations(spec: Mutable<ServiceSpec>, old: ServiceSpec): void {
  if (needsAddress(spec) && needsAddress(old)) {
    if (!spec.clusterIP && old.clusterIP !== undefined) spec.clusterIP = old.clusterIP;
    if (!spec.clusterIPs?.length && old.clusterIPs !== undefined) spec.clusterIPs = old.clusterIPs;
  }
  if (needsNodePorts(spec) && needsNodePorts(old)) {
    const used = new Set([spec.healthCheckNodePort, ...(spec.ports ?? []).map(({ nodePort }) => nodePort)]);
    const former = new Map((old.ports ?? []).map(({ name = '', nodePort }) => [name, nodePort]));
    for (const port of (spec.ports ?? []) as readonly Mutable<ServicePort>[]) {
      const nodePort = former.get(port.name ?? '');
      if (!port.nodePort && nodePort !== undefined && !used.has(nodePort)) port.nodePort = nodePort;
    }
  }
  if (needsHealthPort(spec) && needsHealthPort(old) && !spec.healthCheckNodePort && old.healthCheckNodePort) {
    spec.healthCheckNodePort = old.healthCheckNodePort;
  }
}

/** Lets `clusterIPs` follow `clusterIP`, for clients that know only the older field. */
export function followClusterIp(spec: Mutable<ServiceSpec>, old: ServiceSpec | null): void {
  const { clusterIP = '', clusterIPs = [] } = spec;
  const isUntouched = equalSemantic(clusterIPs, old?.clusterIPs ?? []);
  if (clusterIP === (old?.clusterIP ?? '')) {
    if (clusterIPs.length === 0 && old?.clusterIPs !== undefined) spec.clusterIPs = old.clusterIPs;
  } else if (isUntouched && clusterIP === '') delete spec.clusterIPs;
  else if (isUntouched) spec.clusterIPs = [clusterIP];
}

/**
 * Sets `ipFamilyPolicy` and `ipFamilies`. `configured` has the families of the cluster, the primary one first. Returns
 * the errors if the cluster cannot give the Service what it asks for.
 */
export function completeFamilies(
  spec: Mutable<ServiceSpec>,
  old: ServiceSpec | null,
  configured: readonly IpFamily[],
  features: Features,
): FieldError[] {
  if (!needsAddress(spec) || (old !== null && staysAsPreferred(spec, old))) return [];
  // Users write the endpoints of a headless Service without a selector, so it can have any family.
  const isFree = spec.clusterIP === 'None' && Object.keys(spec.selector ?? {}).length === 0;
  spec.ipFamilyPolicy ??= old?.ipFamilyPolicy ?? (isFree ? 'RequireDualStack' : 'SingleStack');
  const malformed = validateAddresses(spec, features, old?.clusterIPs);
  if (malformed.length > 0) return malformed;
  const errors = [...followPolicy(spec, old), ...inferFamilies(spec, configured)];
  if (errors.length === 0 && !isFree) errors.push(...checkConfigured(spec, configured));
  if (errors.length > 0) return errors;
  const [first = configured[0] as IpFamily, second] = spec.ipFamilies ?? [];
  const isDual = spec.ipFamilyPolicy !== 'SingleStack' && (isFree || configured.length > 1);
  spec.ipFamilies = isDual || second !== undefined ? [first, first === 'IPv4' ? 'IPv6' : 'IPv4'] : [first];
  return [];
}

/** A Service with PreferDualStack does not gain or lose an address only because the ranges of the cluster change. */
function staysAsPreferred(spec: ServiceSpec, old: ServiceSpec): boolean {
  return (
    spec.ipFamilyPolicy === 'PreferDualStack' &&
    (['ipFamilyPolicy', 'type', 'clusterIPs', 'ipFamilies'] as const).every((name) =>
      equalSemantic(spec[name], old[name]),
    )
  );
}

/** SingleStack removes the second address and family. No other policy allows that. */
function followPolicy(spec: Mutable<ServiceSpec>, old: ServiceSpec | null): FieldError[] {
  const { ipFamilyPolicy: policy } = spec;
  const lists = [
    ['clusterIPs', 'cluster IP', 'cluster IPs'],
    ['ipFamilies', 'IP family', 'IP families'],
  ] as const;
  return lists.flatMap(([name, singular, plural]) => {
    const values = spec[name] ?? [];
    const former = old?.[name] ?? [];
    if (policy !== 'SingleStack') {
      const isReleased = values.length > 0 && values.length < former.length;
      return isReleased
        ? [invalid(policyPath, policy, `must be 'SingleStack' to release the secondary ${singular}`)]
        : [];
    }
    if (values.length < 2) return [];
    if (!equalSemantic(values, former)) {
      const detail = `must be 'RequireDualStack' or 'PreferDualStack' when multiple ${plural} are specified`;
      return [invalid(policyPath, policy, detail)];
    }
    Object.assign(spec, { [name]: values.slice(0, 1) });
    return [];
  });
}

/** Adds the family of each address for which the client has named none. */
function inferFamilies(spec: Mutable<ServiceSpec>, configured: readonly IpFamily[]): FieldError[] {
  const errors: FieldError[] = [];
  for (const [index, address] of (spec.clusterIPs ?? []).entries()) {
    const family = addressFamily(address);
    if (family === undefined || index < (spec.ipFamilies ?? []).length) continue;
    if (configured.includes(family)) spec.ipFamilies = [...(spec.ipFamilies ?? []), family];
    else
      errors.push(
        invalid(at('spec.clusterIPs', index), spec.clusterIPs, `${family} is not configured on this cluster`),
      );
  }
  return errors;
}

function checkConfigured(
  { ipFamilyPolicy, ipFamilies = [] }: ServiceSpec,
  configured: readonly IpFamily[],
): FieldError[] {
  const errors = ipFamilies.flatMap((family, index) =>
    configured.includes(family)
      ? []
      : [invalid(at('spec.ipFamilies', index), family, 'not configured on this cluster')],
  );
  if (ipFamilyPolicy !== 'RequireDualStack' || configured.length > 1) return errors;
  return [invalid(policyPath, ipFamilyPolicy, 'this cluster is not configured for dual-stack services'), ...errors];
}
