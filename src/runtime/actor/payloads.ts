/**
 * Encodes the values in users' messages, so that they arrive as `structuredClone` would deliver them. The result is a
 * tree of plain data, which the codec and the copier carry unchanged and the lab can read. Anything else is tagged:
 *
 *   new Map([['a', 1n]])  ->  { $clone: 'Map', value: ['a', { $clone: 'BigInt', value: '1' }] }
 *
 * Both directions number the objects in the order of their first visit, and a repeated object is sent as its number.
 * Models the structured serialization of the HTML standard. Deviates: a view of a part of a buffer, such as a pooled
 * Buffer, is sent without the rest of that buffer, and a reference to an actor can be sent.
 */
import { ArgumentError, shown } from '../../base/argument-checks.ts';

/** The property with which a reference to an actor tells its path. */
export const actorPath: unique symbol = Symbol.for('threemaster.actorPath');

const tagKey = '$clone';
/** The codec gives these keys a meaning, so an object that has one is sent as a list of entries. */
const reservedKeys: ReadonlySet<string> = new Set([tagKey, '__proto__', 'constructor', 'hasOwnProperty', 'toJSON']);
/** The codec counts the keys of an object in 16 bits. */
const keysMax = 0xffff;
const errorTypes = { Error, EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError };
/** The codec recurses, so it needs a limit. A tagged value has two levels. */
const levelsMax = 1_000;

interface Tagged {
  readonly [tagKey]: string;
  readonly value: unknown;
}

/** Returns a copy for the codec. Throws an ArgumentError that names the field which cannot be sent, below `name`. */
export function encodePayload(value: unknown, name: string): unknown {
  if (isPlainPrimitive(value)) return value;
  const encoder = new Encoder(name);
  return encoder.encode(value);
}

/** `refTo` returns the receiver's reference to the actor at a path. */
export function decodePayload(encoded: unknown, refTo: (path: string) => object): unknown {
  return typeof encoded === 'object' && encoded !== null ? new Decoder(refTo).decode(encoded) : encoded;
}

/** Returns roughly how much memory an encoded value takes. */
export function payloadBytes(encoded: unknown): number {
  if (typeof encoded === 'string' || encoded instanceof Uint8Array) return encoded.length;
  if (typeof encoded !== 'object' || encoded === null) return 8;
  return Object.values(encoded).reduce((sum: number, part) => sum + payloadBytes(part), 16);
}

/** UTF-8 has no lone surrogates, its decoders drop a leading byte order mark, and the codec's integers have no -0. */
function isPlainPrimitive(value: unknown): boolean {
  if (typeof value === 'string') return value.isWellFormed() && !value.startsWith('\ufeff');
  if (typeof value === 'number') return !Object.is(value, -0);
  return value === undefined || value === null || typeof value === 'boolean';
}

function tagged(tag: string, value: unknown): Tagged {
  return { [tagKey]: tag, value };
}

class Encoder {
  readonly #name: string;
  readonly #numbers = new Map<object, number>();
  /** The keys that lead to the current value. */
  readonly #keys: (string | number)[] = [];
  #levels = 0;

  constructor(name: string) {
    this.#name = name;
  }

  encode(value: unknown): unknown {
    if (isPlainPrimitive(value)) return value;
    if (typeof value === 'string') return tagged('string', JSON.stringify(value));
    if (typeof value === 'number') return tagged('-0', null);
    if (typeof value === 'bigint') return tagged('bigint', String(value));
    if (typeof value !== 'object' || value === null)
      return this.#refuse(typeof value === 'symbol' ? 'a symbol' : shown(value));
    const number = this.#numbers.get(value);
    if (number !== undefined) return tagged('repeated', number);
    this.#numbers.set(value, this.#numbers.size);
    return Array.isArray(value) ? this.#array(value) : this.#object(value);
  }

  /** `levels` is 1 for a part of a plain object or array. */
  #part(key: string | number, value: unknown, levels = 2): unknown {
    this.#levels += levels;
    if (this.#levels > levelsMax) throw new ArgumentError(`${this.#name} is nested deeper than ${levelsMax} levels`);
    this.#keys.push(key);
    const encoded = this.encode(value);
    this.#keys.pop();
    this.#levels -= levels;
    return encoded;
  }

  #array(items: readonly unknown[]): unknown {
    const keys = Object.keys(items);
    const isDense = keys.length === items.length && (keys.length === 0 || keys.at(-1) === String(keys.length - 1));
    if (!isDense) return tagged('Array', [items.length, ...this.#entries(items, keys)]);
    const encoded: unknown[] = [];
    for (let index = 0; index < keys.length; index += 1) encoded.push(this.#part(index, items[index], 1));
    return encoded;
  }

  #object(object: object): unknown {
    if (actorPath in object) return tagged('actor', object[actorPath]);
    const tag = Object.prototype.toString.call(object);
    return tag === '[object Object]' ? this.#fields(object) : this.#builtIn(object, tag.slice('[object '.length, -1));
  }

  #fields(object: object): unknown {
    const keys = Object.keys(object);
    if (keys.length > keysMax || keys.some((key) => reservedKeys.has(key) || !isPlainPrimitive(key)))
      return tagged('Object', this.#entries(object, keys));
    const encoded: Record<string, unknown> = {};
    for (const key of keys) encoded[key] = this.#part(key, (object as Record<string, unknown>)[key], 1);
    return encoded;
  }

  /** Returns a flat list in which keys and values alternate. */
  #entries(object: object, keys: readonly string[]): unknown[] {
    return keys.flatMap((key) => [this.encode(key), this.#part(key, (object as Record<string, unknown>)[key])]);
  }

  #builtIn(object: object, type: string): unknown {
    if (ArrayBuffer.isView(object)) return this.#view(object, type);
    switch (type) {
      case 'Map':
        return tagged(
          type,
          [...(object as Map<unknown, unknown>)].flatMap(([key, value], index) => [
            this.#part(index, key),
            this.#part(typeof key === 'string' ? key : index, value),
          ]),
        );
      case 'Set':
        return tagged(
          type,
          Array.from(object as Set<unknown>, (item, index) => this.#part(index, item)),
        );
      case 'Date':
        return tagged(type, (object as Date).getTime());
      case 'RegExp':
        return tagged(type, [this.encode((object as RegExp).source), (object as RegExp).flags]);
      case 'ArrayBuffer':
        return tagged(type, this.#bytes(object as ArrayBuffer));
      case 'Boolean':
      case 'Number':
      case 'String':
      case 'BigInt':
        return tagged('boxed', this.encode(object.valueOf()));
      case 'Error':
      case 'DOMException':
        return this.#error(object as Error);
      default:
        // A class of the user can have a tag of its own. Built-in objects, such as a Promise, have no fields.
        return Object.keys(object).length > 0 ? this.#fields(object) : this.#refuse(`an instance of ${type}`);
    }
  }

  #view({ buffer, byteOffset, byteLength }: ArrayBufferView, type: string): unknown {
    const isWhole = byteLength === buffer.byteLength && buffer instanceof ArrayBuffer;
    return tagged('view', [
      type,
      this.encode(isWhole ? buffer : new Uint8Array(buffer, byteOffset, byteLength).slice().buffer),
    ]);
  }

  #bytes(buffer: ArrayBuffer): Uint8Array {
    try {
      return new Uint8Array(buffer).slice();
    } catch {
      return this.#refuse('a detached ArrayBuffer');
    }
  }

  #error(error: Error): unknown {
    const { name, message, stack } = error;
    const cause = Object.hasOwn(error, 'cause') ? [this.#part('cause', error.cause)] : [];
    const texts = [String(message), typeof stack === 'string' ? stack : undefined].map((text) => this.encode(text));
    return tagged('Error', [Object.hasOwn(errorTypes, name) ? name : 'Error', ...texts, ...cause]);
  }

  #refuse(found: string): never {
    const step = (key: string | number): string =>
      typeof key === 'string' && /^[a-z_$][\w$]*$/i.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`;
    throw new ArgumentError(
      `${this.#name}${this.#keys.map(step).join('')} must be data that can be cloned, not ${found}`,
    );
  }
}

class Decoder {
  readonly #refTo: (path: string) => object;
  readonly #objects: unknown[] = [];

  constructor(refTo: (path: string) => object) {
    this.#refTo = refTo;
  }

  decode(encoded: unknown): unknown {
    if (typeof encoded !== 'object' || encoded === null) return encoded;
    if (Array.isArray(encoded)) {
      const items = this.#numbered<unknown[]>([]);
      for (const item of encoded) items.push(this.decode(item));
      return items;
    }
    if (tagKey in encoded) return this.#tagged((encoded as Tagged)[tagKey], (encoded as Tagged).value);
    const object = this.#numbered<Record<string, unknown>>({});
    for (const key in encoded) object[key] = this.decode((encoded as Record<string, unknown>)[key]);
    return object;
  }

  #tagged(tag: string, value: unknown): unknown {
    const parts = value as readonly unknown[];
    switch (tag) {
      case 'string':
        return JSON.parse(value as string);
      case '-0':
        return -0;
      case 'bigint':
        return BigInt(value as string);
      case 'repeated':
        return this.#objects[value as number];
      case 'actor':
        return this.#numbered(this.#refTo(value as string));
      case 'Object':
        return this.#withEntries(this.#numbered({}), parts);
      case 'Array':
        return this.#withEntries(this.#numbered(Object.assign([], { length: parts[0] })), parts.slice(1));
      case 'Map': {
        const map = this.#numbered(new Map());
        for (let index = 0; index < parts.length; index += 2)
          map.set(this.decode(parts[index]), this.decode(parts[index + 1]));
        return map;
      }
      case 'Set': {
        const set = this.#numbered(new Set());
        for (const item of parts) set.add(this.decode(item));
        return set;
      }
      case 'Date':
        return this.#numbered(new Date(value as number));
      case 'RegExp':
        return this.#numbered(new RegExp(this.decode(parts[0]) as string, parts[1] as string));
      case 'ArrayBuffer':
        return this.#numbered(new Uint8Array(value as Uint8Array).buffer);
      case 'boxed':
        return this.#numbered(Object(this.decode(value)));
      case 'view':
        return this.#view(parts[0] as string, parts[1]);
      default:
        return this.#error(parts);
    }
  }

  /** An assignment to `__proto__` would set the prototype. */
  #withEntries(object: object, parts: readonly unknown[]): object {
    for (let index = 0; index < parts.length; index += 2) {
      const key = this.decode(parts[index]) as string;
      const value = this.decode(parts[index + 1]);
      Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
    }
    return object;
  }

  #view(type: string, buffer: unknown): unknown {
    const number = this.#objects.push(null) - 1;
    const View = Reflect.get(globalThis, type) as new (buffer: unknown) => ArrayBufferView;
    this.#objects[number] = new View(this.decode(buffer));
    return this.#objects[number];
  }

  #error([name, message, stack, ...cause]: readonly unknown[]): Error {
    const error = this.#numbered(new errorTypes[name as keyof typeof errorTypes](this.decode(message) as string));
    Object.assign(error, { stack: this.decode(stack) });
    if (cause.length > 0)
      Object.defineProperty(error, 'cause', { value: this.decode(cause[0]), writable: true, configurable: true });
    return error;
  }

  #numbered<T>(object: T): T {
    this.#objects.push(object);
    return object;
  }
}
