/**
 * Drops the fields of features that are off. An object that already has such a field keeps it, and can change it.
 * features/gated-fields.ts lists the fields.
 */

import type { GroupResource } from '../api/group-version.ts';
import { isJsonObject, type Json, type JsonObject } from '../api/json/json.ts';
import type { AnyObject } from '../api/object-meta.ts';
import { treeOf } from '../api/object-tree.ts';
import type { Features } from './features/features.ts';
import { type GatedFields, gatedParts } from './features/gated-fields.ts';

/** The path of one field. `*` stands for all items of a list and all values of a map. */
interface Path {
  readonly names: readonly string[];
  /** A value with which the field counts as absent. */
  readonly neutral: string | undefined;
}

interface DisabledFeature {
  readonly fields: GatedFields;
  readonly root: Path;
  readonly paths: readonly Path[];
  /** The feature stays if the former object has one of these. */
  readonly keptBy: readonly Path[];
}

/** The disabled features of one resource. */
export class DisabledFields {
  readonly #read: () => readonly DisabledFeature[];
  /** Read at the first write, because most resources of a cluster get none. */
  #features: readonly DisabledFeature[] | undefined;

  constructor({ group, resource }: GroupResource, features: Features) {
    this.#read = () =>
      gatedParts(`${group}/${resource}`).flatMap(({ root, fields }) =>
        fields.filter(({ gate }) => !features.isEnabled(gate)).map((each) => disabledFeature(root, each)),
      );
  }

  /** Drops the fields that `old` does not have either. `old` is null for a new object. Changes `object`. */
  drop(object: AnyObject, old: AnyObject | null): void {
    this.#features ??= this.#read();
    for (const { fields, root, paths, keptBy } of this.#features) {
      const used = paths.filter((path) => holdersOf(object, path).length > 0);
      if (used.length === 0 || (old !== null && keptBy.some((path) => holdersOf(old, path).length > 0))) continue;
      if (fields.drop === undefined) for (const path of used) deleteFields(object, path, fields.dropsEmpty === true);
      else for (const holder of holdersOf(object, root)) fields.drop(holder[lastName(root)] as JsonObject);
    }
  }
}

function disabledFeature(root: string, fields: GatedFields): DisabledFeature {
  const below = (text: string): readonly Path[] => parsePaths(root === '' ? text : `${root}.${text}`);
  const paths = fields.paths.flatMap(below);
  const keptBy = [...paths, ...(fields.keptBy ?? []).flatMap(below)];
  return { fields, root: { names: root.split('.'), neutral: undefined }, paths, keptBy };
}

/** Returns a path for each combination of the alternatives in the text. */
function parsePaths(text: string): readonly Path[] {
  const [steps = '', neutral] = text.split('!=');
  let paths: readonly (readonly string[])[] = [[]];
  for (const step of steps.split('.')) paths = paths.flatMap((path) => step.split('|').map((name) => [...path, name]));
  return paths.map((names) => ({ names, neutral }));
}

function deleteFields(object: AnyObject, path: Path, dropsEmpty: boolean): void {
  for (const holder of holdersOf(object, path)) delete holder[lastName(path)];
  if (!dropsEmpty) return;
  const parent = { names: path.names.slice(0, -1), neutral: undefined };
  for (const holder of holdersOf(object, parent)) {
    if (Object.keys(holder[lastName(parent)] as JsonObject).length === 0) delete holder[lastName(parent)];
  }
}

function lastName({ names }: Path): string {
  return names.at(-1) as string;
}

/** Returns the structs that have the field at the end of the path. */
function holdersOf(object: AnyObject, path: Path): readonly JsonObject[] {
  const holders: JsonObject[] = [];
  collectHolders(treeOf(object), path, 0, holders);
  return holders;
}

function collectHolders(value: Json | undefined, path: Path, depth: number, holders: JsonObject[]): void {
  if (typeof value !== 'object' || value === null) return;
  const name = path.names[depth] as string;
  if (name === '*') for (const item of Object.values(value)) collectHolders(item, path, depth + 1, holders);
  else if (!isJsonObject(value)) return;
  else if (depth < path.names.length - 1) collectHolders(value[name], path, depth + 1, holders);
  else if ((value[name] ?? null) !== null && value[name] !== path.neutral) holders.push(value);
}
