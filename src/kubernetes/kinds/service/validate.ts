/**
 * Validates Services. Models kubernetes pkg/apis/core/validation/validation.go ValidateServiceCreate,
 * ValidateServiceUpdate and ValidateLoadBalancerStatus.
 */

import { parseSloppyAddress } from '../../../base/ip-address.ts';
import {
  at,
  child,
  duplicate,
  type FieldError,
  forbiddenField,
  invalid,
  notSupported,
  required,
} from '../../api/field-error.ts';
import { checkLabel, checkQualifiedName, checkSubdomain } from '../../api/names.ts';
import { annotationsOf } from '../../api/object-meta.ts';
import { validateLabels } from '../../api/selectors/label-selector.ts';
import { checkedEndpointAddress, checkedLegacyAddress, checkedLegacyCidr } from '../address-checks.ts';
import type { Features } from '../features/features.ts';
import { checkedChoice, checkedName, checkedPort } from '../field-checks.ts';
import { canHaveNodePorts, isBalanced, isHeadless, isReachedFromOutside, needsHealthPort } from './needs.ts';
import type { Service, ServiceSpec } from './types.ts';
import { validateAddressChange, validateAddresses } from './validate-addresses.ts';

export const hintsAnnotation = 'service.kubernetes.io/topology-aware-hints';
export const topologyAnnotation = 'service.kubernetes.io/topology-mode';
const rangesAnnotation = 'service.beta.kubernetes.io/load-balancer-source-ranges';

const types = ['ClusterIP', 'ExternalName', 'LoadBalancer', 'NodePort'];
const policies = ['Cluster', 'Local'];
const ipModes = ['Proxy', 'VIP'];
const balancersOnly = "may only be used when `type` is 'LoadBalancer'";
const externalForbidden = 'may not be set for ExternalName services';
const affinitySecondsMax = 86_400;

export function validateService(service: Service, features: Features): FieldError[] {
  const { spec } = service;
  return [
    ...validateTopologyMode(service),
    ...validateForType(spec),
    ...validatePorts(spec),
    ...validateLabels(spec.selector ?? {}, 'spec.selector'),
    ...validateAffinity(spec),
    ...validateAddresses(spec, features),
    ...(spec.externalIPs ?? []).flatMap((address, index) => {
      const errors = checkedLegacyAddress(at('spec.externalIPs', index), address, features);
      return errors.length > 0 ? errors : checkedEndpointAddress(at('spec.externalIPs', index), address);
    }),
    ...checkedChoice('spec.type', spec.type, types),
    ...validatePortNumbers(spec),
    ...validateSourceRanges(service, features),
    ...validateBalancer(spec),
    ...validatePolicies(spec, features),
  ];
}

/** `old` is a stored Service, so its addresses are allocated. */
export function validateServiceUpdate({ spec }: Service, { spec: old }: Service): FieldError[] {
  const errors = validateAddressChange(spec, old);
  if (isBalanced(spec) && isBalanced(old) && spec.loadBalancerClass !== old.loadBalancerClass) {
    errors.push(invalid('spec.loadBalancerClass', spec.loadBalancerClass ?? null, 'may not change once set'));
  }
  if (needsHealthPort(spec) && needsHealthPort(old) && spec.healthCheckNodePort !== old.healthCheckNodePort) {
    errors.push(forbiddenField('spec.healthCheckNodePort', 'field is immutable'));
  }
  return errors;
}

export function validateServiceStatus({ spec, status }: Service, features: Features): FieldError[] {
  const path = 'status.loadBalancer.ingress';
  const points = status?.loadBalancer?.ingress ?? [];
  if (points.length > 0 && !isBalanced(spec)) {
    return [forbiddenField(path, "may only be used when `spec.type` is 'LoadBalancer'")];
  }
  return points.flatMap(({ ip = '', ipMode, hostname = '' }, index) => {
    const field = (name: string): string => child(at(path, index), name);
    const errors = ip === '' ? [] : checkedLegacyAddress(field('ip'), ip, features);
    if (ipMode === undefined) {
      if (ip !== '') errors.push(required(field('ipMode'), 'must be specified when `ip` is set'));
    } else if (ip === '') errors.push(forbiddenField(field('ipMode'), 'may not be specified when `ip` is not set'));
    else if (!ipModes.includes(ipMode)) errors.push(notSupported(field('ipMode'), ipMode, ipModes));
    return [...errors, ...validateBalancerHost(hostname, field('hostname'))];
  });
}

/** Validates the host name of a load balancer, which can be empty. */
export function validateBalancerHost(hostname: string, path: string): FieldError[] {
  const errors = hostname === '' ? [] : checkedName(path, hostname, checkSubdomain);
  if (parseSloppyAddress(hostname) === undefined) return errors;
  return [...errors, invalid(path, hostname, 'must be a DNS name, not an IP address')];
}

function validateTopologyMode(service: Service): FieldError[] {
  const { [hintsAnnotation]: hints, [topologyAnnotation]: mode } = annotationsOf(service);
  if (hints === undefined || mode === undefined || hints === mode) return [];
  const detail = `must match annotations[${hintsAnnotation}] when both are specified`;
  return [invalid(at('metadata.annotations', topologyAnnotation), mode, detail)];
}

function validateForType(spec: ServiceSpec): FieldError[] {
  if (spec.type !== 'ExternalName') {
    if (!isHeadless(spec)) return (spec.ports ?? []).length === 0 ? [required('spec.ports')] : [];
    if (!canHaveNodePorts(spec)) return [];
    return [invalid('spec.clusterIPs[0]', 'None', `may not be set to 'None' for ${spec.type} services`)];
  }
  const errors: FieldError[] = [];
  for (const name of ['clusterIPs', 'ipFamilies'] as const) {
    if ((spec[name] ?? []).length > 0) errors.push(forbiddenField(`spec.${name}`, externalForbidden));
  }
  if (spec.ipFamilyPolicy !== undefined) errors.push(forbiddenField('spec.ipFamilyPolicy', externalForbidden));
  const name = (spec.externalName ?? '').replace(/\.$/, '');
  if (name === '') return [...errors, required('spec.externalName')];
  return errors.concat(checkedName('spec.externalName', name, checkSubdomain));
}

function validatePorts({ ports = [] }: ServiceSpec): FieldError[] {
  const errors: FieldError[] = [];
  const names = new Set<string>();
  for (const [index, { name = '', port, protocol, targetPort, appProtocol }] of ports.entries()) {
    const field = (own: string): string => child(at('spec.ports', index), own);
    if (name === '' && ports.length > 1) errors.push(required(field('name')));
    if (name !== '') {
      errors.push(...checkedName(field('name'), name, checkLabel));
      if (names.has(name)) errors.push(duplicate(field('name'), name));
      names.add(name);
    }
    errors.push(
      ...checkedPort(field('port'), port),
      ...checkedChoice(field('protocol'), protocol, ['SCTP', 'TCP', 'UDP']),
      ...checkedPort(field('targetPort'), targetPort ?? port),
      ...(appProtocol === undefined ? [] : checkedName(field('appProtocol'), appProtocol, checkQualifiedName)),
    );
  }
  return errors;
}

/** Finds ports and node ports that are used twice, and node ports that the type does not allow. */
function validatePortNumbers({ type, ports = [] }: ServiceSpec): FieldError[] {
  const forbidden: FieldError[] = [];
  const nodePortErrors: FieldError[] = [];
  const portErrors: FieldError[] = [];
  const known = new Set<string>();
  const isRepeated = (key: string): boolean => known.size === known.add(key).size;
  for (const [index, { protocol = 'TCP', port, nodePort = 0 }] of ports.entries()) {
    const path = at('spec.ports', index);
    if (isRepeated(`port ${protocol} ${port}`)) {
      // Kubernetes shows its struct of a port, with only these two fields set.
      const shown = { Name: '', Protocol: protocol, AppProtocol: null, Port: port, TargetPort: 0, NodePort: 0 };
      portErrors.push(duplicate(path, shown));
    }
    if (nodePort === 0) continue;
    const fieldPath = child(path, 'nodePort');
    if (type === 'ClusterIP') forbidden.push(forbiddenField(fieldPath, "may not be used when `type` is 'ClusterIP'"));
    if (isRepeated(`node ${protocol} ${nodePort}`)) nodePortErrors.push(duplicate(fieldPath, nodePort));
  }
  return [...forbidden, ...nodePortErrors, ...portErrors];
}

function validateAffinity({ sessionAffinity, sessionAffinityConfig }: ServiceSpec): FieldError[] {
  const errors = checkedChoice('spec.sessionAffinity', sessionAffinity, ['ClientIP', 'None']);
  const path = 'spec.sessionAffinityConfig';
  const seconds = sessionAffinityConfig?.clientIP?.timeoutSeconds;
  if (sessionAffinity !== 'ClientIP' || seconds === undefined) return errors;
  if (seconds > 0 && seconds <= affinitySecondsMax) return errors;
  const detail = `must be greater than 0 and less than ${affinitySecondsMax}`;
  return [...errors, invalid(`${path}.clientIP.timeoutSeconds`, seconds, detail)];
}

/** Validates the field, or the annotation that it has replaced. Both allow spaces around a range. */
function validateSourceRanges(service: Service, features: Features): FieldError[] {
  const { spec } = service;
  const ranges = spec.loadBalancerSourceRanges ?? [];
  const annotation = annotationsOf(service)[rangesAnnotation]?.trim();
  if (ranges.length === 0 && annotation === undefined) return [];
  // Kubernetes writes the name of this field with a capital letter.
  const path = ranges.length > 0 ? 'spec.LoadBalancerSourceRanges' : at('metadata.annotations', rangesAnnotation);
  const places =
    ranges.length > 0 || !annotation
      ? ranges.map((range, index) => [at(path, index), range] as const)
      : annotation.split(',').map((range) => [path, range] as const);
  return [
    ...(isBalanced(spec) ? [] : [forbiddenField(path, balancersOnly)]),
    ...places.flatMap(([fieldPath, range]) => checkedLegacyCidr(fieldPath, range.trim(), features)),
  ];
}

function validateBalancer(spec: ServiceSpec): FieldError[] {
  const { loadBalancerClass: name } = spec;
  if (isBalanced(spec))
    return name === undefined ? [] : checkedName('spec.loadBalancerClass', name, checkQualifiedName);
  return (['allocateLoadBalancerNodePorts', 'loadBalancerClass'] as const)
    .filter((field) => spec[field] !== undefined)
    .map((field) => forbiddenField(`spec.${field}`, balancersOnly));
}

function validatePolicies(spec: ServiceSpec, features: Features): FieldError[] {
  const { externalTrafficPolicy: external = '', internalTrafficPolicy, trafficDistribution } = spec;
  const path = 'spec.externalTrafficPolicy';
  const errors =
    isReachedFromOutside(spec) || external === ''
      ? checkedChoice(path, external || undefined, policies)
      : [invalid(path, external, 'may only be set for externally-accessible services')];
  if (spec.healthCheckNodePort && !needsHealthPort(spec)) {
    const detail = "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
    errors.push(invalid('spec.healthCheckNodePort', spec.healthCheckNodePort, detail));
  }
  if (spec.healthCheckNodePort && needsHealthPort(spec)) {
    errors.push(...checkedPort('spec.healthCheckNodePort', spec.healthCheckNodePort));
  }
  if (internalTrafficPolicy !== undefined && !policies.includes(internalTrafficPolicy)) {
    errors.push(notSupported('spec.internalTrafficPolicy', internalTrafficPolicy, policies));
  }
  const newer = features.isEnabled('PreferSameTrafficDistribution') ? ['PreferSameZone', 'PreferSameNode'] : [];
  const distributions = ['PreferClose', ...newer];
  if (trafficDistribution === undefined || distributions.includes(trafficDistribution)) return errors;
  return [...errors, notSupported('spec.trafficDistribution', trafficDistribution, distributions)];
}
