/**
 * The rules for creating and changing objects. There is one strategy for every kind. It contains the rules for all
 * kinds and calls the behaviour of the kind, if there is one. The API server must own the tree, and calls these methods
 * in order:
 *   create: setDefaults, prepareForCreate, (admission), validateCreate;
 *   update: setDefaults, (admission), prepareForUpdate, validateUpdate;
 *   status: setDefaults, prepareForStatusUpdate, (admission), validateStatusUpdate.
 * Fields that are copied from `old` are shared with it, and with the caches. So admission replaces values and never
 * changes them in place.
 * Models apiserver pkg/registry/rest/create.go and update.go.
 */

import type { WallMs } from '../../base/brand.ts';
import { atOnce, type Sliced } from '../../base/slices.ts';
import { type FieldError, formatFieldError } from '../api/field-error.ts';
import { apiVersionOf } from '../api/group-version.ts';
import { equalJson, equalSemantic, type JsonObject, type Mutable } from '../api/json/json.ts';
import { checkSubdomain, type NameCheck } from '../api/names.ts';
import { type AnyObject, nameOf, namespaceOf, type ObjectMeta } from '../api/object-meta.ts';
import { type SelectableFields, unknownLabel } from '../api/selectors/field-selector.ts';
import { DisabledFields } from './disabled-fields.ts';
import { defaultFeatures, type Features } from './features/features.ts';
import { podSpecPaths } from './features/gated-fields.ts';
import {
  type CreationFacts,
  fillMetadata,
  keepMetadata,
  validateMetadata,
  validateMetadataUpdate,
  validateNamesInPath,
  validateOwnFinalizers,
} from './object-meta-rules.ts';
import type { PodSpec } from './pod/types.ts';
import { withGatedRules } from './pod/validate-gated.ts';
import { ratchetedErrors } from './ratcheting.ts';
import { hasStatus, type ResourceInfo } from './registry.ts';
import type { ClientMetadata, RestStrategy, StatusWrite } from './rest-strategy.ts';
import { restStrategyOf } from './strategies.ts';

type Write = 'create' | 'update' | 'status';

/** For updates of these kinds, and for most status writes, `generateName` only has to be valid in a URL path. */
const withFreePrefix: ReadonlySet<string> = new Set(
  `CSIDriver CertificateSigningRequest CronJob DaemonSet Deployment HorizontalPodAutoscaler Lease PodTemplate
  PriorityClass ReplicaSet ResourceQuota ResourceSlice Service ServiceCIDR StatefulSet`.split(/\s+/),
);

export class KindStrategy {
  readonly info: ResourceInfo;
  readonly #behaviour: RestStrategy<AnyObject>;
  readonly #features: Features;
  readonly #disabledFields: DisabledFields;

  constructor(
    info: ResourceInfo,
    behaviour: RestStrategy<AnyObject> = restStrategyOf(info),
    features: Features = defaultFeatures,
  ) {
    this.info = info;
    this.#behaviour = behaviour;
    this.#features = features;
    this.#disabledFields = new DisabledFields(info, features);
  }

  readonly checkName: NameCheck = (name) => this.#behaviour.checkName?.(name, this.#features) ?? checkSubdomain(name);

  get allowsCreateOnUpdate(): boolean {
    return this.#behaviour.allowsCreateOnUpdate ?? false;
  }

  /** True if a PUT must contain the resourceVersion of the object that it replaces. */
  get needsVersion(): boolean {
    return this.#behaviour.needsVersion ?? false;
  }

  /** The metadata that a write to the status subresource does not change. */
  get keptByStatus(): readonly ClientMetadata[] {
    return this.#behaviour.keptByStatus ?? [];
  }

  get hasUnownedSpec(): boolean {
    return this.#behaviour.hasUnownedSpec ?? false;
  }

  unownedStatus(part: StatusWrite['part']): string | undefined {
    return this.#behaviour.unownedStatus?.[part];
  }

  /** All fields that field selectors can use. */
  get fieldLabels(): readonly string[] {
    const { fieldLabels = [], fieldAliases = {} } = this.#behaviour;
    return ['metadata.name', 'metadata.namespace', ...fieldLabels, ...Object.keys(fieldAliases)];
  }

  /** Returns the error message for a field that field selectors cannot use. */
  unsupportedFieldMessage(label: string): string {
    const own = this.#behaviour.unsupportedFieldMessage?.(label, apiVersionOf(this.info));
    return (
      own ?? (this.#behaviour.fieldLabels === undefined ? unknownLabel(label) : `field label not supported: ${label}`)
    );
  }

  /** Returns the name of a selectable field in the storage version. */
  storedLabel(label: string): string {
    return this.#behaviour.fieldAliases?.[label] ?? label;
  }

  selectableFields(object: AnyObject): SelectableFields {
    const own = this.#behaviour.selectableFields?.(object);
    return { 'metadata.name': nameOf(object), 'metadata.namespace': namespaceOf(object), ...own };
  }

  setDefaults(object: AnyObject): void {
    this.#behaviour.setDefaults?.(object, this.#features);
  }

  setStatusDefaults(object: AnyObject): void {
    this.#behaviour.setStatusDefaults?.(object, this.#features);
  }

  prepareForCreate(object: AnyObject, facts: CreationFacts): void {
    const metadata = object.metadata as Mutable<ObjectMeta>;
    if (this.#behaviour.generatesNoSuffix === true) metadata.name ||= metadata.generateName ?? '';
    fillMetadata(object, facts);
    const { hasGeneration } = this.#behaviour;
    if (hasGeneration === true || hasGeneration === 'fixed') metadata.generation = 1;
    if (hasStatus(this.info) && this.#behaviour.keepsStatusOnCreate !== true && object.status !== undefined) {
      (object as Mutable<AnyObject>).status = {};
    }
    this.#disabledFields.drop(object, null);
    this.#behaviour.prepareForCreate?.(object, facts, this.#features);
  }

  /** Restores the metadata and the status from `old`, and updates the generation. */
  prepareForUpdate(object: AnyObject, old: AnyObject, wallMs: WallMs): void {
    keepMetadata(object, old);
    if (hasStatus(this.info)) takeField(object, old, 'status');
    this.#disabledFields.drop(object, old);
    this.#behaviour.prepareForUpdate?.(object, old, wallMs, this.#features);
    this.#countGeneration(object, old);
  }

  /** Restores all fields except for the status, and the metadata that such a write cannot change. */
  prepareForStatusUpdate(object: AnyObject, old: AnyObject, write: StatusWrite): void {
    keepMetadata(object, old);
    for (const name of Object.keys({ ...old, ...object })) {
      if (name !== 'status' && name !== 'metadata') takeField(object, old, name);
    }
    for (const name of this.keptByStatus) takeField(object.metadata, old.metadata, name);
    this.#disabledFields.drop(object, old);
    this.#behaviour.prepareForStatusUpdate?.(object, old, write, this.#features);
  }

  /**
   * Returns the long part of the validation, if the kind has one. A caller that can pause passes its result as `sliced`
   * to `validateCreate` or `validateUpdate`. Otherwise these do it at once.
   */
  validateInSlices(object: AnyObject, old?: AnyObject): Sliced<FieldError[]> | undefined {
    return this.#behaviour.validateInSlices?.(object, old);
  }

  validateCreate(object: AnyObject, sliced = this.#atOnce(object)): FieldError[] {
    const errors = this.#validate(object).concat(
      sliced,
      this.#behaviour.validateCreate?.(object, this.#features) ?? [],
    );
    if (errors.length > 0 && this.#behaviour.checksMetadataLast === true) return errors;
    const all = this.#validateMetadata(object, 'create').concat(errors);
    return all.length > 0 ? all : validateNamesInPath(object.metadata);
  }

  /** Returns the errors that the change causes. Faults that `old` already has do not count. */
  validateUpdate(
    object: AnyObject,
    old: AnyObject,
    warnings?: Set<string>,
    sliced = this.#atOnce(object, old),
  ): FieldError[] {
    return this.#changed(object, old, 'update', (next) => [
      ...this.#validate(next),
      ...(next === object ? sliced : this.#atOnce(next, old)),
      ...(this.#behaviour.validateUpdate?.(next, old, this.#features, warnings) ?? []),
    ]);
  }

  /** Validates a change through a subresource that has its own rules for what can change. */
  validateReplacement(object: AnyObject, old: AnyObject): FieldError[] {
    return this.#changed(object, old, 'update', (next) => this.#validate(next));
  }

  /** Validates the metadata in a write to namespaces/finalize. It has the rules of a write to the status. */
  validateFinalization(object: AnyObject, old: AnyObject): FieldError[] {
    return this.#changed(object, old, 'status', () => []);
  }

  validateStatusUpdate(object: AnyObject, old: AnyObject, write: StatusWrite): FieldError[] {
    return this.#changed(
      object,
      old,
      'status',
      (next) => this.#behaviour.validateStatusUpdate?.(next, old, write, this.#features) ?? [],
    );
  }

  /** Adds the errors of another version to those of the storage version; see rest-strategy.ts. */
  validateServed(stored: AnyObject, old: AnyObject | null, found: readonly FieldError[]): FieldError[] {
    const check = (next: AnyObject): FieldError[] => this.#behaviour.validateServed?.(next, old, this.#features) ?? [];
    const own = old === null ? check(stored) : ratchetedErrors(check(stored), stored, old, () => check(old));
    const aliases = new Map(Object.entries(this.#behaviour.errorAliases ?? {}));
    // The rules of this version for names replace those of the storage version.
    const isReplaced = ({ field }: FieldError): boolean =>
      /^metadata\.(name|generateName)$/.test(field) && own.some((error) => error.field === field);
    const kept = found.filter((error) => !isReplaced(error));
    const known = new Set(kept.map(formatFieldError));
    return [...kept, ...own.filter((error) => !known.has(formatFieldError(error)))].map((error) => ({
      ...error,
      field: aliases.get(error.field) ?? error.field,
    }));
  }

  #atOnce(object: AnyObject, old?: AnyObject): FieldError[] {
    const work = this.validateInSlices(object, old);
    return work === undefined ? [] : atOnce(work);
  }

  #validate(object: AnyObject): FieldError[] {
    const errors = [...(this.#behaviour.validate?.(object, this.#features) ?? [])];
    const path = podSpecPaths[`${this.info.group}/${this.info.resource}`];
    if (path === undefined) return errors;
    const spec = path.split('.').reduce<unknown>((struct, name) => (struct as JsonObject | undefined)?.[name], object);
    return spec === undefined ? errors : withGatedRules(errors, spec as PodSpec, path, this.#features);
  }

  #changed(object: AnyObject, old: AnyObject, write: Write, check: (next: AnyObject) => FieldError[]): FieldError[] {
    const checkMetadata = (next: AnyObject): FieldError[] =>
      validateMetadataUpdate(next, old).concat(this.#validateMetadata(next, write));
    const errors = ratchetedErrors(checkMetadata(object), object, old, () => checkMetadata(old));
    const ownErrors = check(object);
    return errors.concat(
      this.#behaviour.comparesValues === true ? ownErrors : ratchetedErrors(ownErrors, object, old, () => check(old)),
    );
  }

  #validateMetadata(object: AnyObject, write: Write): FieldError[] {
    const { kind, isNamespaced } = this.info;
    const isFree = write === 'status' ? kind !== 'VolumeAttachment' : write === 'update' && withFreePrefix.has(kind);
    const ofKind = validateMetadata(object, isNamespaced, isFree ? () => [] : this.checkName);
    const isPathLater = write === 'create' && this.#behaviour.checksMetadataLast !== true;
    const ofPath = isPathLater ? [] : validateNamesInPath(object.metadata);
    const errors = ofPath.filter((error) => !ofKind.some((other) => equalJson(error, other))).concat(ofKind);
    const { finalizers } = object.metadata;
    const allowsAny = this.#behaviour.allowsAnyFinalizer === true || (write === 'status' && kind === 'CronJob');
    if (finalizers === undefined || allowsAny) return errors;
    return errors.concat(validateOwnFinalizers(finalizers, 'metadata.finalizers'));
  }

  /**
   * Updates the generation. All fields count as desired state, except for the metadata, and except for the status if it
   * is a subresource.
   */
  #countGeneration(object: AnyObject, old: AnyObject): void {
    const { hasGeneration, countedMetadata = [] } = this.#behaviour;
    if (hasGeneration !== true && hasGeneration !== 'fromUpdates') return;
    const isStatusApart = hasStatus(this.info);
    // In a custom resource, an empty or null field differs from an absent one.
    const equal = this.#behaviour.hasFreeForm === true ? equalJson : equalSemantic;
    const isSame =
      countedMetadata.every((name) => equalSemantic(object.metadata[name], old.metadata[name])) &&
      Object.keys({ ...old, ...object }).every(
        (name) =>
          name === 'metadata' ||
          (name === 'status' && isStatusApart) ||
          equal(object[name as keyof AnyObject], old[name as keyof AnyObject]),
      );
    const generation = (old.metadata.generation ?? 0) + (isSame ? 0 : 1);
    if (generation > 0) (object.metadata as Mutable<ObjectMeta>).generation = generation;
  }
}

function takeField(object: object, old: object, name: string): void {
  const value = (old as Record<string, unknown>)[name];
  if (value === undefined) delete (object as Record<string, unknown>)[name];
  else (object as Record<string, unknown>)[name] = value;
}
