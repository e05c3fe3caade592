/**
 * Resolves a DNS name under `svc.cluster.local` or `pod.cluster.local` for the cluster's DNS server. A target is an
 * address or a CNAME. For the Service `web` in the namespace `shop`:
 *
 *   web.shop.svc                 the Service's address; if it is headless, all endpoints that are ready
 *   _http._tcp.web.shop.svc      the same, for one port
 *   web-0.web.shop.svc           one endpoint, by its host name
 *   10-244-1-7.web.shop.svc      one endpoint that has no host name, by its address
 *   10-244-1-7.shop.pod          the address in the name
 *
 * Models coredns plugin/kubernetes/kubernetes.go findServices and findPods, with `pods insecure` as kubeadm has it.
 */
import { isAddressV4, isAddressV6 } from '../../../base/ip-address.ts';
import type { Endpoint, EndpointSlice } from '../../../kubernetes/kinds/endpointslice/types.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import { clusterAddressesOf, type Directory, endpointsOf, isReady } from './directory.ts';

/** An address, or the name to which an alias points. */
export type NameTarget =
  /** `name` is the name of this address, without the cluster's domain. `port` is null if none is declared. */
  | { readonly type: 'address'; readonly name: string; readonly address: string; readonly port: number | null }
  | { readonly type: 'alias'; readonly name: string };

/** The parts of a name that select endpoints or ports of a Service; an empty part selects all. */
interface Wanted {
  /** The name of the Service itself. */
  readonly owner: string;
  readonly endpoint: string;
  readonly port: string;
  readonly protocol: string;
}

interface DeclaredPort {
  readonly name?: string;
  readonly protocol?: string;
  readonly port?: number;
}

const labelLengthMax = 63;

/**
 * Returns the targets of a name; null if there is no such name, and an empty list if it has no addresses. `labels` are
 * those before the cluster's domain, in lower case.
 */
export function targetsOf(labels: readonly string[], directory: Directory): readonly NameTarget[] | null {
  const [kind, namespace, name, ...rest] = labels.toReversed();
  if (kind !== 'svc' && kind !== 'pod') return null;
  if (namespace === undefined) return [];
  if (!directory.hasNamespace(namespace)) return null;
  if (name === undefined) return [];
  if (kind === 'pod') return rest.length === 0 ? podTargets(namespace, name) : null;
  const service = directory.service(namespace, name);
  if (service === undefined || rest.length > 2) return null;
  const [first = '', second] = rest;
  const owner = `${name}.${namespace}.svc`;
  const wanted: Wanted =
    second === undefined
      ? { owner, endpoint: first, port: '', protocol: '' }
      : { owner, endpoint: '', port: withoutMark(second), protocol: withoutMark(first) };
  return serviceTargets(service, wanted, () => directory.slicesOf(namespace, name));
}

function serviceTargets(
  service: Service,
  wanted: Wanted,
  slices: () => readonly EndpointSlice[],
): readonly NameTarget[] | null {
  const { type, externalName = '', clusterIP, ports = [] } = service.spec;
  const { owner: name, endpoint, port: portName, protocol } = wanted;
  if (type === 'ExternalName') {
    const isPlain = endpoint === '' && portName === '' && protocol === '';
    return isPlain && isName(externalName) ? [{ type: 'alias', name: externalName.replace(/\.$/, '') }] : null;
  }
  if (clusterIP === 'None' || endpoint !== '') return endpointTargets(slices(), wanted);
  const selected = ports.filter((port) => isSelected(port, wanted));
  if (selected.length === 0) return null;
  return selected.flatMap(({ port }) =>
    clusterAddressesOf(service).map((address): NameTarget => ({ type: 'address', name, address, port })),
  );
}

function endpointTargets(slices: readonly EndpointSlice[], wanted: Wanted): readonly NameTarget[] | null {
  const targets = slices
    .filter(({ addressType }) => addressType !== 'FQDN')
    .flatMap((slice) => {
      const { ports } = slice;
      const declared: readonly DeclaredPort[] = ports === undefined || ports.length === 0 ? [{}] : ports;
      const selected = declared.filter((port) => isSelected(port, wanted));
      return endpointsOf(slice)
        .filter(isReady)
        .flatMap((endpoint) =>
          endpoint.addresses.flatMap((address) => {
            const label = hostnameOf(endpoint, address);
            if (wanted.endpoint !== '' && wanted.endpoint !== label) return [];
            const name = `${label}.${wanted.owner}`;
            return selected.map(({ port = null }): NameTarget => ({ type: 'address', name, address, port }));
          }),
        );
    });
  return targets.length === 0 ? null : targets;
}

/** Returns the label of an endpoint below the name of its Service. */
export function hostnameOf({ hostname = '' }: Endpoint, address: string): string {
  return hostname === '' ? address.replaceAll(/[.:]/g, '-') : hostname;
}

function podTargets(namespace: string, name: string): readonly NameTarget[] | null {
  const isV4 = /^\d+-\d+-\d+-\d+$/.test(name);
  const address = name.replaceAll('-', isV4 ? '.' : ':');
  if (!isAddressV4(address) && !isAddressV6(address)) return null;
  return [{ type: 'address', name: `${name}.${namespace}.pod`, address, port: null }];
}

function isSelected({ name = '', protocol = 'TCP' }: DeclaredPort, wanted: Wanted): boolean {
  return (
    (wanted.port === '' || wanted.port === name.toLowerCase()) &&
    (wanted.protocol === '' || wanted.protocol === protocol.toLowerCase())
  );
}

/** Tells whether an external name is valid. The API also accepts addresses, and labels that are too long. */
function isName(text: string): boolean {
  return !isAddressV4(text) && text.split('.').every((label) => label.length <= labelLengthMax);
}

function withoutMark(label: string): string {
  return label.startsWith('_') ? label.slice(1) : label;
}
