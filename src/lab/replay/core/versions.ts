/**
 * Reconstructs the values that keys and objects have had during a recorded run from the store's replies and watch
 * events, so that the trace viewer can show an object before and after a message.
 */

import type { Body } from '../../../runtime/actor/protocol.ts';
import { type Envelope, operation } from '../../../runtime/host/delivery/envelope.ts';
import { isSingleKey } from '../../../store/mvcc/key-range.ts';
import type { RangeQuery, RangeResult, Transaction, TransactionResult } from '../../../store/mvcc/transaction.ts';
import type { WatchItem } from '../../../store/protocol/store.ts';
import type { StoreReply, StoreRequest } from '../../../store/replica/store-request.ts';
import { documentOf } from './messages/api-messages.ts';
import { valueText } from './messages/payload-tree.ts';
import { nameOfKey } from './messages/store-messages.ts';
import type { KeyHistories, KeyVersion } from './run-message.ts';

const secretsPrefix = '/registry/secrets/';

/** The values of Secrets are dropped here, so nothing that is made from the versions can contain them. */
export class KeyVersions {
  readonly #byName = new Map<string, Map<number, KeyVersion>>();
  /** A number for each hidden value, which shows when it changes. */
  readonly #hidden = new Map<string, number>();

  get histories(): KeyHistories {
    const inOrder = (versions: Iterable<KeyVersion>) => [...versions].sort((a, b) => a.revision - b.revision);
    return [...this.#byName].map(([name, versions]) => [name, inOrder(versions.values())]);
  }

  /** Takes the state of a key from a revision on. `name` replaces the name that the key has in traces. */
  add(key: string, revision: number, value: Uint8Array | string | null, seenIn: number, name = nameOfKey(key)): void {
    const versions = this.#byName.get(name) ?? new Map<number, KeyVersion>();
    if (versions.has(revision)) return;
    const text = value === null || typeof value === 'string' ? value : valueText(value);
    const shown = text !== null && key.startsWith(secretsPrefix) ? this.#withoutValues(text) : text;
    this.#byName.set(name, versions.set(revision, { revision, value: shown, seenIn }));
  }

  /** Takes the message with this number, which a store sends in response to `asked`. */
  takeResponse(number: number, envelope: Envelope, asked: Body): void {
    if (envelope[0] === operation.item && asked.type === 'watch') {
      const item = envelope[3] as WatchItem;
      for (const { type, keyValue } of item.type === 'events' ? item.events : [])
        this.add(keyValue.key, keyValue.modRevision, type === 'delete' ? null : keyValue.value, number);
    }
    if (envelope[0] !== operation.reply) return;
    const reply = envelope[2] as StoreReply;
    const request = asked.request as StoreRequest;
    if (reply.type === 'range' && request.type === 'range') this.#takeRead(request.query, reply, number);
    if (reply.type === 'transaction' && request.type === 'transaction')
      this.#takeResult(request.transaction, reply, reply.revision, number);
  }

  #takeRead({ keysOnly }: RangeQuery, { keyValues }: Pick<RangeResult, 'keyValues'>, number: number): void {
    for (const { key, modRevision, value } of keysOnly ? [] : keyValues) this.add(key, modRevision, value, number);
  }

  #takeResult({ success, failure }: Transaction, result: TransactionResult, revision: number, number: number): void {
    for (const [index, step] of (result.succeeded ? success : failure).entries()) {
      const done = result.results[index];
      if (step.type === 'put' && !step.ignoreValue) this.add(step.key, revision, step.value, number);
      if (step.type === 'deleteRange' && done?.type === 'deleteRange' && done.deleted > 0 && isSingleKey(step.range))
        this.add(step.range.start, revision, null, number);
      if (step.type === 'range' && done?.type === 'range') this.#takeRead(step.query, done.range, number);
      if (step.type === 'transaction' && done?.type === 'transaction')
        this.#takeResult(step.transaction, done, revision, number);
    }
  }

  /** Annotations are hidden too, because `kubectl apply` copies the whole Secret into one. */
  #withoutValues(text: string): string {
    const { data, type, metadata } = documentOf(text);
    const hide = (value: unknown): string | undefined => {
      if (value === undefined) return undefined;
      const json = JSON.stringify(value);
      if (!this.#hidden.has(json)) this.#hidden.set(json, this.#hidden.size + 1);
      return `(hidden value ${this.#hidden.get(json)})`;
    };
    const shown = { ...metadata, annotations: hide(metadata?.annotations), managedFields: undefined };
    return JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: shown, type, data: hide(data) });
  }
}
