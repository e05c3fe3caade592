/**
 * Converts a parsed YAML document to a JSON tree, as sigs.k8s.io/yaml does: the last of several equal keys counts, and
 * merged maps (`<<`) replace earlier keys. Models decode.go of go-yaml v2.
 */
import {
  type Document,
  isAlias,
  isMap,
  isScalar,
  type LineCounter,
  type Node,
  Scalar,
  visit,
  type YAMLMap,
} from 'yaml';
import { type Json, type JsonObject, setField } from '../json/json.ts';
import { nameOfKey, ScalarError, valueOfPlain, valueOfTagged } from './scalars.ts';

/** How many duplicate keys are reported. */
const repeatedMax = 100;
/** How many values aliases can add: as many as fit into a body without aliases. Ten characters count as a value. */
const aliasedSizeMax = 1_000_000;
/** Small documents can have any number of aliases. */
const freeAliases = 100;
const freeItems = 1_000;

/**
 * A document that is well-formed, but has no equivalent in JSON. The message never quotes the document, which may
 * contain secrets.
 */
export class YamlTreeError extends Error {
  /** Begins with 1. It is 0 if the error concerns the whole document. */
  readonly line: number;

  constructor(message: string, line: number) {
    super(message);
    this.name = 'YamlTreeError';
    this.line = line;
  }
}

/**
 * The content of a YAML document. `repeated` has a message for each duplicate key, for which the last value is used.
 */
export interface YamlTree {
  readonly tree: Json;
  readonly repeated: readonly string[];
  /** Those of `repeated` for keys that are written twice in one map. */
  readonly rewritten: readonly string[];
  /** Describes the first value that has no effect. To override a merged key is no such case. */
  readonly ineffective?: string | undefined;
}

/**
 * Returns the tree of a document that was parsed with the schema `failsafe`. Throws YamlTreeError if JSON has no such
 * value, or if the tree is deeper than `depthMax`.
 */
export function treeOf(document: Document.Parsed, lines: LineCounter, depthMax: number): YamlTree {
  const converter = new Converter(anchoredNodes(document), lines, depthMax);
  const tree = converter.value(document.contents);
  const { repeated, rewritten, ineffective } = converter;
  return { tree, repeated, rewritten: [...rewritten], ineffective };
}

/** Returns the node for which each alias stands: the last one before it that has the anchor. */
function anchoredNodes(document: Document.Parsed): ReadonlyMap<Node, Node> {
  const anchors = new Map<string, Node>();
  const found = new Map<Node, Node>();
  visit(document, {
    Value: (_key, node) => {
      if (node.anchor !== undefined) anchors.set(node.anchor, node);
    },
    Alias: (_key, alias) => {
      const node = anchors.get(alias.source);
      if (node !== undefined) found.set(alias, node);
    },
  });
  return found;
}

class Converter {
  readonly repeated: string[] = [];
  readonly rewritten = new Set<string>();
  ineffective: string | undefined;
  readonly #anchored: ReadonlyMap<Node, Node>;
  readonly #lines: LineCounter;
  readonly #depthMax: number;
  #depth = 0;
  /** The aliases that are being expanded, to detect one that contains itself. */
  readonly #open = new Set<Node>();
  #items = 0;
  #aliasedItems = 0;
  #aliasedSize = 0;

  constructor(anchored: ReadonlyMap<Node, Node>, lines: LineCounter, depthMax: number) {
    this.#anchored = anchored;
    this.#lines = lines;
    this.#depthMax = depthMax;
  }

  value(node: Node | null): Json {
    if (node === null) return null;
    this.#count(node);
    if (isAlias(node)) return this.#aliased(node, (target) => this.value(target));
    if (isScalar(node)) return this.#finite(this.#scalar(node), node);
    if (this.#depth === this.#depthMax) throw this.#error('exceeded max depth', node);
    this.#depth += 1;
    const result = isMap(node) ? this.#map(node) : this.#list(node as { items: readonly Node[] });
    this.#depth -= 1;
    return result;
  }

  #list({ items }: { readonly items: readonly Node[] }): Json[] {
    return items.map((item) => this.value(item));
  }

  #map(node: YAMLMap): JsonObject {
    const result: JsonObject = {};
    this.#addFields(node, result, new Set());
    return result;
  }

  /** Adds the fields of a map to `result`. `keys` are the texts and types of those that it already has. */
  #addFields(map: YAMLMap, result: JsonObject, keys: Set<string>): void {
    const written = new Map<string, Json>();
    let merge: Node | undefined;
    for (const { key, value } of map.items as readonly { readonly key: Node; readonly value: Node | null }[]) {
      if (isMergeKey(key)) {
        this.#merge(value, key, result, keys);
        merge = key;
        continue;
      }
      const { name, type } = this.#key(key);
      const content = this.value(value);
      const identity = `${type} ${name}`;
      if (keys.has(identity)) {
        const shown = type === 'string' ? JSON.stringify(name) : name;
        const message = `line ${this.#lineOf(value ?? key)}: key ${shown} already set in map`;
        if (this.repeated.length < repeatedMax) this.repeated.push(message);
        if (written.has(name)) this.ineffective ??= message;
        if (written.has(name) && this.rewritten.size < repeatedMax) this.rewritten.add(message);
      }
      written.set(name, content);
      keys.add(identity);
      setField(result, name, content);
    }
    if (merge === undefined) return;
    const [lost] = [...written].find(([name, content]) => result[name] !== content) ?? [];
    if (lost !== undefined)
      this.ineffective ??= `line ${this.#lineOf(merge)}: the merge replaces the key "${lost}" before it; put << first`;
  }

  #merge(value: Node | null, key: Node, result: JsonObject, keys: Set<string>): void {
    const target = value !== null && isAlias(value) ? this.#anchored.get(value) : value;
    if (isMap(target)) {
      this.#count(target);
      if (isAlias(value)) this.#aliased(value, () => this.#addFields(target, result, keys));
      else this.#addFields(target, result, keys);
      return;
    }
    const sources = value === null || isAlias(value) || isScalar(value) ? [] : (value as { items: Node[] }).items;
    const isList = sources.every((item) => isMap(isAlias(item) ? this.#anchored.get(item) : item));
    if (value === null || isAlias(value) || isScalar(value) || !isList)
      throw this.#error('map merge requires map or sequence of maps as the value', value ?? key);
    // The first map takes precedence.
    for (const source of sources.toReversed()) this.#merge(source, key, result, keys);
  }

  #key(node: Node): { readonly name: string; readonly type: string } {
    if (isAlias(node)) return this.#aliased(node, (target) => this.#key(target));
    if (!isScalar(node)) throw this.#error('invalid map key: it must be a string or a number', node);
    const value = this.#scalar(node);
    return { name: this.#checked(node, () => nameOfKey(value, textOf(node))), type: typeof value };
  }

  #scalar(node: Scalar): Json {
    const { tag } = node;
    if (tag !== undefined) return this.#checked(node, () => valueOfTagged(tag, textOf(node)));
    return node.type === Scalar.PLAIN ? valueOfPlain(textOf(node)) : textOf(node);
  }

  #finite(value: Json, node: Node): Json {
    if (typeof value !== 'number' || Number.isFinite(value)) return value;
    const shown = Number.isNaN(value) ? 'NaN' : value > 0 ? '+Inf' : '-Inf';
    throw this.#error(`json: unsupported value: ${shown}`, node);
  }

  #checked<Result>(node: Node, read: () => Result): Result {
    try {
      return read();
    } catch (error: unknown) {
      throw error instanceof ScalarError ? this.#error(error.message, node) : error;
    }
  }

  #aliased<Result>(alias: Node, use: (target: Node) => Result): Result {
    const target = this.#anchored.get(alias);
    if (target === undefined) throw this.#error('unknown anchor referenced', alias);
    if (this.#open.has(alias)) throw this.#error('an anchor contains itself', alias);
    this.#open.add(alias);
    const result = use(target);
    this.#open.delete(alias);
    return result;
  }

  /** Limits how much aliases expand to. Long texts count as several values. */
  #count(node: Node): void {
    this.#items += 1;
    if (this.#open.size === 0) return;
    this.#aliasedItems += 1;
    this.#aliasedSize += 1 + (isScalar(node) ? textOf(node).length / 10 : 0);
    const isSmall = this.#aliasedItems <= freeAliases || this.#items <= freeItems;
    const hasMany = !isSmall && this.#aliasedItems > aliasedShare(this.#items) * this.#items;
    if (hasMany || this.#aliasedSize > aliasedSizeMax)
      throw new YamlTreeError('document contains excessive aliasing', 0);
  }

  #error(message: string, node: Node): YamlTreeError {
    return new YamlTreeError(message, this.#lineOf(node));
  }

  #lineOf({ range }: Node): number {
    return this.#lines.linePos(range?.[0] ?? 0).line;
  }
}

/**
 * Returns the part of all values that can come from aliases: less in larger documents. The limits are those of go-yaml.
 */
function aliasedShare(items: number): number {
  const large = Math.min(1, Math.max(0, (items - 400_000) / 3_600_000));
  return 0.99 - 0.89 * large;
}

function isMergeKey(key: Node): boolean {
  if (!isScalar(key) || key.value !== '<<') return false;
  return key.tag === undefined ? key.type === Scalar.PLAIN : key.tag === 'tag:yaml.org,2002:merge';
}

function textOf({ value }: Scalar): string {
  return value as string;
}
