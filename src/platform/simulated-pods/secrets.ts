/** Keeps the values of Secrets and tokens out of traces, wherever a pod sends or logs them. */
import { utf8Text } from '../../base/bytes.ts';
import type { ResourceRequest } from '../../kubernetes/protocol/apiserver.ts';
import { operation } from '../../runtime/host/delivery/envelope.ts';
import type { SentMessage } from '../../runtime/host/inspector.ts';

export const redacted = '<redacted>';
/** A shorter value would match by chance. */
const lengthMin = 4;
const tokens = /\beyJ[\w-]+\.[\w-]+\.[\w-]*|(?<=\b(?:Bearer|Basic) )[\w.~+/=-]{8,}/g;

interface Secret {
  readonly data?: Readonly<Record<string, unknown>>;
  readonly stringData?: Readonly<Record<string, unknown>>;
}

export class Secrets {
  readonly #values = new Set<string>();

  /** Must be called with each message. */
  readonly learn = ({ envelope }: SentMessage): void => {
    const request = envelope[0] === operation.ask ? envelope[6].request : null;
    const { resource, body } = (request ?? {}) as Partial<ResourceRequest>;
    if (resource !== 'secrets' || body?.bytes === undefined) return;
    const { data, stringData } = (parsed(utf8Text(body.bytes)) ?? {}) as Secret;
    const plain = [
      ...Object.values(stringData ?? {}).map(String),
      ...Object.values(data ?? {}).map((encoded) => Buffer.from(String(encoded), 'base64').toString()),
    ];
    for (const value of plain.filter((each) => each.trim().length >= lengthMin))
      for (const form of formsOf(value)) this.#values.add(form);
  };

  redact(text: string): string {
    const longestFirst = [...this.#values].sort((one, other) => other.length - one.length);
    return longestFirst.reduce((rest, value) => rest.replaceAll(value, redacted), text.replace(tokens, redacted));
  }

  /** Returns a copy of plain data in which each string is redacted. */
  redactWithin(value: unknown): unknown {
    if (typeof value === 'string') return this.redact(value);
    if (Array.isArray(value)) return value.map((item) => this.redactWithin(item));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, this.redactWithin(each)]));
  }
}

function formsOf(value: string): readonly string[] {
  const bytes = Buffer.from(value);
  const text = bytes.toString().trim();
  return [
    text,
    bytes.toString('base64'),
    bytes.toString('latin1'),
    JSON.stringify(text).slice(1, -1),
    encodeURIComponent(text),
  ];
}

/** Returns the value of JSON, and any other string as it is. */
export function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
