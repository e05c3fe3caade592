/**
 * The rules of a single kind, in addition to those in strategy.ts for all kinds. Every member is optional. `features`
 * tells the emulated release and the feature gates. Models the strategies of apiserver pkg/registry/rest.
 */

import type { WallMs } from '../../base/brand.ts';
import type { Sliced } from '../../base/slices.ts';
import type { FieldError } from '../api/field-error.ts';
import type { AnyObject, KubeObject, ObjectMeta } from '../api/object-meta.ts';
import type { SelectableFields } from '../api/selectors/field-selector.ts';
import type { Features } from './features/features.ts';
import type { CreationFacts } from './object-meta-rules.ts';

/**
 * A write to the status subresource. `approval` is a write to the approval subresource of a CertificateSigningRequest.
 */
export interface StatusWrite {
  readonly part: 'status' | 'approval';
  readonly wallMs: WallMs;
  /** Receives warnings for the client. */
  readonly warnings?: Set<string> | undefined;
}

/** Metadata that clients can send. */
export type ClientMetadata = Exclude<keyof ObjectMeta, 'name' | 'namespace' | 'managedFields' | 'resourceVersion'>;

export const clientMetadata: readonly ClientMetadata[] = [
  'labels',
  'annotations',
  'finalizers',
  'ownerReferences',
  'deletionTimestamp',
];

export const allMetadata: readonly ClientMetadata[] = [
  ...clientMetadata,
  'generateName',
  'uid',
  'deletionGracePeriodSeconds',
];

export interface RestStrategy<T extends KubeObject> {
  /**
   * Whether metadata.generation counts the changes of the desired state. `fixed` means that it is always 1, and
   * `fromUpdates` that a new object does not get one.
   */
  readonly hasGeneration?: boolean | 'fixed' | 'fromUpdates';
  /** Metadata that counts as a part of the desired state. */
  readonly countedMetadata?: readonly ClientMetadata[];
  /**
   * True if a PUT must contain the resourceVersion of the object that it replaces. Otherwise, a PUT without a version
   * replaces any version.
   */
  readonly needsVersion?: boolean;
  /** Metadata that a write to the status subresource does not change. */
  readonly keptByStatus?: readonly ClientMetadata[];
  /** True if a PUT can create the object. */
  readonly allowsCreateOnUpdate?: boolean;
  /** True if a client can set the status when it creates the object. */
  readonly keepsStatusOnCreate?: boolean;
  /**
   * True if any finalizer can be a name without a domain. On other kinds, only the finalizers of Kubernetes itself can.
   */
  readonly allowsAnyFinalizer?: boolean;
  /**
   * True if `validateUpdate` decides itself which faults of the former object count. For other kinds, none of them does
   * (ratcheting.ts).
   */
  readonly comparesValues?: boolean;
  /** True if the spec has free-form JSON, in which a new null or empty value counts as a generation. */
  readonly hasFreeForm?: boolean;
  /** True if errors in the metadata of a new object are reported only if it has no others. */
  readonly checksMetadataLast?: boolean;
  /** Completes the status. It is called instead of `setDefaults` while the spec stays the same. */
  setStatusDefaults?(object: T, features: Features): void;
  /** True if generateName becomes the name as it is, without a random suffix. */
  readonly generatesNoSuffix?: boolean;
  /** Returns what is wrong with the name of an object. */
  checkName?(name: string, features: Features): readonly string[];
  /** Fields that field selectors can use, in addition to metadata.name and metadata.namespace. */
  readonly fieldLabels?: readonly string[];
  /**
   * Selectable fields whose names differ in the storage version: the name in this version, and the name in the storage
   * version.
   */
  readonly fieldAliases?: Readonly<Record<string, string>>;
  /** Returns the message for a field that selectors cannot use, if the kind has one of its own. */
  unsupportedFieldMessage?(label: string, apiVersion: string): string;
  /** The names that errors of this version give to fields of the storage version. */
  readonly errorAliases?: Readonly<Record<string, string>>;
  /** True if no manager owns the spec, because it never changes. */
  readonly hasUnownedSpec?: boolean;
  /** For each subresource, a field of the status that its writers do not own. */
  readonly unownedStatus?: Readonly<Record<StatusWrite['part'], string>>;
  /** Returns the values of `fieldLabels`. */
  selectableFields?(object: T): SelectableFields;
  /** Sets the defaults of absent fields. It is idempotent. The caller must own `object`. */
  setDefaults?(object: T, features: Features): void;
  prepareForCreate?(object: T, facts: CreationFacts, features: Features): void;
  /** Called after the status and the generation are set. */
  prepareForUpdate?(object: T, old: T, wallMs: WallMs, features: Features): void;
  /**
   * Called for a write to the status subresource, after the metadata is set and all other fields are restored from
   * `old`.
   */
  prepareForStatusUpdate?(object: T, old: T, write: StatusWrite, features: Features): void;
  /** Called for new and for changed objects. */
  validate?(object: T, features: Features): FieldError[];
  /** Takes the place of `validate` if that can take long. `old` is absent for new objects. */
  validateInSlices?(object: T, old?: T): Sliced<FieldError[]>;
  /** Called for new objects, in addition to `validate`. */
  validateCreate?(object: T, features: Features): FieldError[];
  /** Called for changed objects, in addition to `validate`. `warnings` receives those for the client. */
  validateUpdate?(object: T, old: T, features: Features, warnings?: Set<string>): FieldError[];
  /**
   * Validates the additional rules of this API version. Both objects are in the storage version. `old` is null for new
   * objects.
   */
  validateServed?(stored: AnyObject, old: AnyObject | null, features: Features): FieldError[];
  /** Called instead of the methods above, for a write to the status subresource. */
  validateStatusUpdate?(object: T, old: T, write: StatusWrite, features: Features): FieldError[];
}
