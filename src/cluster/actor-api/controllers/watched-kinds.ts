/**
 * Translates what a user's controller watches into what the work loop of the built-in controllers needs, and gives the
 * user's code its view of the caches.
 */
import {
  ArgumentError,
  either,
  fields,
  listOf,
  optional,
  options as optionsOf,
  recordOf,
  requireArgument,
  text,
} from '../../../base/argument-checks.ts';
import { must } from '../../../base/assert.ts';
import {
  type Cache,
  type ObjectChange,
  sidesOf,
  type Watched,
  type Watcher,
} from '../../../control-plane/controllers/controller.ts';
import { resourceKey } from '../../../control-plane/work-loop/revision-barrier.ts';
import type { ActorReference } from '../../../kubernetes/actor-api/actor-api.ts';
import { parseApiVersion } from '../../../kubernetes/api/group-version.ts';
import { copyForPrograms } from '../../../kubernetes/api/json/json-for-programs.ts';
import type { KubernetesObject, TypedObject } from '../../../kubernetes/api/kubernetes-object.ts';
import { byControllerUid, byNamespace } from '../../../kubernetes/api/object-index.ts';
import {
  controllerOf,
  hasFinalizer,
  isBeingDeleted,
  type KubeObject,
  labelsOf,
  namespaceOf,
  objectKey,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { matchesLabels } from '../../../kubernetes/api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../../kubernetes/api/selectors/label-selector-parser.ts';
import type { ResourceInfo } from '../../../kubernetes/kinds/registry.ts';
import type { ControllerCache, ControllerOptions, ControllerWatch } from './controller-types.ts';
import { selectorCheck } from './define-controller.ts';

type Caches = Readonly<Record<string, Cache>>;

/** Keeps the user's indexes apart from ours. */
const userIndex = 'user:';
const indexValues = optional(either('a string, a list of strings or undefined', text(), listOf(text())));
const mapped = listOf(
  either('a name or an object with a name', text(), fields({ metadata: fields({ name: text() }) })),
  'a list of names or objects',
);
const getOptions = optionsOf({ namespace: text() });
const listOptions = optionsOf({ namespace: text(), selector: selectorCheck, index: recordOf(text()) });

/** Returns the names of all kinds that a controller caches. */
export function kindNamesOf({ kind, owns = [], watches = {} }: ControllerOptions): readonly string[] {
  return [...new Set([kind, ...owns, ...Object.keys(watches)])];
}

export class WatchedKinds implements Watcher {
  readonly watches: Readonly<Record<string, Watched>>;
  readonly #options: ControllerOptions;
  readonly #infos: ReadonlyMap<string, ResourceInfo>;
  readonly #owned: ReadonlySet<string>;

  /** `infos` has the resource for each of `kindNamesOf`. Throws ArgumentError if two names have the same one. */
  constructor(options: ControllerOptions, infos: ReadonlyMap<string, ResourceInfo>) {
    this.#options = options;
    this.#infos = infos;
    this.#owned = new Set(options.owns?.map((name) => resourceKey(this.infoOf(name))));
    const names = new Map<string, string>();
    for (const [name, info] of infos) {
      const other = names.get(resourceKey(info));
      if (other !== undefined)
        throw new ArgumentError(`${options.name} calls one kind both "${other}" and "${name}": use one of the names`);
      names.set(resourceKey(info), name);
    }
    this.watches = Object.fromEntries(Array.from(infos, ([name, info]) => [name, this.#watched(name, info)]));
  }

  /** Throws ArgumentError for a kind that is not cached. */
  infoOf(name: string): ResourceInfo {
    const info = this.#infos.get(name);
    if (info !== undefined) return info;
    const known = [...this.#infos.keys()].join(', ');
    throw new ArgumentError(
      `${this.#options.name} has no cache of "${name}", only of ${known}: add the kind to watches, or read it with api`,
    );
  }

  isOwned(info: ResourceInfo): boolean {
    return this.#owned.has(resourceKey(info));
  }

  keys(change: ObjectChange & { readonly cache: string }, caches: Caches): readonly string[] {
    const { kind, owns = [], watches } = this.#options;
    const { cache } = change;
    const { filter, map } = watches?.[cache] ?? {};
    if (filter !== undefined && !this.#awaitsCleanup(change) && !filter(publicChange(change))) return [];
    return sidesOf(change).flatMap((object) => [
      ...(cache === kind ? [objectKey(object)] : []),
      ...(owns.includes(cache) ? this.#ownerKeys(object) : []),
      ...(map === undefined ? [] : this.#mappedKeys(cache, map, object, caches)),
    ]);
  }

  /** No filter may keep an object from being deleted. */
  #awaitsCleanup({ cache, object }: ObjectChange & { readonly cache: string }): boolean {
    const { kind, finalizer } = this.#options;
    if (cache !== kind || object === null || finalizer === undefined) return false;
    return isBeingDeleted(object) && hasFinalizer(object, finalizer.name);
  }

  /** The uid is not compared, because a new owner may be waiting for the name of its predecessor's child. */
  #ownerKeys(child: KubeObject): readonly string[] {
    const owner = controllerOf(child);
    const { kind, group } = this.infoOf(this.#options.kind);
    if (owner?.kind !== kind || parseApiVersion(owner.apiVersion)?.group !== group) return [];
    return [this.#keyOf(namespaceOf(child), owner.name)];
  }

  #mappedKeys(cache: string, map: NonNullable<ControllerWatch['map']>, object: KubeObject, caches: Caches): string[] {
    const targets = map(object as KubernetesObject, new CacheView(this, caches, object));
    requireArgument(`the result of watches.${cache}.map`, mapped, targets);
    return targets.map((target) => {
      if (typeof target === 'string') return target.includes('/') ? target : this.#keyOf(namespaceOf(object), target);
      const { namespace = namespaceOf(object), name = '' } = (target as TypedObject).metadata ?? {};
      return this.#keyOf(namespace, name);
    });
  }

  #keyOf(namespace: string, name: string): string {
    return keyIn(this.infoOf(this.#options.kind), namespace || this.#options.namespace, name);
  }

  #watched(name: string, resource: ResourceInfo): Watched {
    const { namespace, watches } = this.#options;
    const { selector, indexes = {} } = watches?.[name] ?? {};
    const own = Object.entries(indexes).map(([index, valuesOf]) => [
      userIndex + index,
      (object: KubernetesObject): readonly string[] => {
        const values = valuesOf(object);
        requireArgument(`the result of watches.${name}.indexes.${index}`, indexValues, values);
        return typeof values === 'string' ? [values] : (values ?? []);
      },
    ]);
    return {
      resource,
      output: 'object',
      indexes: { namespace: byNamespace, controller: byControllerUid, ...Object.fromEntries(own) },
      ...(namespace !== undefined && resource.isNamespaced && { namespace }),
      ...(selector !== undefined && { labelSelector: selector }),
    };
  }
}

/** The caches as the user's code sees them while it handles `subject`. */
export class CacheView implements ControllerCache {
  readonly #kinds: WatchedKinds;
  readonly #caches: Caches;
  readonly #subject: KubeObject;

  constructor(kinds: WatchedKinds, caches: Caches, subject: KubeObject) {
    this.#kinds = kinds;
    this.#caches = caches;
    this.#subject = subject;
  }

  get(kind: string, name: string, options: ActorReference = {}): KubernetesObject | undefined {
    const info = this.#kinds.infoOf(kind);
    requireArgument('cache.get: name', text('the name of an object'), name);
    requireArgument('cache.get: options', getOptions, options);
    const key = keyIn(info, options.namespace ?? namespaceOf(this.#subject), name);
    return copyForPrograms(this.#cacheOf(kind).get(key) as KubernetesObject | undefined);
  }

  list(kind: string, options: Parameters<ControllerCache['list']>[1] = {}): KubernetesObject[] {
    const cache = this.#cacheOf(kind);
    requireArgument('cache.list: options', listOptions, options);
    const namespace = this.#kinds.infoOf(kind).isNamespaced ? (options.namespace ?? namespaceOf(this.#subject)) : '';
    const selector = parseLabelSelector(options.selector ?? '');
    const [first, ...others] = Object.entries(options.index ?? {}).map(([index, value]) =>
      cache.by(this.#indexOf(kind, index), value),
    );
    const found = first ?? (namespace === '' ? [...cache.values()] : cache.by('namespace', namespace));
    const required = others.map((objects) => new Set(objects));
    return copies(
      found.filter(
        (object) =>
          (namespace === '' || namespaceOf(object) === namespace) &&
          matchesLabels(selector, labelsOf(object)) &&
          required.every((objects) => objects.has(object)),
      ),
    );
  }

  owned(kind: string): KubernetesObject[] {
    return copies(this.#cacheOf(kind).by('controller', uidOf(this.#subject)));
  }

  #cacheOf(kind: string): Cache {
    this.#kinds.infoOf(kind);
    return must(this.#caches[kind], 'each watched kind has a cache');
  }

  #indexOf(kind: string, index: string): string {
    if (userIndex + index in (this.#kinds.watches[kind]?.indexes ?? {})) return userIndex + index;
    throw new ArgumentError(`the cache of ${kind} has no index "${index}": define it in watches.${kind}.indexes`);
  }
}

function keyIn({ isNamespaced }: ResourceInfo, namespace: string | undefined, name: string): string {
  return isNamespaced ? `${namespace || 'default'}/${name}` : name;
}

/** Sorts the objects, because their order in a cache depends on when the replica became the leader. */
function copies(objects: readonly KubeObject[]): KubernetesObject[] {
  const sorted = objects.toSorted((left, right) => (objectKey(left) < objectKey(right) ? -1 : 1));
  return sorted.map((object) => copyForPrograms(object as KubernetesObject));
}

function publicChange(change: ObjectChange): Parameters<NonNullable<ControllerWatch['filter']>>[0] {
  const { old, object } = change as { readonly [Side in keyof ObjectChange]: KubernetesObject | null };
  if (object === null) return { type: 'deleted', object: must(old, 'a change has an object') };
  return old === null ? { type: 'added', object } : { type: 'updated', old, object };
}
