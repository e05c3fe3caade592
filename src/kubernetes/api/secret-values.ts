/**
 * Redacts tokens and the values of known Secrets from free text, such as a pod's log. Each value is also matched in its
 * base64, JSON-escaped and URL-encoded forms.
 */
import { decodeBase64, encodeBase64 } from '../../base/base64.ts';
import { binaryText, utf8, utf8Text } from '../../base/bytes.ts';
import { SubstringSet, substringLengthMin } from '../../base/substring-set.ts';
import { redacted } from './redaction.ts';
import { partsOf } from './secret-parts.ts';

const tokens = /\beyJ[\w-]+\.[\w-]+\.[\w-]*|(?<=\b(?:Bearer|Basic) )[\w.~+/=-]{8,}/g;
/**
 * Values such as `order` or `5432` are redacted only as whole words, because they also occur by chance, as in
 * `order-7`.
 */
const ordinaryWord = /^(?:[A-Z]?[a-z]{3,12}|[A-Z]{4,12}|\d{4,5})$/;
/** An escape such as `%3A` or `\n` ends a word, although it ends with a letter or a digit. */
const wordStart = String.raw`(?:(?<![A-Za-z\d])|(?<=%[\dA-Fa-f]{2}|\\[a-z]|\\u[\dA-Fa-f]{4}))`;
const wordEnd = String.raw`(?![A-Za-z\d]|[-_]\d)`;
/** Keys such as `DB_USER`: Helm charts store database, user and host names in Secrets, and these need no redaction. */
const keyOfName =
  /(?:^|[-_.])(?:pg)?(?:user|db|database|schema|host|port|namespace|queue|topic|bucket)(?:[-_.]?name)?$/;
const keyOfCredential = /pass|pwd|secret|token|key|auth|cred/;
const plainName = /^(?:[a-z]{1,16}\d{0,2}(?:[-_.](?:[a-z]{1,16}\d{0,2}|\d{1,2}))*|\d{1,5})$/;

export interface SecretData {
  readonly data?: Readonly<Record<string, unknown>>;
  readonly stringData?: Readonly<Record<string, unknown>>;
}

export class SecretValues {
  readonly #values = new SubstringSet();
  readonly #valuesAndWords = new SubstringSet();
  /** The values that are redacted only as whole words. */
  readonly #words = new Set<string>();

  add({ data, stringData }: SecretData): void {
    const plain = [
      ...Object.entries(stringData ?? {}).map(([key, text]) => ({ key, value: String(text) })),
      ...Object.entries(data ?? {}).flatMap(([key, encoded]) =>
        textsOf(String(encoded)).map((value) => ({ key, value })),
      ),
    ];
    for (const { key, value } of plain.flatMap((part) => partsOf(part))) {
      const text = value.trim();
      // A shorter value would match by chance.
      if (text.length < substringLengthMin || isName(key, text)) continue;
      for (const form of formsOf(value)) {
        (form === text && ordinaryWord.test(text) ? this.#words : this.#values).add(form);
        this.#valuesAndWords.add(form);
      }
    }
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
    const rest = without(this.#values, text);
    const words = [...this.#words].filter((word) => rest.includes(word));
    return words.length === 0
      ? rest
      : rest.replace(new RegExp(`${wordStart}(?:${words.join('|')})${wordEnd}`, 'g'), redacted);
  }

  /**
   * Redacts binary data, given as Latin-1. Word boundaries are ignored, because any adjacent byte may happen to be a
   * letter.
   */
  redactBinary(bytes: string): string {
    return without(this.#valuesAndWords, bytes);
  }
}

function without(values: SubstringSet, text: string): string {
  return values.replaceIn(text.replace(tokens, redacted), redacted);
}

/** Returns whether a value is the name of something, which paths, tables and pods also have, and no credential. */
function isName(key: string, value: string): boolean {
  const words = key.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toLowerCase();
  return keyOfName.test(words) && !keyOfCredential.test(words) && plainName.test(value);
}

/** A binary value does not survive the decoding as text, so its base64 counts as a value too. */
function textsOf(encoded: string): readonly string[] {
  const text = utf8Text(decodeBase64(encoded));
  return text.includes('\uFFFD') ? [text, encoded] : [text];
}

function formsOf(value: string): readonly string[] {
  const bytes = utf8(value);
  const text = utf8Text(bytes).trim();
  const inUrl = encodeURIComponent(text);
  const inForm = inUrl.replaceAll('%20', '+').replace(/[!'()~]/g, (sign) => `%${hexOf(sign)}`);
  return [text, encodeBase64(bytes), binaryText(bytes), JSON.stringify(text).slice(1, -1), inUrl, inForm];
}

function hexOf(character: string): string {
  return character.charCodeAt(0).toString(16).toUpperCase();
}
