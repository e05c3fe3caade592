/**
 * Defaults of Services. The API server completes the IP families and allocates the addresses later. Models kubernetes
 * pkg/apis/core/v1/defaults.go SetDefaults_Service.
 */
import { type Mutable, setDefault } from '../../api/json/json.ts';
import { canHaveNodePorts, isReachedFromOutside } from './needs.ts';
import type { Service, ServiceSpec } from './types.ts';

export function setServiceDefaults(service: Service): void {
  const spec = service.spec as Mutable<ServiceSpec> | undefined;
  if (spec === undefined) return;
  setDefault(spec, 'sessionAffinity', 'None');
  if (spec.sessionAffinity === 'ClientIP') setAffinityTimeout(spec);
  if (spec.sessionAffinity === 'None') delete spec.sessionAffinityConfig;
  setDefault(spec, 'type', 'ClusterIP');
  for (const port of spec.ports ?? []) {
    setDefault(port, 'protocol', 'TCP');
    if (port.targetPort === undefined || port.targetPort === 0 || port.targetPort === '') {
      (port as Mutable<typeof port>).targetPort = port.port;
    }
  }
  if (spec.type === 'ClusterIP' || canHaveNodePorts(spec)) setDefault(spec, 'internalTrafficPolicy', 'Cluster');
  if (isReachedFromOutside(spec)) setDefault(spec, 'externalTrafficPolicy', 'Cluster');
  if (spec.type !== 'LoadBalancer') return;
  setDefault(spec, 'allocateLoadBalancerNodePorts', true);
  for (const ingress of service.status?.loadBalancer?.ingress ?? []) {
    if (ingress.ip) setDefault(ingress, 'ipMode', 'VIP');
  }
}

function setAffinityTimeout(spec: ServiceSpec): void {
  setDefault(spec, 'sessionAffinityConfig', {});
  const config = spec.sessionAffinityConfig as { clientIP?: { timeoutSeconds?: number } };
  setDefault(config, 'clientIP', {});
  if (config.clientIP !== undefined) setDefault(config.clientIP, 'timeoutSeconds', 10_800);
}
