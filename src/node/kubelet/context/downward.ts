/**
 * The downward API: fields of a pod and resources of its containers as strings. Models kubernetes pkg/fieldpath and
 * pkg/api/v1/resource.
 */
import {
  annotationsOf,
  labelsOf,
  nameOf,
  namespaceOf,
  type StringMap,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { parseQuantity } from '../../../kubernetes/api/quantity.ts';
import type { Container, Pod, ResourceReference } from '../../../kubernetes/kinds/pod/types.ts';
import type { ResourceList } from '../../../kubernetes/kinds/resource-list.ts';

/** The properties of a pod's node that the downward API shows. */
export interface PodHost {
  readonly nodeName: string;
  readonly hostIp: string;
  /** The resources for all pods of the node. They are shown as the limit of a container without one. */
  readonly allocatable: ResourceList;
}

/** Returns a field of the pod's metadata; undefined for any other. Volumes can have only these. */
export function metadataField(path: string, pod: Pod): string | undefined {
  const subscript = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(path);
  if (subscript !== null) {
    const map = subscript[1] === 'labels' ? labelsOf(pod) : annotationsOf(pod);
    return map[subscript[2] ?? ''] ?? '';
  }
  const fields: Readonly<Record<string, () => string>> = {
    'metadata.name': () => nameOf(pod),
    'metadata.namespace': () => namespaceOf(pod),
    'metadata.uid': () => uidOf(pod),
    'metadata.labels': () => quotedLines(labelsOf(pod)),
    'metadata.annotations': () => quotedLines(annotationsOf(pod)),
  };
  return fields[path]?.();
}

/**
 * Returns a field for a container's environment; undefined for one that the downward API does not have. `address` is
 * the pod's.
 */
export function environmentField(path: string, pod: Pod, address: string, location: PodHost): string | undefined {
  const fields: Readonly<Record<string, string>> = {
    'spec.nodeName': location.nodeName,
    'spec.serviceAccountName': pod.spec.serviceAccountName ?? '',
    'status.hostIP': location.hostIp,
    'status.hostIPs': location.hostIp,
    'status.podIP': address,
    'status.podIPs': address,
  };
  return fields[path] ?? metadataField(path, pod);
}

/**
 * Returns `limits.NAME` or `requests.NAME` of a container as a whole number of `divisor`s, rounded up. A missing limit
 * counts as that of the whole pod, or as all that the node has for pods. A missing request counts as 0.
 */
export function resourceField(
  { resource, divisor }: ResourceReference,
  container: Container,
  { spec }: Pod,
  location: PodHost,
): string {
  const [list, name] = cut(resource);
  const requested = container.resources?.requests?.[name];
  const limit = container.resources?.limits?.[name];
  const text =
    list === 'limits' ? (limit ?? spec.resources?.limits?.[name] ?? location.allocatable[name]) : (requested ?? '0');
  const nanos = parseQuantity(text ?? '0')?.nanos ?? 0n;
  const unit = parseQuantity(divisor ?? '1')?.nanos ?? 0n;
  const step = unit === 0n ? 1_000_000_000n : unit;
  return String((nanos + step - 1n) / step);
}

function cut(resource: string): readonly [string, string] {
  const dot = resource.indexOf('.');
  return [resource.slice(0, dot), resource.slice(dot + 1)];
}

/** Returns lines `key="value"`, sorted by key. */
function quotedLines(map: StringMap): string {
  return Object.keys(map)
    .sort()
    .map((key) => `${key}=${JSON.stringify(map[key])}`)
    .join('\n');
}
