/** Reads the subject of a PKCS #10 certificate request (RFC 2986, section 4.1), which is encoded in DER. */
import { decodeBase64 } from '../../../base/base64.ts';
import { utf8Text } from '../../../base/bytes.ts';

export interface Subject {
  readonly commonName: string;
  readonly organizations: readonly string[];
}

/** An element of DER: its tag and the position of its content. */
interface Element {
  readonly tag: number;
  readonly start: number;
  readonly end: number;
}

const sequence = 0x30;
const set = 0x31;
const objectIdentifier = 0x06;
const unicodeText = 0x1e;
/** The object identifiers 2.5.4.3 and 2.5.4.10 in DER. */
const commonNameId = '85,4,3';
const organizationId = '85,4,10';
const block = /^-----BEGIN CERTIFICATE REQUEST-----([A-Za-z0-9+/=\s]+)-----END CERTIFICATE REQUEST-----/;

/** Returns the subject of `spec.request`, or null if it is not a certificate request. */
export function subjectOf(request: string): Subject | null {
  const text = utf8Text(decodeBase64(request));
  // Only the first PEM block is read, because the signer does the same.
  const [, body] = block.exec(text.slice(Math.max(0, text.indexOf('-----BEGIN ')))) ?? [];
  if (body === undefined) return null;
  const bytes = decodeBase64(body.replace(/\s/g, ''));
  const [whole] = elementsIn(bytes, 0, bytes.length);
  const [info] = whole?.tag === sequence ? elementsIn(bytes, whole.start, whole.end) : [];
  const [, name] = info?.tag === sequence ? elementsIn(bytes, info.start, info.end) : [];
  if (name?.tag !== sequence) return null;
  const values = elementsIn(bytes, name.start, name.end)
    .filter(({ tag }) => tag === set)
    .flatMap(({ start, end }) => elementsIn(bytes, start, end))
    .map(({ start, end }) => elementsIn(bytes, start, end));
  const textsOf = (wanted: string): string[] =>
    values.flatMap(([id, value]) => {
      const isWanted = id?.tag === objectIdentifier && bytes.subarray(id.start, id.end).join() === wanted;
      return isWanted && value !== undefined ? [textOf(bytes, value)] : [];
    });
  // If there are several common names, the last one is used, as in Go.
  return { commonName: textsOf(commonNameId).at(-1) ?? '', organizations: textsOf(organizationId) };
}

/** Returns the elements between two positions, up to the first invalid element. */
function elementsIn(bytes: Uint8Array, from: number, to: number): readonly Element[] {
  const found: Element[] = [];
  for (let at = from; at + 2 <= to;) {
    const tag = bytes[at] as number;
    const first = bytes[at + 1] as number;
    const sizeBytes = first < 0x80 ? 0 : first & 0x7f;
    let length = sizeBytes === 0 ? first : 0;
    for (let index = 0; index < sizeBytes; index += 1) length = length * 256 + (bytes[at + 2 + index] ?? 0);
    const start = at + 2 + sizeBytes;
    const end = start + length;
    if (end > to) return found;
    found.push({ tag, start, end });
    at = end;
  }
  return found;
}

function textOf(bytes: Uint8Array, { tag, start, end }: Element): string {
  const content = bytes.subarray(start, end);
  if (tag !== unicodeText) return utf8Text(content);
  let text = '';
  for (let at = 0; at + 1 < content.length; at += 2) {
    text += String.fromCharCode((content[at] as number) * 256 + (content[at + 1] as number));
  }
  return text;
}
