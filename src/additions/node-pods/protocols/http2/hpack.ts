/** Decodes the header blocks of one direction of an HTTP/2 connection (RFC 7541). Node.js exports no decoder. */

export type Header = readonly [name: string, value: string];

/** Appendix A. */
const staticTable: readonly Header[] = `:authority|:method=GET|:method=POST|:path=/|:path=/index.html|:scheme=http
:scheme=https|:status=200|:status=204|:status=206|:status=304|:status=400|:status=404|:status=500|accept-charset
accept-encoding=gzip, deflate|accept-language|accept-ranges|accept|access-control-allow-origin|age|allow|authorization
cache-control|content-disposition|content-encoding|content-language|content-length|content-location|content-range
content-type|cookie|date|etag|expect|expires|from|host|if-match|if-modified-since|if-none-match|if-range
if-unmodified-since|last-modified|link|location|max-forwards|proxy-authenticate|proxy-authorization|range|referer
refresh|retry-after|server|set-cookie|strict-transport-security|transfer-encoding|user-agent|vary|via|www-authenticate`
  .split(/[|\n]/)
  .map((entry) => {
    const [name = '', value = ''] = entry.split('=');
    return [name, value];
  });

/** The length of the Huffman code of each byte, as a digit of base 36 (appendix B). The code is canonical. */
const codeLengths = [
  'dnsssssssoussussssssssusssssssss6aacd68baa8b8666555666666678f6ca',
  'd67777777777777777777777878djde6f56565666577666567655677777fbeds',
  'kmkkmmmnmnnnnnonoomnonnnnlmnmnnomlkmmnnlnmmolmnnllmlnmnnkmmmnmmn',
  'qqkjmnmpqqqrrqopjlqrrqrollqqsrrrkoklmllnmmppooqnqrqqrrrrrsrrrrrq',
].join('');

/** The bytes by their codes. A leading 1 marks the length of a code. */
const bytesByCode = canonicalCodes();
/** What an entry adds to the size of the dynamic table, besides its name and value. */
const entryOverhead = 32;

export class HpackDecoder {
  /** The newest entry comes first. */
  readonly #table: Header[] = [];
  #tableSizeMax = 4_096;
  #block: Buffer = Buffer.alloc(0);
  #at = 0;

  /** Must get all blocks in their order. Throws RangeError for a malformed one. */
  decode(block: Buffer): readonly Header[] {
    const headers: Header[] = [];
    this.#block = block;
    this.#at = 0;
    while (this.#at < block.length) {
      const first = block.readUInt8(this.#at);
      if (first >= 0x80) headers.push(this.#entry(this.#integer(7)));
      else if (first >= 0x40) headers.push(this.#remember(this.#literal(6)));
      else if (first < 0x20) headers.push(this.#literal(4));
      else this.#tableSizeMax = this.#integer(5);
      this.#evict();
    }
    return headers;
  }

  #entry(index: number): Header {
    const header = staticTable[index - 1] ?? this.#table[index - 1 - staticTable.length];
    if (header === undefined) throw new RangeError(`no header has the index ${index}`);
    return header;
  }

  #literal(prefixBits: number): Header {
    const index = this.#integer(prefixBits);
    return [index === 0 ? this.#string() : this.#entry(index)[0], this.#string()];
  }

  #remember(header: Header): Header {
    this.#table.unshift(header);
    return header;
  }

  #evict(): void {
    let size = 0;
    const firstEvicted = this.#table.findIndex(([name, value]) => {
      size += name.length + value.length + entryOverhead;
      return size > this.#tableSizeMax;
    });
    if (firstEvicted >= 0) this.#table.length = firstEvicted;
  }

  #integer(prefixBits: number): number {
    const prefixMax = 2 ** prefixBits - 1;
    let value = this.#block.readUInt8(this.#at++) & prefixMax;
    for (let weight = 1, hasMore = value === prefixMax; hasMore; weight *= 128) {
      const byte = this.#block.readUInt8(this.#at++);
      value += (byte & 0x7f) * weight;
      hasMore = byte >= 0x80;
    }
    return value;
  }

  #string(): string {
    const isHuffman = this.#block.readUInt8(this.#at) >= 0x80;
    const length = this.#integer(7);
    const bytes = this.#block.subarray(this.#at, this.#at + length);
    this.#at += length;
    return isHuffman ? decodeHuffman(bytes) : bytes.toString('latin1');
  }
}

function decodeHuffman(bytes: Buffer): string {
  let text = '';
  let code = 1;
  for (const byte of bytes) {
    for (let bit = 7; bit >= 0; bit -= 1) {
      code = code * 2 + ((byte >> bit) & 1);
      const decoded = bytesByCode.get(code);
      if (decoded === undefined) continue;
      text += String.fromCharCode(decoded);
      code = 1;
    }
  }
  return text;
}

/** In a canonical code, the codes count upwards in the order of their lengths, and then of their bytes. */
function canonicalCodes(): ReadonlyMap<number, number> {
  const lengths = Array.from(codeLengths, (digit, byte) => ({ byte, length: Number.parseInt(digit, 36) }));
  const codes = new Map<number, number>();
  let code = 1;
  let lastLength = 0;
  for (const { byte, length } of lengths.sort((one, other) => one.length - other.length)) {
    code *= 2 ** (length - lastLength);
    lastLength = length;
    codes.set(code++, byte);
  }
  return codes;
}
