/**
 * Makes the configuration by which the runtime creates a pod's sandbox. Models kubernetes pkg/kubelet/kuberuntime
 * generatePodSandboxConfig.
 */
import { annotationsOf, nameOf, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { namespacesOf } from '../../../kubernetes/kinds/pod/privileges.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { clusterDomain } from '../../../kubernetes/kinds/service/domain.ts';
import type { SandboxConfig } from '../../../kubernetes/protocol/runtime.ts';
import { portMappingsOf } from '../context/host-ports.ts';

/** How long a host name of Linux and a label of DNS can be. */
const hostnameLengthMax = 64;
const labelLengthMax = 63;

export type SandboxVerdict =
  { readonly type: 'made'; readonly config: SandboxConfig } | { readonly type: 'impossible'; readonly message: string };

/** The fields of a SandboxConfig that do not follow from the pod. */
export type SandboxLocation = Pick<SandboxConfig, 'nodeName' | 'podIp' | 'resolver' | 'runtimeHandler'>;

export function sandboxConfigOf(pod: Pod, location: SandboxLocation, attempt: number): SandboxVerdict {
  const { podIp } = location;
  const { hostname, domain } = hostnameOf(pod);
  const qualified = domain === '' ? hostname : `${hostname}.${domain}`;
  const isQualified = pod.spec.setHostnameAsFQDN === true;
  if (isQualified && qualified.length > hostnameLengthMax) {
    const what = `FQDN ${qualified} is too long (${hostnameLengthMax} characters is the max, ${qualified.length} characters requested)`;
    return { type: 'impossible', message: `failed to construct FQDN from Pod hostname and cluster domain, ${what}` };
  }
  const aliases = (pod.spec.hostAliases ?? []).map(({ ip, hostnames = [] }) => ({ ip, hostnames }));
  const namespaces = namespacesOf(pod);
  const portMappings = podIp === null ? [] : portMappingsOf(pod);
  const config: SandboxConfig = {
    namespace: namespaceOf(pod),
    name: nameOf(pod),
    uid: uidOf(pod),
    attempt,
    // A `hostNetwork` pod has the node's hostname.
    hostname: podIp === null ? location.nodeName : isQualified ? qualified : hostname,
    annotations: annotationsOf(pod),
    ownNames: domain === '' ? [hostname] : [qualified, hostname],
    hostAliases: aliases,
    ...(Object.keys(namespaces).length === 0 ? {} : { namespaces }),
    ...(portMappings.length === 0 ? {} : { portMappings }),
    ...location,
  };
  return { type: 'made', config };
}

function hostnameOf(pod: Pod): { readonly hostname: string; readonly domain: string } {
  const { hostname, hostnameOverride, subdomain = '' } = pod.spec;
  if (hostnameOverride !== undefined && hostnameOverride !== '') return { hostname: hostnameOverride, domain: '' };
  const chosen = hostname === undefined || hostname === '' ? nameOf(pod) : hostname;
  const domain = subdomain === '' ? '' : `${subdomain}.${namespaceOf(pod)}.svc.${clusterDomain}`;
  return { hostname: chosen.slice(0, labelLengthMax).replace(/[-.]+$/, ''), domain };
}
