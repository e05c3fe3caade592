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
      ...Object.values(data ?? {}).map((encoded) => utf8Text(decodeBase64(String(encoded)))),
    ];
    for (const value of plain.filter((each) => each.trim().length >= lengthMin))
      for (const form of formsOf(value)) this.#values.add(form);
  }

  redact(text: string): string {
    const longestFirst = [...this.#values].sort((one, other) => other.length - one.length);
    return longestFirst.reduce((rest, value) => rest.replaceAll(value, redacted), text.replace(tokens, redacted));
  }
}

function formsOf(value: string): readonly string[] {
  const bytes = utf8(value);
  const text = utf8Text(bytes).trim();
  return [text, encodeBase64(bytes), binaryText(bytes), JSON.stringify(text).slice(1, -1), encodeURIComponent(text)];
}
