/** Keeps the values of Secrets out of the store's messages, once a client of etcd's API may have written them there. */
import { redacted } from '../../../../kubernetes/api/redaction.ts';
import { SecretValues } from '../../../../kubernetes/api/secret-values.ts';
import { operation } from '../../../../runtime/host/delivery/envelope.ts';
import type { SentMessage } from '../../../../runtime/host/inspector.ts';
import type { Part } from '../run-message.ts';

export class StoredSecrets {
  readonly #values = new SecretValues();
  /** The keys that have had such a value. The entries of the log have only excerpts, which would not match. */
  readonly #keys = new Set<string>();
  #servesEtcd = false;

  /** Must be called with each message. Returns its parts, without the contents that have such a value. */
  take({ from, envelope }: SentMessage, parts: readonly Part[]): readonly Part[] {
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
