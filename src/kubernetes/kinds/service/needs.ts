/** What a Service needs because of its type. Models kubernetes pkg/api/service/util.go. */
import type { ServiceSpec } from './types.ts';

export function needsAddress({ type }: ServiceSpec): boolean {
  return type !== 'ExternalName';
}

export function isHeadless({ clusterIPs = [] }: ServiceSpec): boolean {
  return clusterIPs.length === 1 && clusterIPs[0] === 'None';
}

export function isBalanced({ type }: ServiceSpec): boolean {
  return type === 'LoadBalancer';
}

export function canHaveNodePorts({ type }: ServiceSpec): boolean {
  return type === 'NodePort' || type === 'LoadBalancer';
}

/** Returns whether the API server gives each port a node port. */
export function needsNodePorts({ type, allocateLoadBalancerNodePorts }: ServiceSpec): boolean {
  return type === 'NodePort' || (type === 'LoadBalancer' && allocateLoadBalancerNodePorts !== false);
}

/** Returns whether a Service receives external traffic, so that externalTrafficPolicy has an effect. */
export function isReachedFromOutside(spec: ServiceSpec): boolean {
  return canHaveNodePorts(spec) || (spec.type === 'ClusterIP' && (spec.externalIPs ?? []).length > 0);
}

/**
 * Returns whether a Service needs a health check port. With it, a load balancer checks which nodes have pods of the
 * Service.
 */
export function needsHealthPort({ type, externalTrafficPolicy }: ServiceSpec): boolean {
  return type === 'LoadBalancer' && externalTrafficPolicy === 'Local';
}
