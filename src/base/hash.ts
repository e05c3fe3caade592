/** Checksums and hashes. CRC-32C protects stored bytes. The trace hash shows whether two simulations were equal. */

/** Eight tables of 256 words, one after another. Table k moves a byte over k more bytes (Intel's slicing-by-8). */
const crc32cTables = makeCrc32cTables();

/**
 * Returns the CRC-32C (Castagnoli) of `bytes` as an unsigned 32-bit integer. To continue an earlier result, pass it as
 * `previous`.
 */
export function crc32c(bytes: Uint8Array, previous = 0): number {
  const table = crc32cTables;
  const length = bytes.length;
  const sliced = length - (length % 8);
  let crc = ~previous;
  let at = 0;
  for (; at < sliced; at += 8) {
    crc ^= wordAt(bytes, at);
    crc =
      (table[1792 + (crc & 0xff)] as number) ^
      (table[1536 + ((crc >>> 8) & 0xff)] as number) ^
      (table[1280 + ((crc >>> 16) & 0xff)] as number) ^
      (table[1024 + (crc >>> 24)] as number) ^
      (table[768 + byteAt(bytes, at + 4)] as number) ^
      (table[512 + byteAt(bytes, at + 5)] as number) ^
      (table[256 + byteAt(bytes, at + 6)] as number) ^
      (table[byteAt(bytes, at + 7)] as number);
  }
  for (; at < length; at += 1) crc = (crc >>> 8) ^ (table[(crc ^ byteAt(bytes, at)) & 0xff] as number);
  return ~crc >>> 0;
}

function byteAt(bytes: Uint8Array, index: number): number {
  return bytes[index] as number;
}

/**
 * Returns the 32-bit FNV-1a hash of the UTF-16 units of `text`. It is fast and evenly distributed, but not secure
 * against attacks.
 */
export function fnv1a(text: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  }
  return hash >>> 0;
}

/** Continues a 32-bit hash with a safe integer. */
export function mixNumber(hash: number, value: number): number {
  const low = Math.imul(hash ^ value, 0x85ebca6b);
  const high = Math.imul(low ^ (low >>> 15) ^ (value / 2 ** 32), 0xc2b2ae35);
  return (high ^ (high >>> 13)) >>> 0;
}

/**
 * An incremental 64-bit hash with two lanes, similar to FNV-1a. Each lane also changes the other. For tests, equal
 * digests mean equal histories.
 */
export class RunningHash {
  #low = 0x811c9dc5;
  #high = 0x9747b28c;
  readonly #number = new Float64Array(1);
  readonly #words = new Int32Array(this.#number.buffer);

  addBytes(bytes: Uint8Array): void {
    const whole = bytes.length & ~7;
    if (bytes.byteOffset % 4 === 0 && isLittleEndian)
      this.#addWords(new Int32Array(bytes.buffer, bytes.byteOffset, whole >> 2));
    else for (let index = 0; index < whole; index += 8) this.#add(wordAt(bytes, index), wordAt(bytes, index + 4));
    for (let index = whole; index < bytes.length; index += 1) this.#add(bytes[index] as number, index);
  }

  addText(text: string): void {
    for (let index = 0; index < text.length; index += 1) this.#add(text.charCodeAt(index), index);
    this.#add(0xffff, text.length);
  }

  addNumber(value: number): void {
    this.#number[0] = value;
    this.#add(this.#words[0] as number, this.#words[1] as number);
  }

  /** Adds plain data: the values in their order, and where each array or object ends. Names of fields do not count. */
  addData(value: unknown): void {
    if (typeof value === 'string') this.#add(fnv1a(value), value.length);
    else if (typeof value === 'number') this.addNumber(value);
    else if (typeof value !== 'object' || value === null) this.#add(fnv1a(String(value)), -1);
    else if (value instanceof Uint8Array) this.addBytes(value);
    else {
      if (Array.isArray(value)) for (let index = 0; index < value.length; index += 1) this.addData(value[index]);
      else for (const name in value) this.addData((value as Record<string, unknown>)[name]);
      this.#add(-1, -1);
    }
  }

  /** Returns sixteen hexadecimal digits. More data can be added afterwards. */
  digest(): string {
    return hex32(this.#high) + hex32(this.#low);
  }

  /** Does the same as #add for each pair, with the lanes in local variables for speed. */
  #addWords(words: Int32Array): void {
    let low = this.#low;
    let high = this.#high;
    for (let index = 0; index < words.length; index += 2) {
      low = Math.imul(low ^ (words[index] as number) ^ (high >>> 13), 0x01000193);
      high = Math.imul(high ^ (words[index + 1] as number) ^ (low >>> 15), 0x85ebca6b);
    }
    this.#low = low;
    this.#high = high;
  }

  #add(first: number, second: number): void {
    this.#low = Math.imul(this.#low ^ first ^ (this.#high >>> 13), 0x01000193);
    this.#high = Math.imul(this.#high ^ second ^ (this.#low >>> 15), 0x85ebca6b);
  }
}

const isLittleEndian = new Uint8Array(new Uint32Array([1]).buffer)[0] === 1;

function wordAt(bytes: Uint8Array, index: number): number {
  return (
    byteAt(bytes, index) |
    (byteAt(bytes, index + 1) << 8) |
    (byteAt(bytes, index + 2) << 16) |
    (byteAt(bytes, index + 3) << 24)
  );
}

function hex32(value: number): string {
  return (value >>> 0).toString(16).padStart(8, '0');
}

function makeCrc32cTables(): Int32Array {
  const tables = new Int32Array(8 * 256);
  for (let byte = 0; byte < 256; byte += 1) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit += 1) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
    tables[byte] = crc;
  }
  for (let index = 256; index < tables.length; index += 1) {
    const before = tables[index - 256] as number;
    tables[index] = (before >>> 8) ^ (tables[before & 0xff] as number);
  }
  return tables;
}
