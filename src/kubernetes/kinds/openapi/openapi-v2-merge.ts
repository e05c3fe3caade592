/**
 * Merges OpenAPI v2 documents of several servers. If two have the same path, the first is kept. Definitions with the
 * same name and content are merged. If their contents differ, the later one is renamed, and so are all references to
 * it.
 * Models k8s.io/kube-openapi pkg/aggregator.
 */
import {
  entriesOf,
  equalJson,
  fieldOf,
  isJsonObject,
  itemsOf,
  type Json,
  type JsonObject,
} from '../../api/json/json.ts';

const definitionStart = '#/definitions/';
const parameterStart = '#/parameters/';
/**
 * The extension with the kinds of a definition. It is ignored in comparisons, because it can differ between servers.
 */
const kindsKey = 'x-kubernetes-group-version-kind';

/** Returns `first` with the additional paths of `second`, and with the definitions that these paths use. */
export function mergedOpenapiV2(first: JsonObject, second: JsonObject): JsonObject {
  const known = new Map(entriesOf(first['paths']));
  const paths = entriesOf(second['paths']).filter(([path]) => !known.has(path));
  if (paths.length === 0) return first;
  const whole = paths.map(([path, item]): [string, Json] => [path, withParameters(item, second['parameters'])]);
  const used = usedDefinitions(whole, definitionsOf(second));
  const definitions = definitionsOf(first);
  const names = newNames(definitions, used);
  for (const [name, schema] of used) {
    const newName = names.get(name) ?? name;
    const renamed = withNames(schema, names);
    const former = definitions.get(newName);
    definitions.set(newName, former === undefined ? renamed : withKinds(former, renamed));
  }
  const added = whole.map(([path, item]): [string, Json] => [path, withNames(item, names)]);
  return {
    ...first,
    paths: Object.fromEntries([...known, ...added]),
    definitions: Object.fromEntries(definitions),
  };
}

function definitionsOf({ definitions }: JsonObject): Map<string, Json> {
  return new Map(entriesOf(definitions));
}

/** Returns the definitions that the paths refer to, directly or through other definitions. */
function usedDefinitions(paths: readonly [string, Json][], all: ReadonlyMap<string, Json>): ReadonlyMap<string, Json> {
  const used = new Map<string, Json>();
  const waiting: Json[] = paths.map(([, item]) => item);
  for (let value = waiting.pop(); value !== undefined; value = waiting.pop()) {
    for (const name of referencesIn(value)) {
      const schema = all.get(name);
      if (schema === undefined || used.has(name)) continue;
      used.set(name, schema);
      waiting.push(schema);
    }
  }
  return used;
}

function referencesIn(value: Json): readonly string[] {
  const found: string[] = [];
  const waiting = [value];
  for (let each = waiting.pop(); each !== undefined; each = waiting.pop()) {
    const target = isJsonObject(each) ? targetOf(each, definitionStart) : undefined;
    if (target !== undefined) found.push(target);
    if (typeof each === 'object' && each !== null) for (const part of Object.values(each)) waiting.push(part);
  }
  return found;
}

/** Returns new names for definitions whose names are taken: `NAME_v2`, `NAME_v3` … */
function newNames(present: ReadonlyMap<string, Json>, added: ReadonlyMap<string, Json>): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  const taken = new Set<string>();
  for (const [name, schema] of added) {
    let newName = name;
    let number = 1;
    const isFree = (): boolean => {
      const former = present.get(newName);
      if (former !== undefined) return saysTheSame(former, schema);
      return newName === name || !(taken.has(newName) || added.has(newName));
    };
    while (!isFree()) {
      number += 1;
      newName = `${name}_v${number}`;
    }
    if (newName === name) continue;
    names.set(name, newName);
    taken.add(newName);
  }
  return names;
}

function saysTheSame(left: Json, right: Json): boolean {
  return equalJson(withoutKinds(left), withoutKinds(right));
}

function withoutKinds(schema: Json): Json {
  return isJsonObject(schema) ? { ...schema, [kindsKey]: null } : schema;
}

/** Adds the kinds that only the second definition names. */
function withKinds(former: Json, schema: Json): Json {
  if (!isJsonObject(former) || !isJsonObject(schema)) return former;
  const kinds = itemsOf(former[kindsKey]);
  const others = itemsOf(schema[kindsKey]).filter((kind) => !kinds.some((known) => equalJson(known, kind)));
  return others.length === 0 ? former : { ...former, [kindsKey]: [...kinds, ...others] };
}

function withNames(value: Json, names: ReadonlyMap<string, string>): Json {
  if (names.size === 0) return value;
  return replaced(value, (object) => {
    const name = names.get(targetOf(object, definitionStart) ?? '');
    return name === undefined ? undefined : { ...object, $ref: definitionStart + name };
  });
}

/**
 * Replaces references to parameters with the parameters themselves, because their names could collide in the merged
 * document.
 */
function withParameters(value: Json, parameters: Json | undefined): Json {
  if (!isJsonObject(parameters ?? null)) return value;
  return replaced(value, (object) => {
    const target = targetOf(object, parameterStart);
    return target === undefined ? undefined : fieldOf(parameters as JsonObject, target);
  });
}

/**
 * Returns a copy in which `replace` replaces objects. If it returns undefined, the object is kept and its content is
 * processed.
 */
function replaced(value: Json, replace: (object: JsonObject) => Json | undefined): Json {
  if (Array.isArray(value)) return value.map((item) => replaced(item, replace));
  if (!isJsonObject(value)) return value;
  const other = replace(value);
  if (other !== undefined) return other;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, replaced(each, replace)]));
}

function targetOf({ $ref }: JsonObject, start: string): string | undefined {
  return typeof $ref === 'string' && $ref.startsWith(start) ? $ref.slice(start.length) : undefined;
}
