/** Keeps the values of Secrets and tokens out of traces, wherever a pod sends or logs them. */
import { SecretValues } from '../../../kubernetes/api/secret-values.ts';
import { operation } from '../../../runtime/host/delivery/envelope.ts';
import type { SentMessage } from '../../../runtime/host/inspector.ts';

export { redacted } from '../../../kubernetes/api/redaction.ts';

export class Secrets extends SecretValues {
  /** Collects the values of Secrets from requests, which are the bodies of asks. Must see every message. */
  readonly learn = ({ envelope }: SentMessage): void => {
    if (envelope[0] === operation.ask) this.addFromRequest(envelope[6].request);
  };

  /** Returns a copy of plain data in which each string is redacted. */
  redactWithin(value: unknown): unknown {
    if (typeof value === 'string') return this.redact(value);
    if (Array.isArray(value)) return value.map((item) => this.redactWithin(item));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, this.redactWithin(each)]));
  }
}

/** Returns the value of JSON, and any other string as it is. */
export function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
