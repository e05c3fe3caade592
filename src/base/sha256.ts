/**
 * SHA-256 (FIPS 180-4) of bytes that come in pieces, for rooms without node:crypto. A test compares it with that
 * library's.
 */
import { assert } from './assert.ts';
import { equalBytes, utf8 } from './bytes.ts';

const blockBytes = 64;

export class Sha256 {
  readonly #state = initialState();
  readonly #block = new Uint8Array(blockBytes);
  readonly #schedule = new Int32Array(64);
  #used = 0;
  #totalBytes = 0;

  add(bytes: Uint8Array): void {
    this.#totalBytes += bytes.length;
    let at = 0;
    while (at < bytes.length) {
      const part = bytes.subarray(at, at + blockBytes - this.#used);
      this.#block.set(part, this.#used);
      this.#used += part.length;
      at += part.length;
      if (this.#used === blockBytes) this.#compress();
    }
  }

  /** Returns the 32 bytes of the digest. Nothing may be added afterwards. */
  digest(): Uint8Array {
    const bits = this.#totalBytes * 8;
    assert(Number.isSafeInteger(bits), 'the length has 53 bits', { bytes: this.#totalBytes });
    this.add(Uint8Array.of(0x80));
    while (this.#used !== blockBytes - 8) this.add(new Uint8Array((2 * blockBytes - 8 - this.#used) % blockBytes));
    const length = new Uint8Array(8);
    new DataView(length.buffer).setBigUint64(0, BigInt(bits));
    this.add(length);
    const digest = new Uint8Array(32);
    const view = new DataView(digest.buffer);
    for (let index = 0; index < 8; index += 1) view.setInt32(index * 4, this.#state[index] as number);
    return digest;
  }

  #compress(): void {
    this.#used = 0;
    const words = this.#schedule;
    const view = new DataView(this.#block.buffer);
    for (let index = 0; index < 16; index += 1) words[index] = view.getInt32(index * 4);
    for (let index = 16; index < 64; index += 1) {
      const early = words[index - 15] as number;
      const late = words[index - 2] as number;
      const first = turned(early, 7) ^ turned(early, 18) ^ (early >>> 3);
      const second = turned(late, 17) ^ turned(late, 19) ^ (late >>> 10);
      words[index] = (words[index - 16] as number) + first + (words[index - 7] as number) + second;
    }
    this.#mix(words);
  }

  #mix(words: Int32Array): void {
    const state = this.#state;
    let [a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0, h = 0] = state;
    for (let round = 0; round < 64; round += 1) {
      const choice = (e & f) ^ (~e & g);
      const upper = turned(e, 6) ^ turned(e, 11) ^ turned(e, 25);
      const first = (h + upper + choice + (roundConstants[round] as number) + (words[round] as number)) | 0;
      const majority = (a & b) ^ (a & c) ^ (b & c);
      const second = ((turned(a, 2) ^ turned(a, 13) ^ turned(a, 22)) + majority) | 0;
      [h, g, f, e, d, c, b, a] = [g, f, e, (d + first) | 0, c, b, a, (first + second) | 0];
    }
    for (const [index, value] of [a, b, c, d, e, f, g, h].entries()) state[index] = (state[index] as number) + value;
  }
}

function turned(word: number, bits: number): number {
  return (word >>> bits) | (word << (32 - bits));
}

/** Returns the hash of the parts together. */
export function sha256(...parts: readonly Uint8Array[]): Uint8Array {
  const hash = new Sha256();
  for (const part of parts) hash.add(part);
  return hash.digest();
}

/** Compares the hashes of two strings, so that the duration does not tell how much of a secret was right. */
export function equalSecrets(left: string, right: string): boolean {
  return equalBytes(sha256(utf8(left)), sha256(utf8(right)));
}

/** The standard derives its constants from the roots of the first primes: 32 bits behind the point. */
const primes = firstPrimes(64);
const roundConstants = Int32Array.from(primes, (prime) => fraction(Math.cbrt(prime)));

function initialState(): Int32Array {
  return Int32Array.from(primes.slice(0, 8), (prime) => fraction(Math.sqrt(prime)));
}

function fraction(root: number): number {
  return Math.floor((root % 1) * 2 ** 32) | 0;
}

function firstPrimes(count: number): number[] {
  const found: number[] = [];
  for (let number = 2; found.length < count; number += 1) {
    if (found.every((prime) => number % prime !== 0)) found.push(number);
  }
  return found;
}
