/**
 * Copies messages whose receiver is in the same heap: on the sender's thread, or anywhere in a simulation. The receiver
 * gets what the codec would give it, and shares nothing with the sender that can change. A copy takes an eighth of the
 * time of encoding and decoding. See docs/internals/adr/0030-copied-messages.md.
 */
import { ByteSlab } from '../../../base/byte-slab.ts';
import { encodedLength, type OwnedEnvelope, throughCodec } from './codec.ts';
import { type Envelope, repeatablePart } from './envelope.ts';

/** The average size of a number, and of the head of a string or a container, in the codec's encoding. */
const numberBytes = 3;
const headBytes = 1;

export class Copier {
  readonly #slab = new ByteSlab();
  #length = 0;
  #sharesBytes = false;

  /** Returns a copy. Its length is about that of the encoded envelope. */
  copy(envelope: Envelope): OwnedEnvelope {
    return this.#measured(envelope, false);
  }

  /**
   * Copies an envelope that is already a copy. The two share their byte arrays, which therefore do not count towards
   * the length again.
   */
  copyAgain(envelope: Envelope): OwnedEnvelope {
    return this.#measured(envelope, true);
  }

  #measured(original: Envelope, sharesBytes: boolean): OwnedEnvelope {
    this.#length = 0;
    this.#sharesBytes = sharesBytes;
    const counted = repeatablePart(original);
    const envelope = this.#value(counted) as Envelope;
    return { envelope: counted === original ? envelope : throughCodec(original), length: this.#length };
  }

  #value(value: unknown): unknown {
    if (typeof value === 'string') this.#length += headBytes + value.length;
    else if (typeof value === 'number') this.#length += numberBytes;
    else if (typeof value === 'boolean' || value === null || value === undefined) this.#length += headBytes;
    else if (Array.isArray(value)) return this.#array(value);
    else if (value instanceof Uint8Array) return this.#bytes(value);
    else return Object.getPrototypeOf(value) === Object.prototype ? this.#object(value) : this.#other(value);
    return value;
  }

  #array(items: readonly unknown[]): unknown[] {
    this.#length += headBytes;
    const copy = items.slice();
    for (let index = 0; index < copy.length; index += 1) copy[index] = this.#value(copy[index]);
    return copy;
  }

  #object(object: object): unknown {
    this.#length += headBytes;
    const copy: Record<string, unknown> = {};
    for (const name in object) {
      // An assignment would set the prototype of the copy.
      if (name === '__proto__') return this.#other(object);
      this.#length += headBytes + name.length;
      copy[name] = this.#value((object as Record<string, unknown>)[name]);
    }
    return copy;
  }

  #bytes(bytes: Uint8Array): Uint8Array {
    if (this.#sharesBytes) return bytes.subarray();
    this.#length += headBytes + bytes.length;
    const copy = this.#slab.take(bytes.length);
    copy.set(bytes);
    return copy;
  }

  /** The codec decides what becomes of a Date, a Map or an instance of a class. */
  #other(value: unknown): unknown {
    this.#length += encodedLength(value);
    return throughCodec(value);
  }
}
