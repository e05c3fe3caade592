/**
 * Helpers with which the garbage collector and the namespace controller discover the resources of extension
 * (aggregated) API servers. They watch APIServices, and request the discovery document of each group version. The
 * cluster's own API server answers that request from its last check of the extension server.
 */
import { apiVersionOf, type GroupVersion } from '../../kubernetes/api/group-version.ts';
import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import type { ApiOutcome, RequestSubject } from '../../kubernetes/client/api-client.ts';
import type { ApiService } from '../../kubernetes/kinds/apiservice/strategy.ts';
import { isConditionTrue } from '../../kubernetes/kinds/condition.ts';
import type { Cache, Watched } from './controller.ts';
import type { ServedResource } from './served-resources.ts';

export interface ExtendedResource extends ServedResource {
  readonly verbs: readonly string[];
}

/** A version of an API group that an extension API server serves. */
export interface ExtendedVersion extends GroupVersion {
  /** The name of its APIService. */
  readonly name: string;
  readonly isAvailable: boolean;
}

export type Discovery =
  /** `resources` is also empty if the cluster's own API servers serve the version. */
  | { readonly type: 'known'; readonly resources: readonly ExtendedResource[] }
  | { readonly type: 'failed'; readonly message: string };

interface ListedResource {
  readonly name: string;
  readonly kind?: string;
  readonly namespaced?: boolean;
  readonly verbs?: readonly string[];
}

/** The name of the cache of APIServices. */
export const registrationCache = 'apiservices.apiregistration.k8s.io';

/** Returns the watch of APIServices. Those of the cluster's own groups are kept with their metadata only. */
export function registrationWatch(indexes: Watched['indexes']): Watched {
  const keep = ({ metadata, spec, status }: ApiService): KubeObject =>
    (spec?.service === undefined ? { metadata } : { metadata, spec, status }) as KubeObject;
  return {
    resource: { group: 'apiregistration.k8s.io', version: 'v1', resource: 'apiservices' },
    output: 'object',
    indexes,
    keep: keep as (object: never) => KubeObject,
  };
}

/** Returns undefined for an APIService of the cluster's own API servers. */
export function extendedVersion(registration: KubeObject | undefined): ExtendedVersion | undefined {
  const { metadata, spec, status } = (registration ?? {}) as Partial<ApiService>;
  if (spec?.service === undefined) return undefined;
  const { group = '', version = '' } = spec;
  return { name: metadata?.name ?? '', group, version, isAvailable: isConditionTrue(status?.conditions, 'Available') };
}

export function extendedVersions(registrations: Cache | undefined): readonly ExtendedVersion[] {
  return [...(registrations?.values() ?? [])].flatMap((registration) => extendedVersion(registration) ?? []);
}

/** Returns the request for the resources of a version. Its path is that of the version, without a resource. */
export function discoveryRead({ group, version }: GroupVersion): RequestSubject {
  return { verb: 'get', resource: { group, version, resource: '' } };
}

/** Reads the response to `discoveryRead`. */
export function discoveryIn({ group, version }: GroupVersion, response: ApiOutcome | undefined): Discovery {
  if (response?.type === 'done') {
    const { resources = [] } = response.object as { readonly resources?: readonly ListedResource[] };
    return { type: 'known', resources: resources.flatMap((listed) => extendedResource({ group, version }, listed)) };
  }
  const status = response?.type === 'refused' ? response.status : undefined;
  if (status?.code === 404) return { type: 'known', resources: [] };
  return { type: 'failed', message: status?.message ?? `no answer for ${apiVersionOf({ group, version })}` };
}

/** Leaves out subresources, which discovery lists as `RESOURCE/SUBRESOURCE`. */
function extendedResource(groupVersion: GroupVersion, listed: ListedResource): readonly ExtendedResource[] {
  const { name, kind = '', namespaced = false, verbs = [] } = listed;
  if (typeof name !== 'string' || name.includes('/') || !Array.isArray(verbs)) return [];
  return [{ ...groupVersion, resource: name, kind, isNamespaced: namespaced, verbs }];
}
