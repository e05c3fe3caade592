/**
 * One version of one object in the cache: its JSON, including the resourceVersion. The parsed object and the fields
 * that selectors need are computed on first use. Immutable, because the cache, its history, watchers and lists share
 * it.
 */

import { ownBytes } from '../../../../base/bytes.ts';
import { type DeltaEncoder, type PackedBytes, unpack } from '../../../../base/delta-encoding.ts';
import { freezeJson } from '../../../../kubernetes/api/json/json.ts';
import { type AnyObject, labelsOf, ownerReferencesOf, type StringMap } from '../../../../kubernetes/api/object-meta.ts';
import { readObject } from '../../../../kubernetes/api/object-tree.ts';
import type { SelectableFields } from '../../../../kubernetes/api/selectors/field-selector.ts';
import type { KeyValue } from '../../../../store/mvcc/key-value.ts';
import type { KeyOwner } from '../catalog/catalog.ts';
import type { StoredResource } from '../storage/stored-resource.ts';
import { fieldPath, hasField, stringAt, withResourceVersion } from './splice.ts';

export interface EntryFacts {
  readonly uid: string;
  readonly labels: StringMap;
  readonly fields: SelectableFields;
  readonly ownerUids: readonly string[];
  readonly deletionTimestamp: string | undefined;
}

/** The fields by which kubelets, the scheduler and the garbage collector select each version of each pod. */
interface PodFields {
  readonly nodeName: string;
  readonly phase: string;
  readonly isOwnedOrDeleting: boolean;
}

/**
 * Resources that are kept delta-compressed, because a large cluster makes thousands of them from a few templates. All
 * others are kept uncompressed, because decompression slows reads.
 */
const numerousResources: ReadonlySet<string> = new Set(['pods', 'events', 'nodes', 'leases']);

const nodeNamePath = fieldPath('spec.nodeName');
const phasePath = fieldPath('status.phase');
const ownersPath = fieldPath('metadata.ownerReferences');
const deletionPath = fieldPath('metadata.deletionTimestamp');

export class CacheEntry {
  readonly stored: StoredResource;
  readonly key: string;
  readonly namespace: string;
  readonly name: string;
  readonly createRevision: number;
  readonly revision: number;
  readonly #packed: PackedBytes;
  #facts: EntryFacts | undefined;
  #podFields: PodFields | undefined;
  /**
   * A weak reference: a new version is used several times within a moment, then rarely. Parsed objects would take most
   * of the cache's memory if they were kept.
   */
  #object: WeakRef<AnyObject> | undefined;

  /**
   * Pass `encoder` for an entry that stays in memory. Without it, the entry may refer to a short-lived shared buffer.
   */
  constructor(owner: KeyOwner, keyValue: KeyValue, encoder?: DeltaEncoder) {
    this.stored = owner.stored;
    this.namespace = owner.namespace;
    this.name = owner.name;
    this.key = keyValue.key;
    this.createRevision = keyValue.createRevision;
    this.revision = keyValue.modRevision;
    const bytes = withResourceVersion(keyValue.value, keyValue.modRevision);
    const { custom, info, prefix } = owner.stored;
    // The conversions of a custom object are remembered by the identity of its bytes.
    if (custom !== null) this.#packed = ownBytes(bytes);
    else if (encoder === undefined) this.#packed = bytes;
    else this.#packed = numerousResources.has(info.resource) ? encoder.pack(prefix, bytes) : ownBytes(bytes);
    // The bytes are at hand now. Later, each list of a new leader would have to unpack all pods.
    if (encoder !== undefined && isPod(owner.stored)) this.#podFields = readPodFields(bytes);
  }

  /** JSON in the stored version. Must not be changed, and may be transient. */
  get bytes(): Uint8Array {
    return unpack(this.#packed);
  }

  get byteLength(): number {
    return this.#packed.length;
  }

  get facts(): EntryFacts {
    this.#facts ??= readFacts(this.stored, this.#object?.deref() ?? this.decode());
    return this.#facts;
  }

  /** Returns a field for selectors. */
  field(name: string): string {
    if (!isPod(this.stored) || (name !== 'spec.nodeName' && name !== 'status.phase'))
      return this.facts.fields[name] ?? '';
    this.#podFields ??= readPodFields(this.bytes);
    return name === 'spec.nodeName' ? this.#podFields.nodeName : this.#podFields.phase;
  }

  /** Whether the object has owner references or is being deleted. It is not parsed for this. */
  get isOwnedOrDeleting(): boolean {
    return this.#podFields?.isOwnedOrDeleting ?? isOwnedOrDeleting(this.bytes);
  }

  /** The object, frozen and shared. */
  get object(): AnyObject {
    const known = this.#object?.deref();
    if (known !== undefined) return known;
    const object = freezeJson(this.decode());
    this.#object = new WeakRef(object);
    return object;
  }

  /**
   * Returns a copy of the object that the caller may change. A custom resource is in the version in which it was
   * stored, which may not be the current storage version.
   */
  decode(): AnyObject {
    const object = readObject(this.bytes);
    this.stored.custom?.read(object);
    return object;
  }

  /**
   * Returns a copy in which the caller may replace the object's own fields and those of its metadata. Everything deeper
   * is shared and frozen, so it is neither parsed nor compared again.
   */
  shallowCopy(): AnyObject {
    const { object } = this;
    return { ...object, metadata: { ...object.metadata } };
  }

  /** Forgets the fields for selectors, because the definition of the kind has changed or the version is outdated. */
  forgetFacts(): void {
    this.#facts = undefined;
    this.#object = undefined;
  }
}

function isPod({ info }: StoredResource): boolean {
  return info.group === '' && info.resource === 'pods';
}

function readPodFields(bytes: Uint8Array): PodFields {
  return {
    nodeName: stringAt(bytes, nodeNamePath),
    phase: stringAt(bytes, phasePath),
    isOwnedOrDeleting: isOwnedOrDeleting(bytes),
  };
}

function isOwnedOrDeleting(bytes: Uint8Array): boolean {
  return hasField(bytes, ownersPath) || hasField(bytes, deletionPath);
}

function readFacts(stored: StoredResource, object: AnyObject): EntryFacts {
  return {
    uid: object.metadata.uid ?? '',
    labels: labelsOf(object),
    fields: stored.strategy.selectableFields(object),
    ownerUids: ownerReferencesOf(object).map((owner) => owner.uid),
    deletionTimestamp: object.metadata.deletionTimestamp,
  };
}
