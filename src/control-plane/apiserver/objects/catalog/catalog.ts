/**
 * Lists the resources that are served, the keys of their objects, and the version in which they are stored. All served
 * versions of a resource share one stored version.
 *
 * The settings decide which built-in resources are served. The cluster's own parts need all stable ones, so those that
 * are turned off are only hidden from clients. For custom resources, the cache calls `define` with each
 * CustomResourceDefinition that it receives. So all API servers serve the same resources at the same revision.
 */

import { must } from '../../../../base/assert.ts';
import {
  compareVersions,
  type GroupVersion,
  type GroupVersionResource,
} from '../../../../kubernetes/api/group-version.ts';
import {
  type CustomResourceDefinition,
  storageVersionOf,
} from '../../../../kubernetes/kinds/customresourcedefinition/types.ts';
import { defaultFeatures, type Features } from '../../../../kubernetes/kinds/features/features.ts';
import { builtInRegistry, type KindRegistry, type ResourceInfo } from '../../../../kubernetes/kinds/registry.ts';
import { restStrategyOf } from '../../../../kubernetes/kinds/strategies.ts';
import { KindStrategy } from '../../../../kubernetes/kinds/strategy.ts';
import { registryPrefix, type StoragePrefix, storagePrefix } from '../storage/storage-prefix.ts';
import { decodeKeyText, type ServedResource, type StoredResource } from '../storage/stored-resource.ts';
import { CustomResources } from './custom-resources.ts';
import { type DefinitionSource } from './custom-versions.ts';

/** The changes for the cache when a definition changes. */
export interface CatalogChange {
  /** A resource that has just been defined. */
  readonly added: StoredResource | null;
  /** A resource whose definition is gone. */
  readonly removed: StoredResource | null;
}

const definitionName: GroupVersionResource = {
  group: 'apiextensions.k8s.io',
  version: 'v1',
  resource: 'customresourcedefinitions',
};

export interface KeyOwner {
  readonly stored: StoredResource;
  /** Empty at cluster scope. */
  readonly namespace: string;
  readonly name: string;
}

/** Resources whose objects are stored under another resource, because both names stand for the same objects. */
const storedElsewhere: ReadonlyMap<string, GroupVersionResource> = new Map([
  ['events.k8s.io/events', { group: '', version: 'v1', resource: 'events' }],
]);

export class Catalog {
  readonly #builtIn: KindRegistry;
  readonly #prefixOf: StoragePrefix;
  readonly #features: Features;
  /** Built-in and custom kinds. Computed on first use after a change. */
  #registry: KindRegistry | undefined;
  /** Increases when the served resources change. */
  #epoch = 0;
  readonly #customs = new Map<string, CustomResources>();
  readonly #byGroup = new Map<string, Set<CustomResources>>();
  /** The served versions of each group of custom kinds. */
  readonly #customVersions = new Map<string, readonly GroupVersion[]>();
  #changed = new Set<CustomResources>();
  /** The resource of the definitions themselves. */
  readonly definitions: StoredResource;
  readonly #served = new Map<string, ServedResource>();
  readonly #builtInVersions = new Map<StoredResource, readonly ServedResource[]>();
  /** The stable built-in resources that clients cannot use. */
  readonly #hidden = new Map<string, ServedResource>();
  /** The last results of `mustServe`, by resource. Each request needs a dozen, and this saves joining their keys. */
  readonly #named = new Map<string, ServedResource>();
  readonly #stored = new Map<string, StoredResource>();

  /** `registry` has the built-in resources that clients can use. `prefixOf` returns the keys of a built-in resource. */
  constructor(registry: KindRegistry, prefixOf: StoragePrefix = storagePrefix, features: Features = defaultFeatures) {
    this.#builtIn = registry;
    this.#prefixOf = prefixOf;
    this.#features = features;
    for (const info of registry.resources) this.#served.set(keyOf(info), this.#builtInResource(info));
    for (const served of this.#served.values()) {
      this.#builtInVersions.set(served.stored, [...this.versionsOf(served.stored), served]);
    }
    for (const info of builtInRegistry().resources) {
      if (registry.resource(info) === undefined) this.#hidden.set(keyOf(info), this.#builtInResource(info));
    }
    this.definitions = this.mustServe(definitionName).stored;
  }

  /** The kinds that are served now, in the order of discovery. */
  get registry(): KindRegistry {
    this.#registry ??= this.#builtIn.with(this.#customInfos());
    return this.#registry;
  }

  get builtInRegistry(): KindRegistry {
    return this.#builtIn;
  }

  /** Changes whenever the served resources change. */
  get epoch(): number {
    return this.#epoch;
  }

  /** All definitions, without their schemas. */
  customs(): IterableIterator<CustomResources> {
    return this.#customs.values();
  }

  customsOf(group: string): Iterable<CustomResources> {
    return this.#byGroup.get(group) ?? [];
  }

  /** Returns the versions in which custom kinds are served. */
  customGroupVersions(): readonly GroupVersion[] {
    return [...this.#customVersions.values()].flat();
  }

  /** Returns the definitions that were created, changed or deleted since the last call. */
  takeChanged(): ReadonlySet<CustomResources> {
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }

  custom(definition: string): CustomResources | undefined {
    return this.#customs.get(definition);
  }

  /** Applies the new state of a definition; null if it was deleted. */
  define(name: string, source: DefinitionSource | null): CatalogChange {
    const former = this.#customs.get(name);
    const definition = source?.read();
    // A definition without a storage version cannot have passed validation.
    if (source === null || definition === undefined || storageVersionOf(definition.spec) === undefined) {
      return { added: null, removed: former === undefined ? null : this.#forget(name, former) };
    }
    if (former !== undefined && former.uid === (definition.metadata.uid ?? '')) {
      this.#serve(former, definition, source);
      return { added: null, removed: null };
    }
    const removed = former === undefined ? null : this.#forget(name, former);
    const custom = new CustomResources(definition, source);
    // A definition cannot replace a built-in resource.
    if (this.#stored.has(custom.stored.prefix)) return { added: null, removed };
    this.#customs.set(name, custom);
    const { group } = definition.spec;
    this.#byGroup.set(group, (this.#byGroup.get(group) ?? new Set()).add(custom));
    this.#stored.set(custom.stored.prefix, custom.stored);
    this.#serve(custom, definition, source);
    return { added: custom.stored, removed };
  }

  #serve(custom: CustomResources, definition: CustomResourceDefinition, source: DefinitionSource): void {
    const before = custom.served;
    this.#changed.add(custom);
    if (!custom.update(definition, source, (each) => this.#isBuiltIn(each))) return;
    for (const { info } of before) this.#served.delete(keyOf(info));
    for (const served of custom.served) this.#served.set(keyOf(served.info), served);
    this.#noteServed(definition.spec.group);
  }

  #forget(name: string, custom: CustomResources): StoredResource {
    const { group } = custom.definition.spec;
    this.#changed.add(custom);
    this.#byGroup.get(group)?.delete(custom);
    if (this.#byGroup.get(group)?.size === 0) this.#byGroup.delete(group);
    this.#customs.delete(name);
    this.#stored.delete(custom.stored.prefix);
    for (const { info } of custom.served) this.#served.delete(keyOf(info));
    this.#noteServed(group);
    return custom.stored;
  }

  /** Notes that the served resources of a group have changed. */
  #noteServed(group: string): void {
    const names = new Set([...this.customsOf(group)].flatMap(({ served }) => served.map(({ info }) => info.version)));
    const versions = [...names].sort(compareVersions).map((version) => ({ group, version }));
    if (versions.length > 0) this.#customVersions.set(group, versions);
    else this.#customVersions.delete(group);
    this.#registry = undefined;
    this.#epoch += 1;
  }

  #isBuiltIn({ group, version }: GroupVersion): boolean {
    return this.#builtIn.versions(group).includes(version);
  }

  /** Returns the custom resources, sorted by group, preferred version and resource. */
  #customInfos(): readonly ResourceInfo[] {
    const infos = [...this.#customs.values()].flatMap(({ served }) => served.map(({ info }) => info));
    return infos.sort(
      (left, right) =>
        compareTexts(left.group, right.group) ||
        compareVersions(left.version, right.version) ||
        compareTexts(left.resource, right.resource),
    );
  }

  served(name: GroupVersionResource): ServedResource | undefined {
    return this.#served.get(keyOf(name));
  }

  /** Returns the served resources that show the same objects, in the order of discovery. */
  versionsOf(stored: StoredResource): readonly ServedResource[] {
    if (stored.custom === null) return this.#builtInVersions.get(stored) ?? [];
    const custom = this.#customs.get(stored.custom.storage.definition);
    return custom?.stored === stored ? custom.served : [];
  }

  /** Returns a resource even if it is hidden from clients. */
  known(name: GroupVersionResource): ServedResource | undefined {
    return this.served(name) ?? this.#hidden.get(keyOf(name));
  }

  /** Returns the resource of a built-in name, which must exist. It may be hidden from clients. */
  mustServe(name: GroupVersionResource): ServedResource {
    const known = this.#named.get(name.resource);
    if (known?.info.group === name.group && known.info.version === name.version) return known;
    const served = must(this.known(name), `resource ${name.resource}`);
    if (served.custom === null) this.#named.set(name.resource, served);
    return served;
  }

  stored(): IterableIterator<StoredResource> {
    return this.#stored.values();
  }

  /** Returns the resource, namespace and name of the object at a store key; undefined for keys that hold no object. */
  ownerOf(key: string): KeyOwner | undefined {
    if (!key.startsWith(registryPrefix)) return undefined;
    const first = key.indexOf('/', registryPrefix.length);
    if (first === -1) return undefined;
    let stored = this.#stored.get(key.slice(0, first + 1));
    if (stored === undefined) {
      const second = key.indexOf('/', first + 1);
      stored = second === -1 ? undefined : this.#stored.get(key.slice(0, second + 1));
    }
    if (stored === undefined) return undefined;
    const rest = decodeKeyText(key.slice(stored.prefix.length));
    if (!stored.info.isNamespaced) return { stored, namespace: '', name: rest };
    const slash = rest.indexOf('/');
    return slash === -1 ? undefined : { stored, namespace: rest.slice(0, slash), name: rest.slice(slash + 1) };
  }

  #builtInResource(info: ResourceInfo): ServedResource {
    const stored = this.#storedOf(info);
    const isConverted = keyOf(stored.info) !== keyOf(info);
    const strategy = isConverted ? this.#strategy(info) : stored.strategy;
    return { info, strategy, stored, isConverted, custom: null };
  }

  #strategy(info: ResourceInfo): KindStrategy {
    return new KindStrategy(info, restStrategyOf(info), this.#features);
  }

  /**
   * Returns the stored resource. Objects are stored in the preferred version even if it is not served, so that the
   * served versions can change between restarts.
   */
  #storedOf(info: ResourceInfo): StoredResource {
    const name = storedElsewhere.get(`${info.group}/${info.resource}`) ?? info;
    const best = must(builtInRegistry({ includesUnstable: true }).preferredResource(name), `resource ${name.resource}`);
    const storedInfo = this.#builtIn.resource(best) ?? best;
    const prefix = this.#prefixOf(storedInfo);
    const known = this.#stored.get(prefix);
    if (known !== undefined) return known;
    const stored = { info: storedInfo, strategy: this.#strategy(storedInfo), prefix, custom: null };
    this.#stored.set(prefix, stored);
    return stored;
  }
}

function keyOf({ group, version, resource }: GroupVersionResource): string {
  return `${group}/${version}/${resource}`;
}

function compareTexts(left: string, right: string): number {
  return left < right ? -1 : Number(left > right);
}
