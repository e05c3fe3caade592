/**
 * Prints the payload of a message for traces, like JSON but with a notation for values that JSON lacks, such as bytes
 * and Maps. The result is a tree, so that `payload-abridger.ts` can leave out single fields.
 */
import { utf8Text } from '../../../../base/bytes.ts';

/** A string is the text of a value without parts. */
export type PayloadTree = string | Branch;

interface Branch {
  readonly open: string;
  /** A label is such as `"term":`, or empty in a list. */
  readonly entries: readonly (readonly [label: string, tree: PayloadTree])[];
  readonly close: string;
}

export interface Payload {
  readonly tree: PayloadTree;
  /** Its strings and numbers, with the text in its bytes. */
  readonly scalars: readonly (string | number | bigint)[];
}

/** Stands for a reference to an actor in a payload. */
export class ActorName {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }
}

export function readPayload(value: unknown): Payload {
  const reader = new Reader();
  const tree = reader.treeOf(value);
  return { tree, scalars: reader.scalars };
}

export function wholeText(tree: PayloadTree): string {
  if (typeof tree === 'string') return tree;
  return `${tree.open}${tree.entries.map(([label, part]) => label + wholeText(part)).join(',')}${tree.close}`;
}

/** Returns the text of a stored value, or such as `<2 bytes 00ff>` if it is binary. */
export function valueText(bytes: Uint8Array): string {
  return printableText(bytes) ?? bytesText(bytes, null);
}

function printableText(bytes: Uint8Array): string | null {
  const text = utf8Text(bytes);
  return /\ufffd|(?![\t\n\r])\p{Cc}/u.test(text) ? null : text;
}

function bytesText(bytes: Uint8Array, text: string | null): string {
  const hex = (): string => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
  return `<${bytes.length} ${bytes.length === 1 ? 'byte' : 'bytes'} ${text === null ? hex() : JSON.stringify(text)}>`;
}

/** Objects that occur twice are written twice, but nested ones would multiply without a limit. */
const repeatsMax = 1_000;

class Reader {
  readonly scalars: (string | number | bigint)[] = [];
  readonly #ancestors = new Set<object>();
  readonly #seen = new Set<object>();
  #repeats = 0;

  treeOf(value: unknown): PayloadTree {
    if (typeof value === 'string' || typeof value === 'number' || typeof value === 'bigint') this.scalars.push(value);
    if (typeof value === 'string') return JSON.stringify(value);
    if (typeof value === 'bigint') return `${value}n`;
    if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? '-0' : String(value);
    if (this.#ancestors.has(value)) return '<circular>';
    if (this.#seen.has(value) && ++this.#repeats > repeatsMax) return '<repeated>';
    this.#seen.add(value);
    this.#ancestors.add(value);
    const tree = this.#ofObject(value);
    this.#ancestors.delete(value);
    return tree;
  }

  #ofObject(value: object): PayloadTree {
    if (value instanceof ActorName) return `<actor ${this.treeOf(value.path)}>`;
    if (value instanceof ArrayBuffer) return this.#ofBytes(new Uint8Array(value));
    if (value instanceof Uint8Array || value instanceof DataView) return this.#ofBytes(new Uint8Array(value.buffer));
    if (value instanceof Error) return `<${value.name} ${this.treeOf(value.message)}>`;
    if (Array.isArray(value)) return this.#ofList('[', Object.values(value));
    const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
    if (value instanceof Set || ArrayBuffer.isView(value)) return this.#ofList(`${type}[`, value as Iterable<unknown>);
    if (value instanceof Map) return this.#ofFields('Map{', [...value], (key) => wholeText(this.treeOf(key)));
    if (type === 'Object') return this.#ofFields('{', Object.entries(value), JSON.stringify);
    return `<${type} ${type === 'Date' ? JSON.stringify(value) : String(value)}>`;
  }

  #ofBytes(bytes: Uint8Array): string {
    const text = printableText(bytes);
    if (text !== null) this.scalars.push(text);
    return bytesText(bytes, text);
  }

  #ofList(open: string, items: Iterable<unknown>): Branch {
    return { open, entries: Array.from(items, (item) => ['', this.treeOf(item)]), close: ']' };
  }

  #ofFields(open: string, fields: readonly [unknown, unknown][], keyText: (key: unknown) => string): Branch {
    return { open, entries: fields.map(([key, part]) => [`${keyText(key)}:`, this.treeOf(part)]), close: '}' };
  }
}
