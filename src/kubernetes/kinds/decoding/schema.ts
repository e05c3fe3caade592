/**
 * The fields of every served kind: types, list types and patch strategies.
 *
 * The table has one line for each struct: `package.Struct|field;field…`. A field consists of its JSON name, its type
 * and marks:
 *   s string, b bool, i int32, l int64, f number, y base64 bytes, q quantity, t time, u time with microseconds,
 *   d duration, x number or string, j any JSON, []T list, {}T map, @Struct or @package.Struct, T|@Struct either;
 *   #number in protobuf, p pointer in Go, o omitempty, ? optional, ! required, L list type, K list map keys,
 *   M map type, S patch strategies, k merge key, =JSON declared default.
 * For example, `protocol s o ? ="TCP"` is an optional string with omitempty and the default TCP.
 * The table contains the protobuf number of a field only if it does not follow that of the previous field. `#2/1` is
 * field 1 in message 2, and `#-` means that there is no number. A line is parsed when it is first needed, so a thread
 * only parses the kinds that it uses. Threads that need no schemas only import registry.ts.
 */

import { must } from '../../../base/assert.ts';
import type { GroupVersionKind } from '../../api/group-version.ts';
import type { Json } from '../../api/json/json.ts';
import type { PatchField, PatchShape, PatchStrategy } from '../../api/patch/strategic-merge-patch.ts';
import { fieldTable } from '../tables/fields.ts';

export type ScalarType =
  | 'string'
  | 'bool'
  | 'int32'
  | 'int64'
  | 'number'
  | 'bytes'
  | 'quantity'
  | 'time'
  | 'microTime'
  | 'duration'
  | 'intOrString'
  | 'json';

export type FieldType =
  | { readonly type: ScalarType }
  | { readonly type: 'list'; readonly item: FieldType }
  | { readonly type: 'map'; readonly value: FieldType }
  | { readonly type: 'struct'; readonly name: string }
  /** An object is the struct. Any other value must be a boolean or a list. */
  | { readonly type: 'either'; readonly struct: string; readonly other: FieldType };

export interface FieldSchema {
  readonly name: string;
  readonly type: FieldType;
  /**
   * True if the field is a pointer in Go. Then absent and zero are different values, and an absent struct stays absent.
   */
  readonly isPointer: boolean;
  readonly omitsEmpty: boolean;
  /** Whether the Go type is marked as optional or required. Undefined if it has no mark. */
  readonly isOptional: boolean | undefined;
  readonly listType: 'atomic' | 'set' | 'map' | undefined;
  readonly listMapKeys: readonly string[];
  readonly mapType: 'atomic' | 'granular' | undefined;
  readonly strategies: readonly PatchStrategy[];
  readonly mergeKey: string | undefined;
  readonly default: Json | undefined;
  /**
   * The protobuf number of the field, after the numbers of the messages that contain it. Structs that are embedded in
   * Go are such messages, but JSON does not have them. Undefined if protobuf does not have the field.
   */
  readonly protobufPath: readonly number[] | undefined;
}

export interface StructSchema {
  /** The Go package and name, such as `core.v1.PodSpec`. */
  readonly name: string;
  /** In the order in which Kubernetes writes them. */
  readonly fields: readonly FieldSchema[];
  readonly byName: ReadonlyMap<string, FieldSchema>;
}

const scalars: Readonly<Record<string, ScalarType>> = {
  s: 'string',
  b: 'bool',
  i: 'int32',
  l: 'int64',
  f: 'number',
  y: 'bytes',
  q: 'quantity',
  t: 'time',
  u: 'microTime',
  d: 'duration',
  x: 'intOrString',
  j: 'json',
};

/** A table of structs. Each line is parsed when it is first needed. */
export class Schemas {
  readonly #lines = new Map<string, string>();
  readonly #structs = new Map<string, StructSchema>();

  constructor(table: string) {
    for (const line of table.split('\n')) {
      const bar = line.indexOf('|');
      this.#lines.set(line.slice(0, bar), line.slice(bar + 1));
    }
  }

  /** Returns a struct by name, or undefined if the table does not have it. */
  struct(name: string): StructSchema | undefined {
    const known = this.#structs.get(name);
    if (known !== undefined) return known;
    const line = this.#lines.get(name);
    if (line === undefined) return undefined;
    const home = name.slice(0, name.lastIndexOf('.'));
    const fields = line === '' ? [] : parseFields(line, home);
    const schema = { name, fields, byName: new Map(fields.map((field) => [field.name, field])) };
    this.#structs.set(name, schema);
    return schema;
  }

  /** Returns the struct of a kind, or undefined if the kind has no schema here. */
  kind(kind: GroupVersionKind): StructSchema | undefined {
    return this.struct(`${packageOf(kind.group)}.${kind.version}.${kind.kind}`);
  }

  /** Returns the names of all structs in the table. */
  names(): IterableIterator<string> {
    return this.#lines.keys();
  }

  /** Returns the properties of a struct that strategic merge patches need. */
  patchShape(struct: StructSchema): PatchShape {
    return { field: (name) => this.#patchField(struct.byName.get(name)) };
  }

  #patchField(field: FieldSchema | undefined): PatchField | undefined {
    if (field === undefined) return undefined;
    const name = structNameOf(field.type);
    return {
      strategies: field.strategies,
      ...(field.mergeKey === undefined ? {} : { mergeKey: field.mergeKey }),
      ...(name === undefined ? {} : { shape: this.patchShape(must(this.struct(name), `struct ${name}`)) }),
    };
  }
}

/** The schemas of the built-in kinds. */
export const builtInSchemas = new Schemas(fieldTable);

/** Returns the struct inside lists and maps. Patches use its shape. */
function structNameOf(type: FieldType): string | undefined {
  switch (type.type) {
    case 'struct':
      return type.name;
    case 'list':
      return structNameOf(type.item);
    case 'map':
      // In a map of structs, a patch identifies the values by their keys. So the map itself has no fields for the
      // patch.
      return undefined;
    default:
      return undefined;
  }
}

/** Returns the first part of the struct names of an API group. */
export function packageOf(group: string): string {
  if (group === '') return 'core';
  if (group === 'internal.apiserver.k8s.io') return 'apiserverinternal';
  return group.split('.')[0] as string;
}

function parseFields(line: string, home: string): readonly FieldSchema[] {
  let next: readonly number[] = [1];
  return line.split(';').map((text) => {
    const field = parseField(text, home, next);
    const { protobufPath: path } = field;
    if (path !== undefined) next = [...path.slice(0, -1), must(path.at(-1), text) + 1];
    return field;
  });
}

function parseField(text: string, home: string, nextPath: readonly number[]): FieldSchema {
  const [name, type, ...marks] = splitMarks(text);
  const valueOf = (letter: string): string | undefined => marks.find((mark) => mark[0] === letter)?.slice(1);
  const listType = valueOf('L');
  const declaredDefault = valueOf('=');
  const path = valueOf('#');
  return {
    name: must(name, text),
    type: parseType(must(type, text), home),
    isPointer: marks.includes('p'),
    omitsEmpty: marks.includes('o'),
    isOptional: marks.includes('?') ? true : marks.includes('!') ? false : undefined,
    listType: listType as FieldSchema['listType'],
    listMapKeys: valueOf('K')?.split(',') ?? [],
    mapType: valueOf('M') as FieldSchema['mapType'],
    strategies: (valueOf('S')?.split(',') ?? []) as PatchStrategy[],
    mergeKey: valueOf('k'),
    default: declaredDefault === undefined ? undefined : JSON.parse(declaredDefault),
    protobufPath: path === undefined ? nextPath : path === '-' ? undefined : path.split('/').map(Number),
  };
}

/** Splits the marks of a field. The default comes last, because it can contain spaces. */
function splitMarks(text: string): readonly string[] {
  const start = text.indexOf(' =');
  if (start === -1) return text.split(' ');
  return [...text.slice(0, start).split(' '), text.slice(start + 1)];
}

function parseType(text: string, home: string): FieldType {
  if (text.startsWith('{}')) return { type: 'map', value: parseType(text.slice(2), home) };
  const bar = text.indexOf('|@');
  if (bar !== -1) {
    return {
      type: 'either',
      struct: structName(text.slice(bar + 2), home),
      other: parseType(text.slice(0, bar), home),
    };
  }
  if (text.startsWith('[]')) return { type: 'list', item: parseType(text.slice(2), home) };
  if (text.startsWith('@')) return { type: 'struct', name: structName(text.slice(1), home) };
  return { type: must(scalars[text], `type ${text}`) };
}

function structName(name: string, home: string): string {
  return name.includes('.') ? name : `${home}.${name}`;
}
