/**
 * Remembers the kinds of extension (aggregated) API servers for the garbage collector. A server that is unavailable
 * keeps its last known kinds, as in kubernetes pkg/controller/garbagecollector garbagecollector.go Sync. Only kinds
 * that can be listed, watched and deleted are collected, but objects of the others can still be owners.
 */
import { compareVersions, type GroupVersion, type GroupVersionKind } from '../../../kubernetes/api/group-version.ts';
import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import type { Watched } from '../controller.ts';
import type { Discovery, ExtendedResource } from '../extended-resources.ts';
import { bareResource, cacheName, type ServedResource, spellings } from '../served-resources.ts';

const collectedVerbs = ['list', 'watch', 'delete'];

export class ExtendedKinds {
  /** By the name of the APIService, the newest versions first. */
  #known: ReadonlyMap<string, readonly ExtendedResource[]> = new Map();

  /** Takes the result of a discovery; null if the server is gone. Returns whether the kinds have changed. */
  learn(name: string, discovery: Discovery | null): boolean {
    if (discovery?.type === 'failed') return false;
    const before = this.#known.get(name);
    const resources = discovery?.resources;
    if (JSON.stringify(before) === JSON.stringify(resources)) return false;
    const known = new Map(this.#known);
    known.delete(name);
    if (resources !== undefined) known.set(name, resources);
    this.#known = new Map([...known].sort(([left], [right]) => compareVersions(versionOf(left), versionOf(right))));
    return true;
  }

  /** Tells whether the resources of a version are known. */
  isKnown({ group, version }: GroupVersion): boolean {
    return this.#known.has(`${version}.${group}`);
  }

  /** Returns the resources whose objects are collected, each once. */
  collected(): readonly ServedResource[] {
    const found = new Map<string, ServedResource>();
    for (const resource of this.#all()) {
      const name = cacheName(resource);
      if (!found.has(name) && collectedVerbs.every((verb) => resource.verbs.includes(verb))) found.set(name, resource);
    }
    return [...found.values()];
  }

  /** Returns a known kind, even if it is not collected. */
  find({ group, version, kind }: GroupVersionKind): ServedResource | undefined {
    const served = this.#known.get(`${version}.${group}`)?.find((resource) => spellings(resource.kind).includes(kind));
    return served && (this.collected().find((resource) => cacheName(resource) === cacheName(served)) ?? served);
  }

  watches(indexes: Watched['indexes']): Readonly<Record<string, Watched>> {
    const watched = (info: ServedResource): Watched => {
      return { resource: bareResource(info), output: 'metadata', indexes, keep: metadataOnly, isAwaited: false };
    };
    return Object.fromEntries(this.collected().map((info) => [cacheName(info), watched(info)]));
  }

  #all(): readonly ExtendedResource[] {
    return [...this.#known.values()].flat();
  }
}

function versionOf(registration: string): string {
  return registration.slice(0, registration.indexOf('.'));
}

/** Some servers cannot return metadata only, so the cache drops the rest. */
function metadataOnly({ apiVersion, kind, metadata }: KubeObject): KubeObject {
  return { apiVersion, kind, metadata };
}
