/**
 * Redacts the values of Secrets in the recorded messages of the store, so that traces do not show them. This is needed
 * once a client of etcd's API may have written them there.
 */
import { redacted } from '../../../../kubernetes/api/redaction.ts';
import { SecretValues } from '../../../../kubernetes/api/secret-values.ts';
import { operation } from '../../../../runtime/host/delivery/envelope.ts';
import type { SentMessage } from '../../../../runtime/host/inspector.ts';
import type { Part } from '../run-message.ts';

export class StoredSecrets {
  readonly #values = new SecretValues();
  /** The keys that have held a Secret's value. Raft log entries show only excerpts, which would not match the value. */
  readonly #keys = new Set<string>();
  #servesEtcd = false;

  /** Learns Secrets from a message, and returns its parts with their values redacted. Must see every message. */
  take({ from, envelope }: SentMessage, parts: readonly Part[]): readonly Part[] {
    // The operation of an envelope is at index 0, and the body of an ask at 6.
    if (envelope[0] === operation.ask) this.#values.addFromRequest(envelope[6].request);
    this.#servesEtcd ||= /^master-\d+\/etcd$/.test(from);
    return this.#servesEtcd ? parts.map((part) => this.#redacted(part)) : parts;
  }

  /** The text of a part can have half of a value, so it is replaced as a whole. */
  #redacted(part: Part): Part {
    const { text, content = '', whole = '', ...rest } = part;
    const hasSecret = [text, content, whole].some((each) => this.#values.redact(each) !== each);
    if (hasSecret) this.#keys.add(part.name);
    else if (part.type !== 'entry' || !this.#keys.has(part.name)) return part;
    const name = this.#values.redact(part.name);
    return { ...rest, name, related: [], text: `${name} ${redacted}`.trimStart() };
  }
}
