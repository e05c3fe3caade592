/**
 * The resources whose objects can be watched and deleted. Garbage collection and the deletion of namespaces need them.
 * Built-in resources are fixed. Custom resources are found in the cache of CustomResourceDefinitions, so no discovery
 * is needed.
 */

import { compareVersions, formatGroupResource, type GroupVersionResource } from '../../kubernetes/api/group-version.ts';
import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import {
  type CustomResourceDefinition,
  hasCondition,
  withoutSchemas,
} from '../../kubernetes/kinds/customresourcedefinition/types.ts';
import type { FeatureSettings } from '../../kubernetes/kinds/features/features.ts';
import { servedRegistry } from '../../kubernetes/kinds/features/served-registry.ts';
import { builtInRegistry, type KindRegistry, type ResourceInfo } from '../../kubernetes/kinds/registry.ts';
import type { Cache, Watched } from './controller.ts';

/** The properties of a built-in or custom resource that these controllers need. */
export type ServedResource = Pick<ResourceInfo, 'group' | 'version' | 'resource' | 'kind' | 'isNamespaced'> & {
  /** All served versions of a custom resource. */
  readonly versions?: readonly string[];
};

/** Returns the names by which an owner reference can name a kind. */
export function spellings(kind: string): readonly string[] {
  return [kind, kind.toLowerCase()];
}

const definitionResource: GroupVersionResource = {
  group: 'apiextensions.k8s.io',
  version: 'v1',
  resource: 'customresourcedefinitions',
};

/** The name of the cache of CustomResourceDefinitions. */
export const definitionCache = formatGroupResource(definitionResource);

/** Events are deleted when they expire, never because of their owners. */
const isIgnored = ({ resource, group }: ResourceInfo): boolean =>
  resource === 'events' && (group === '' || group === 'events.k8s.io');

/** Returns the stable resources, which the components of a cluster can always use, and those that were turned on. */
export function watchableRegistry(settings: FeatureSettings = {}): KindRegistry {
  const stable = builtInRegistry();
  if (Object.keys(settings.runtimeConfig ?? {}).length === 0) return stable;
  return stable.with(servedRegistry(settings).resources.filter((info) => stable.preferredResource(info) === undefined));
}

/** Returns each resource once, in its preferred version and in the order of discovery. */
export function deletableResources(registry: KindRegistry = builtInRegistry()): readonly ResourceInfo[] {
  return registry.resources.filter(
    (info) =>
      !isIgnored(info) &&
      registry.preferredResource(info) === info &&
      (['list', 'watch', 'delete'] as const).every((verb) => info.verbs.includes(verb)),
  );
}

/** Returns the resources of events. They are deleted with their namespace, but are not watched. */
export function eventResources(registry: KindRegistry = builtInRegistry()): readonly ResourceInfo[] {
  return registry.resources.filter((info) => isIgnored(info) && registry.preferredResource(info) === info);
}

/** Returns the name of a resource's cache: `pods`, `deployments.apps`. */
export function cacheName(resource: GroupVersionResource): string {
  return formatGroupResource(resource);
}

export function bareResource({ group, version, resource }: GroupVersionResource): GroupVersionResource {
  return { group, version, resource };
}

/** Returns the watch of CustomResourceDefinitions, without their schemas. */
export function definitionWatch(indexes: Watched['indexes']): Watched {
  const keep = (definition: CustomResourceDefinition): KubeObject => withoutSchemas(definition);
  return {
    resource: definitionResource,
    output: 'object',
    indexes,
    keep: keep as (object: never) => KubeObject,
  };
}

/** Returns the custom resources that are served, each once, in its preferred version. */
export function customResources(definitions: Cache | undefined): readonly ServedResource[] {
  return [...(definitions?.values() ?? [])].flatMap((definition) => customResource(definition) ?? []);
}

/** Returns the resource of a CustomResourceDefinition in its preferred version; undefined if it is not served. */
export function customResource(object: KubeObject | null | undefined): ServedResource | undefined {
  if (object === null || object === undefined) return undefined;
  const definition = object as CustomResourceDefinition;
  const { spec, status } = definition;
  const versions = spec.versions
    .filter(({ served }) => served)
    .map(({ name }) => name)
    .sort(compareVersions);
  const [preferred] = versions;
  if (preferred === undefined || !hasCondition(definition, 'Established')) return undefined;
  return {
    group: spec.group,
    version: preferred,
    versions,
    resource: spec.names.plural,
    kind: status?.acceptedNames?.kind ?? spec.names.kind,
    isNamespaced: spec.scope === 'Namespaced',
  };
}
