/**
 * The objects of a CustomResourceDefinition in its stored and served versions. The `StoredCustom` object stays the same
 * as long as the definition has the same uid, because caches and watches refer to it. The `ServedCustom` objects are
 * replaced with each change.
 */
import { utf8 } from '../../../../base/bytes.ts';
import { apiVersionOf, type GroupVersion } from '../../../../kubernetes/api/group-version.ts';
import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { cloneJson, type Mutable } from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import { type AnyObject, nameOf, namespaceOf } from '../../../../kubernetes/api/object-meta.ts';
import { readObject, treeOf } from '../../../../kubernetes/api/object-tree.ts';
import type { SelectableFields } from '../../../../kubernetes/api/selectors/field-selector.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import { coerceStored } from '../../../../kubernetes/kinds/customresource/decode.ts';
import { customStrategy } from '../../../../kubernetes/kinds/customresource/strategy.ts';
import { CustomVersion } from '../../../../kubernetes/kinds/customresource/version.ts';
import {
  type CustomResourceDefinition,
  type DefinitionConversion,
} from '../../../../kubernetes/kinds/customresourcedefinition/types.ts';
import { builtInSchemas } from '../../../../kubernetes/kinds/decoding/schema.ts';
import type { ResourceInfo } from '../../../../kubernetes/kinds/registry.ts';
import { KindStrategy } from '../../../../kubernetes/kinds/strategy.ts';
import { coerceEmbedded } from '../../../../kubernetes/kinds/structural/embedded.ts';
import { pruneObject } from '../../../../kubernetes/kinds/structural/prune.ts';
import { storagePrefix } from '../storage/storage-prefix.ts';
import { conversionKey, type KnownConversions } from '../webhooks/known-conversions.ts';
import { typeOf } from '../webhooks/review-type.ts';

/** A definition as it is in the cache. */
export interface DefinitionSource {
  readonly key: string;
  readonly createRevision: number;
  /** Returns the shared, frozen definition. */
  readonly read: () => CustomResourceDefinition;
  /** Returns a new copy. */
  readonly decode: () => CustomResourceDefinition;
}

/** All versions of a definition by name, including those that are not served. */
export type Versions = ReadonlyMap<string, CustomVersion>;

/** The `StoredResource` of one definition. `info`, `strategy` and `storage` change with the definition. */
export class StoredCustom {
  info: ResourceInfo;
  strategy: KindStrategy;
  readonly prefix: string;
  readonly custom: StoredCustom = this;
  /**
   * The key of the definition. The transaction that creates a custom resource checks that this key still has the same
   * createRevision, so that no object outlives its definition.
   */
  readonly definitionKey: string;
  readonly definitionRevision: number;
  storage: CustomVersion;
  #versions: Versions;
  /** Null if no webhook converts. Then versions differ only in their apiVersion. */
  conversion: DefinitionConversion | null = null;
  #conversions: KnownConversions = new Map();

  constructor(storage: CustomVersion, versions: Versions, source: DefinitionSource) {
    this.info = storage.info;
    this.storage = storage;
    this.#versions = versions;
    this.strategy = strategyOfAll(storage, versions);
    this.prefix = storagePrefix(storage.info);
    this.definitionKey = source.key;
    this.definitionRevision = source.createRevision;
  }

  /** Applies a change of the definition. */
  update(storage: CustomVersion, versions: Versions, conversion: DefinitionConversion | undefined): void {
    this.info = storage.info;
    this.storage = storage;
    this.#versions = versions;
    this.strategy = strategyOfAll(storage, versions);
    this.conversion = conversion?.strategy === 'Webhook' ? conversion : null;
  }

  /**
   * Prunes a stored object and sets defaults, using the current schema of the version in which the object was stored.
   * Changes the object. Returns whether anything was changed.
   */
  read(object: AnyObject): boolean {
    return coerceStored(treeOf(object), this.#versionOf(object));
  }

  /**
   * Converts an object to another version and drops the fields that this version does not have. Changes the object.
   * Returns whether anything was changed. Throws ConversionNeeded if a webhook has to convert the object.
   */
  convertAndPrune(object: AnyObject, to: CustomVersion): boolean {
    const { apiVersion, kind } = object;
    this.convert(object, to.info);
    if (object.apiVersion !== apiVersion) pruneObject(treeOf(object), to.schema, true);
    return object.apiVersion !== apiVersion || object.kind !== kind;
  }

  /**
   * Converts an object, but keeps all fields. Without a conversion webhook, only the apiVersion changes. Throws
   * ConversionNeeded, before it changes anything, if the webhook's response is not known yet.
   */
  convert(object: AnyObject, to: ResourceInfo): void {
    const own = object as Mutable<AnyObject>;
    const apiVersion = apiVersionOf(to);
    const isEmpty = (): boolean => Object.keys(own).every((name) => name === 'apiVersion' || name === 'kind');
    if (own.apiVersion !== apiVersion && this.conversion !== null && !isEmpty()) {
      const tree = treeOf(object);
      const converted = this.#conversions.get(conversionKey(tree, apiVersion));
      if (converted === undefined) throw new ConversionNeeded(this, tree, to);
      for (const name of Object.keys(tree)) delete tree[name];
      Object.assign(tree, cloneJson(converted));
    }
    own.apiVersion = apiVersion;
    own.kind = to.kind;
  }

  /** Calls `run`, which can use the given responses of a conversion webhook. */
  withConversions<T>(conversions: KnownConversions, run: () => T): T {
    const before = this.#conversions;
    this.#conversions = conversions;
    try {
      return run();
    } finally {
      this.#conversions = before;
    }
  }

  /**
   * Returns the version of an object, or the current storage version if the definition does not have the object's
   * version any more.
   */
  #versionOf({ apiVersion = '' }: AnyObject): CustomVersion {
    return this.version(apiVersion) ?? this.storage;
  }

  /** Returns a version of the definition, even if it is not served. */
  version(apiVersion: string): CustomVersion | undefined {
    const found = this.#versions.get(apiVersion.slice(apiVersion.indexOf('/') + 1));
    return found !== undefined && apiVersionOf(found.info) === apiVersion ? found : undefined;
  }
}

/** Returns the strategy for stored objects. Field selectors can use the selectable fields of all versions. */
function strategyOfAll(storage: CustomVersion, versions: Versions): KindStrategy {
  const all = [...versions.values()].filter(({ selectable }) => selectable.length > 0);
  return new KindStrategy(storage.info, {
    ...customStrategy(storage),
    selectableFields: (object) =>
      Object.assign({}, ...all.map((version) => version.fieldsOf(object))) as SelectableFields,
  });
}

/** One served version of a custom kind. */
export class ServedCustom {
  readonly version: CustomVersion;
  readonly #stored: StoredCustom;
  /** The bytes that clients see, by the stored bytes. In most cases, both are the same. */
  readonly #shown = new WeakMap<Uint8Array, Uint8Array>();
  readonly #fields = new WeakMap<Uint8Array, SelectableFields>();

  constructor(version: CustomVersion, stored: StoredCustom) {
    this.version = version;
    this.#stored = stored;
  }

  /**
   * Returns the stored bytes of an object as this version shows them: pruned, defaulted and converted according to the
   * current definition.
   */
  shown(bytes: Uint8Array): Uint8Array {
    const known = this.#shown.get(bytes);
    if (known !== undefined) return known;
    const object = readObject(bytes);
    const isCoerced = this.#stored.read(object);
    const shown = this.#stored.convertAndPrune(object, this.version) || isCoerced ? utf8(jsonText(object)) : bytes;
    this.#shown.set(bytes, shown);
    return shown;
  }

  hasShown(bytes: Uint8Array): boolean {
    return this.#shown.has(bytes);
  }

  /** Returns the selectable fields of this version. Throws ConversionNeeded if a webhook has to convert the object. */
  selectableFields(bytes: Uint8Array): SelectableFields {
    const known = this.#fields.get(bytes);
    if (known !== undefined) return known;
    const object = readObject(this.shown(bytes));
    const fields = {
      'metadata.name': nameOf(object),
      'metadata.namespace': namespaceOf(object),
      ...this.version.fieldsOf(object),
    };
    this.#fields.set(bytes, fields);
    return fields;
  }

  /**
   * Computes how the stored bytes are shown and remembers the result. Returns the conversion that a webhook has to do
   * first, or null.
   */
  conversionOf(bytes: Uint8Array): ConversionNeeded | null {
    try {
      this.shown(bytes);
      return null;
    } catch (error: unknown) {
      if (error instanceof ConversionNeeded) return error;
      throw error;
    }
  }

  /** Returns an object from the store in this version. May change the object. */
  served(object: AnyObject): AnyObject {
    this.#stored.convertAndPrune(object, this.version);
    return object;
  }

  /** Returns an object of this version in the stored version. May change the object. */
  stored(object: AnyObject): AnyObject {
    // A server-side apply has not been pruned yet.
    pruneObject(treeOf(object), this.version.schema);
    coerceEmbedded(treeOf(object), this.version.schema, '', { schemas: builtInSchemas, dropsMalformed: true });
    this.#stored.convertAndPrune(object, this.#stored.storage);
    return object;
  }
}

/**
 * The error for an object that a webhook must convert, when the webhook's response is not known yet. Conversion is
 * synchronous, so it throws this error. `converting` then calls the webhook and repeats the conversion. A client
 * receives this error only if the code that converts cannot wait.
 */
export class ConversionNeeded extends StatusError {
  readonly custom: StoredCustom;
  readonly object: JsonObject;
  readonly apiVersion: string;

  constructor(custom: StoredCustom, object: JsonObject, to: GroupVersion) {
    super(500, '', `conversion webhook for ${typeOf(object)} failed: it cannot be asked here`);
    this.custom = custom;
    this.object = object;
    this.apiVersion = apiVersionOf(to);
  }
}
