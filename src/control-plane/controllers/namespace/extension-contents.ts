/**
 * Finds the objects of extension API servers in a namespace. They are not watched, so each reconcile requests the
 * resources of these servers, and lists the resources that were known at the last reconcile.
 */
import { apiVersionOf, formatGroupResource, type GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import type { ApiOutcome, RequestSubject } from '../../../kubernetes/client/api-client.ts';
import { discoveryIn, discoveryRead, type ExtendedResource, type ExtendedVersion } from '../extended-resources.ts';
import { type ApiCall, remove, removeAll } from '../plan.ts';
import { bareResource } from '../served-resources.ts';

/** Objects of one resource that are still in a namespace. */
export interface Remaining {
  readonly resource: GroupVersionResource;
  readonly objects: readonly KubeObject[];
}

export interface ExtensionContents {
  /** All resources that can be deleted, of the servers that have replied. */
  readonly resources: readonly ExtendedResource[];
  /** Remaining objects of the resources that were known before. */
  readonly remaining: readonly Remaining[];
  readonly undiscovered: ReadonlyMap<string, string>;
  /** Why some resource could not be listed. */
  readonly failures: readonly string[];
}

/** `known` are the resources at the last reconcile. */
export function extensionReads(
  versions: readonly ExtendedVersion[],
  known: readonly ExtendedResource[],
  namespace: string,
): readonly RequestSubject[] {
  const lists = known.filter(isListed).map((info): RequestSubject => {
    return { verb: 'list', resource: bareResource(info), namespace, output: 'metadata' };
  });
  return [...versions.map(discoveryRead), ...lists];
}

/** `responses` are those to `extensionReads` with the same arguments. */
export function extensionContents(
  versions: readonly ExtendedVersion[],
  known: readonly ExtendedResource[],
  responses: readonly ApiOutcome[],
): ExtensionContents {
  const resources: ExtendedResource[] = [];
  const undiscovered = new Map<string, string>();
  for (const [index, version] of versions.entries()) {
    const discovery = discoveryIn(version, responses[index]);
    if (discovery.type === 'failed') undiscovered.set(apiVersionOf(version), discovery.message);
    else resources.push(...discovery.resources.filter(isDeletable));
  }
  const remaining: Remaining[] = [];
  const failures: string[] = [];
  for (const [index, info] of known.filter(isListed).entries()) {
    const response = responses[versions.length + index];
    // If a resource is not served any more, the discovery reports that.
    if (undiscovered.has(apiVersionOf(info)) || !resources.some((each) => isSame(each, info))) continue;
    if (response?.type !== 'done') failures.push(failureOf(info, response));
    else {
      const { items = [] } = response.object as { readonly items?: readonly KubeObject[] };
      if (items.length > 0) remaining.push({ resource: bareResource(info), objects: items });
    }
  }
  return { resources, remaining, undiscovered, failures };
}

/** Deletes all objects of a resource. If the server cannot delete a collection, they are deleted one by one. */
export function emptied(
  info: ExtendedResource,
  namespace: string,
  remaining: readonly Remaining[],
): readonly ApiCall[] {
  if (info.verbs.includes('deletecollection')) return [removeAll(bareResource(info), namespace)];
  const { objects = [] } = remaining.find(({ resource }) => isSame(resource, info)) ?? {};
  return objects.map((object) => remove(bareResource(info), object));
}

export function isSame(left: GroupVersionResource, right: GroupVersionResource): boolean {
  return left.group === right.group && left.version === right.version && left.resource === right.resource;
}

function isDeletable({ isNamespaced, verbs }: ExtendedResource): boolean {
  return isNamespaced && (verbs.includes('delete') || verbs.includes('deletecollection'));
}

function isListed({ verbs }: ExtendedResource): boolean {
  return verbs.includes('list');
}

function failureOf(info: ExtendedResource, response: ApiOutcome | undefined): string {
  const message = response?.type === 'refused' ? response.status.message : 'the API server did not respond';
  return `${formatGroupResource(info)}: ${message}`;
}
