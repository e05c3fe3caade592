/**
 * Delta encoding of values that stay in memory. The pods of a Deployment, the versions of a Lease and most Events
 * differ in a few bytes, so each is kept as its differences from a similar value, its base. A base is never a delta
 * itself, so decoding takes one pass. It lives as long as a delta refers to it.
 *
 * Deltas never leave their actor, and are in no file.
 */
import { assert } from './assert.ts';
import { binaryText, ownBytes } from './bytes.ts';
import { transientBytes } from './transient-bytes.ts';

interface Delta {
  /** The length of the value. */
  readonly length: number;
  readonly base: Uint8Array;
  /**
   * One character for each byte, because a string needs far less memory than a small array. Each instruction has three
   * numbers of 16 bits, and then its new bytes: their count, and the start and length of the part of the base after
   * them.
   */
  readonly instructions: string;
}

export type PackedBytes = Uint8Array | Delta;

interface Base {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** The positions of blocks, by their hash. */
  readonly positions: Uint16Array;
}

/** Shorter values gain nothing, and longer ones are seldom alike. */
const valueBytesMin = 192;
const valueBytesMax = 16 * 1024;
/** Values whose lengths differ only in these bits have the same base. */
const lengthBits = 4;
/** A small cluster has little to save, and would start later. */
const firstWholeBytes = 2 * 1024 * 1024;
const basesMax = 512;
const blockBytes = 8;
const hashBits = 10;
const headBytes = 6;
/** A shorter match saves too little for the time that it takes to decode. */
const matchBytesMin = 16;

/** Instructions are written here first. */
const output = new Uint8Array(valueBytesMax);

export class DeltaEncoder {
  readonly #bases = new Map<string, Base>();
  #wholeBytesLeft: number;

  /** The first values stay whole, up to `wholeBytes` together. */
  constructor(wholeBytes: number = firstWholeBytes) {
    this.#wholeBytesLeft = wholeBytes;
  }

  /** Returns a copy of a value, in the form in which to keep it. Values of a `group` are often alike. */
  pack(group: string, value: Uint8Array): PackedBytes {
    this.#wholeBytesLeft = Math.max(0, this.#wholeBytesLeft - value.length);
    if (this.#wholeBytesLeft > 0 || value.length < valueBytesMin || value.length > valueBytesMax)
      return ownBytes(value);
    const key = `${value.length >> lengthBits}${group}`;
    const base = this.#bases.get(key);
    const delta = base === undefined ? null : encode(base, value);
    if (delta !== null) return delta;
    if (this.#bases.size >= basesMax) this.#bases.clear();
    const bytes = ownBytes(value);
    // Positions of the former base do no harm, because each match is checked.
    const positions = base?.positions ?? new Uint16Array(1 << hashBits);
    for (let at = 0; at + blockBytes <= bytes.length; at += blockBytes) positions[hashAt(bytes, at)] = at;
    this.#bases.set(key, { bytes, view: viewOf(bytes), positions });
    return bytes;
  }
}

/** Returns the value. The result must not be changed, and may be transient. */
export function unpack(packed: PackedBytes): Uint8Array {
  if (ArrayBuffer.isView(packed)) return packed;
  const { base, instructions, length } = packed;
  const value = transientBytes(length);
  let written = 0;
  for (let at = 0; at < instructions.length;) {
    const end = at + headBytes + numberAt(instructions, at);
    const start = numberAt(instructions, at + 2);
    const count = numberAt(instructions, at + 4);
    for (at += headBytes; at < end; at += 1, written += 1) value[written] = instructions.charCodeAt(at);
    value.set(base.subarray(start, start + count), written);
    written += count;
  }
  assert(written === length, 'a delta gives the whole value');
  return value;
}

/** Returns null if the delta would take more than half of the value. */
function encode({ bytes: base, view: baseView, positions }: Base, value: Uint8Array): Delta | null {
  const { length } = value;
  const view = viewOf(value);
  const room = (length >> 1) - headBytes;
  let used = 0;
  /** The instructions so far give this many bytes. */
  let done = 0;
  /** How much later the last match is in the base. The next one is most likely at the same distance. */
  let shift = 0;
  for (let at = 0; at + matchBytesMin <= length; at += 1) {
    if (used + at - done > room) return null;
    let start = at + shift;
    let count = commonLength(baseView, start, view, at, Math.min(base.length - start, length - at));
    if (count < matchBytesMin) {
      start = positions[hashAt(value, at)] as number;
      count = commonLength(baseView, start, view, at, Math.min(base.length - start, length - at));
      if (count < matchBytesMin) continue;
    }
    shift = start - at;
    const end = at + count;
    while (at > done && at + shift > 0 && value[at - 1] === base[at + shift - 1]) at -= 1;
    used = writeInstruction(used, value.subarray(done, at), at + shift, end - at);
    done = end;
    at = end;
  }
  if (done < length) used = writeInstruction(used, value.subarray(done), 0, 0);
  return { length, base, instructions: binaryText(output.subarray(0, used)) };
}

function viewOf({ buffer, byteOffset, length }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, length);
}

/** Compares up to `most` bytes, four at a time as far as possible. */
function commonLength(base: DataView, start: number, value: DataView, at: number, most: number): number {
  let count = 0;
  while (count + 4 <= most && base.getInt32(start + count, true) === value.getInt32(at + count, true)) count += 4;
  while (count < most && base.getUint8(start + count) === value.getUint8(at + count)) count += 1;
  return count;
}

function hashAt(bytes: Uint8Array, at: number): number {
  let word = 0;
  for (let index = 0; index < blockBytes; index += 2) word = (word << 8) | (bytes[at + index] as number);
  return Math.imul(word, 0x9e3779b1) >>> (32 - hashBits);
}

/** Returns the position after the instruction. */
function writeInstruction(at: number, added: Uint8Array, start: number, count: number): number {
  writeNumber(at, added.length);
  writeNumber(at + 2, start);
  writeNumber(at + 4, count);
  output.set(added, at + headBytes);
  return at + headBytes + added.length;
}

function writeNumber(at: number, number: number): void {
  output[at] = number >> 8;
  output[at + 1] = number & 0xff;
}

function numberAt(text: string, at: number): number {
  return (text.charCodeAt(at) << 8) | text.charCodeAt(at + 1);
}
