/**
 * One version of a custom kind, made from its CustomResourceDefinition. Names and verbs are always present. The schema,
 * the columns and the paths of fields are read from the definition when they are first needed. Instances are immutable:
 * a changed definition gets new ones.
 * Models apiextensions-apiserver pkg/apiserver/customresource_handler.go getOrCreateServingInfoFor.
 */

import { must } from '../../../base/assert.ts';
import { compareVersions } from '../../api/group-version.ts';
import { fieldOf, type Json, type JsonObject } from '../../api/json/json.ts';
import { findFirst, type JsonPath, parseJsonPath } from '../../api/json/json-path.ts';
import type { AnyObject, KubeObject } from '../../api/object-meta.ts';
import { treeOf } from '../../api/object-tree.ts';
import type { Verb } from '../../api/request.ts';
import type {
  CustomResourceDefinition,
  DefinitionNames,
  DefinitionVersion,
  ScalePaths,
} from '../customresourcedefinition/types.ts';
import { hasCondition } from '../customresourcedefinition/types.ts';
import type { ResourceInfo, SubresourceInfo } from '../registry.ts';
import { RuleChecker } from '../structural/rules.ts';
import { type StructuralSchema, structuralSchema } from '../structural/schema.ts';
import { CustomColumns } from './columns.ts';

/** Reads the CustomResourceDefinition again. It is not kept in memory, because it is large. */
export type ReadDefinition = () => CustomResourceDefinition;

const allVerbs: readonly Verb[] = ['create', 'delete', 'deletecollection', 'get', 'list', 'patch', 'update', 'watch'];
/** The verbs of a kind whose CustomResourceDefinition is being deleted. */
const lastVerbs: readonly Verb[] = ['delete', 'deletecollection', 'get', 'list', 'watch'];
const partVerbs: readonly Verb[] = ['get', 'patch', 'update'];

export interface SelectableField {
  /** The name in field selectors, such as `spec.color`. */
  readonly label: string;
  readonly path: JsonPath;
}

export class CustomVersion {
  readonly info: ResourceInfo;
  /** The name of the CustomResourceDefinition. */
  readonly definition: string;
  /** Identifies the state of the CustomResourceDefinition's spec from which this was made. */
  readonly epoch: string;
  readonly isTerminating: boolean;
  /** The text of the Warning header for a deprecated version. Null for other versions. */
  readonly warning: string | null;
  readonly scale: ScalePaths | undefined;
  readonly hasStatus: boolean;
  readonly selectable: readonly SelectableField[];
  readonly #name: string;
  readonly #read: ReadDefinition;
  #schema: StructuralSchema | undefined;
  #columns: CustomColumns | undefined;
  #rules: RuleChecker | undefined;

  constructor(definition: CustomResourceDefinition, version: DefinitionVersion, read: ReadDefinition) {
    const { metadata, spec } = definition;
    this.info = infoOf(definition, version);
    this.definition = metadata.name ?? '';
    this.isTerminating = hasCondition(definition, 'Terminating');
    // The start of the deletion increases the generation, but does not change the spec.
    const deletions = metadata.deletionTimestamp === undefined ? 0 : 1;
    this.epoch = `${metadata.uid ?? ''}/${(metadata.generation ?? 0) - deletions}`;
    this.warning =
      version.deprecated === true ? (version.deprecationWarning ?? standardWarning(this.info, spec.versions)) : null;
    this.scale = version.subresources?.scale;
    this.hasStatus = version.subresources?.status !== undefined;
    this.selectable = (version.selectableFields ?? []).map(({ jsonPath }) => ({
      label: jsonPath.replace(/^\./, ''),
      path: parseJsonPath(jsonPath) ?? [],
    }));
    this.#name = version.name;
    this.#read = read;
    must(spec.versions.includes(version) ? version : undefined, 'a version of its own definition');
  }

  get schema(): StructuralSchema {
    this.#schema ??= structuralSchema(this.schemaTree());
    return this.#schema;
  }

  /** Evaluates the rules of the schema and keeps the compiled programs. */
  get rules(): RuleChecker {
    this.#rules ??= new RuleChecker();
    return this.#rules;
  }

  get columns(): CustomColumns {
    this.#columns ??= new CustomColumns(this.#version().additionalPrinterColumns);
    return this.#columns;
  }

  /** Returns the original schema for documents, as a new tree. */
  schemaTree(): JsonObject {
    return this.#version().schema?.openAPIV3Schema ?? { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
  }

  /** Returns the values of the selectable fields of an object. */
  fieldsOf(object: AnyObject): Readonly<Record<string, string>> {
    const pairs = this.selectable.map(({ label, path }) => [label, textOf(findFirst(path, treeOf(object)))]);
    return Object.fromEntries(pairs) as Record<string, string>;
  }

  #version(): DefinitionVersion {
    return must(
      this.#read().spec.versions.find(({ name }) => name === this.#name),
      `version ${this.#name} of ${this.definition}`,
    );
  }
}

function textOf(value: Json | undefined): string {
  return value === undefined || value === null ? '' : String(value);
}

/** Names the most preferred version that can replace the deprecated one. */
function standardWarning({ group, version, kind }: ResourceInfo, versions: readonly DefinitionVersion[]): string {
  const usable = versions.filter(({ served, deprecated }) => served && deprecated !== true).map(({ name }) => name);
  const [best] = [version, ...usable].sort(compareVersions);
  return `${group}/${version} ${kind} is deprecated${best === version ? '' : `; use ${group}/${best} ${kind}`}`;
}

function infoOf(definition: CustomResourceDefinition, version: DefinitionVersion): ResourceInfo {
  const { spec, status } = definition;
  // The accepted names are used, because another definition may have the others. Names that were accepted before remain
  // valid.
  const accepted = status?.acceptedNames;
  const names: DefinitionNames = accepted === undefined || accepted.kind === '' ? spec.names : accepted;
  const target = { group: spec.group, version: version.name };
  return {
    ...target,
    resource: spec.names.plural,
    kind: names.kind,
    isNamespaced: spec.scope === 'Namespaced',
    singular: names.singular ?? '',
    shortNames: names.shortNames ?? [],
    categories: names.categories ?? [],
    verbs: hasCondition(definition, 'Terminating') ? lastVerbs : allVerbs,
    subresources: subresourcesOf(version, { ...target, kind: names.kind }),
    storageVersion: spec.versions.find(({ storage }) => storage)?.name ?? version.name,
  };
}

function subresourcesOf(
  { subresources }: DefinitionVersion,
  kind: SubresourceInfo['kind'],
): readonly SubresourceInfo[] {
  const found: SubresourceInfo[] = [];
  if (subresources?.status !== undefined) found.push({ name: 'status', kind, verbs: partVerbs });
  if (subresources?.scale !== undefined) {
    const scaleKind = { group: 'autoscaling', version: 'v1', kind: 'Scale' };
    found.push({ name: 'scale', kind: scaleKind, verbs: partVerbs });
  }
  return found;
}

/** Returns the value at a path of plain fields, or undefined. */
export function valueAt(object: KubeObject, path: string): Json | undefined {
  return findFirst(parseJsonPath(path) ?? [], treeOf(object));
}

/** Sets the value at a path of plain fields and creates missing objects on the path. The caller must own `object`. */
export function setValueAt(object: JsonObject, names: readonly string[], value: Json): void {
  let holder = object;
  for (const name of names.slice(0, -1)) {
    const inner = fieldOf(holder, name);
    if (typeof inner === 'object' && inner !== null && !Array.isArray(inner)) holder = inner;
    else {
      const fresh: JsonObject = {};
      holder[name] = fresh;
      holder = fresh;
    }
  }
  const last = names.at(-1);
  if (last !== undefined) holder[last] = value;
}
