/** Keeps tokens and the values of Secrets out of free text, such as the log of a pod. */
import { decodeBase64, encodeBase64 } from '../../base/base64.ts';
import { binaryText, utf8, utf8Text } from '../../base/bytes.ts';
import { redacted } from './redaction.ts';

/** A shorter value would match by chance. */
const lengthMin = 4;
const tokens = /\beyJ[\w-]+\.[\w-]+\.[\w-]*|(?<=\b(?:Bearer|Basic) )[\w.~+/=-]{8,}/g;

export interface SecretData {
  readonly data?: Readonly<Record<string, unknown>>;
  readonly stringData?: Readonly<Record<string, unknown>>;
}

export class SecretValues {
  readonly #values = new Set<string>();

  add({ data, stringData }: SecretData): void {
    const plain = [
      ...Object.values(stringData ?? {}).map(String),
      ...Object.values(data ?? {}).flatMap((encoded) => textsOf(String(encoded))),
    ];
    for (const value of plain.filter((each) => each.trim().length >= lengthMin))
      for (const form of formsOf(value)) this.#values.add(form);
  }

  /** Takes the values from a request to an API server, if it writes a Secret. */
  addFromRequest(request: unknown): void {
    const { resource, body } = (request ?? {}) as { resource?: string; body?: { bytes?: Uint8Array } };
    if (resource !== 'secrets' || body?.bytes === undefined) return;
    try {
      this.add(JSON.parse(utf8Text(body.bytes)) ?? {});
    } catch {
      // Only JSON is read.
    }
  }

  redact(text: string): string {
    const longestFirst = [...this.#values].sort((one, other) => other.length - one.length);
    return longestFirst.reduce((rest, value) => rest.replaceAll(value, redacted), text.replace(tokens, redacted));
  }
}

/** A binary value does not survive the decoding as text, so its base64 counts as a value too. */
function textsOf(encoded: string): readonly string[] {
  const text = utf8Text(decodeBase64(encoded));
  return text.includes('\uFFFD') ? [text, encoded] : [text];
}

function formsOf(value: string): readonly string[] {
  const bytes = utf8(value);
  const text = utf8Text(bytes).trim();
  return [text, encodeBase64(bytes), binaryText(bytes), JSON.stringify(text).slice(1, -1), encodeURIComponent(text)];
}
