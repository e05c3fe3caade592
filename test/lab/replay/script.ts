/** Writes the record of a run by hand: requests to the store and to actors, their replies, and events. */
import { utf8 } from '../../../src/base/bytes.ts';
import type { RunViolation } from '../../../src/lab/engine/core/violation.ts';
import { expiries } from '../../../src/lab/replay/core/expiries.ts';
import { ofPayload } from '../../../src/lab/replay/core/messages/actor-messages.ts';
import {
  ofStoreItem,
  ofStoreReply,
  ofStoreRequest,
  ofStoreWatch,
} from '../../../src/lab/replay/core/messages/store-messages.ts';
import type { Description, RunEvent, RunMessage, RunRecord } from '../../../src/lab/replay/core/run-message.ts';
import { rules } from '../../../src/lab/replay/core/selection.ts';
import { traceOf } from '../../../src/lab/replay/core/trace.ts';
import { namesInText } from '../../../src/lab/stress/core/names.ts';
import { prefixRange, singleKey } from '../../../src/store/mvcc/key-range.ts';
import { putOperation, rangeQuery } from '../../../src/store/mvcc/transaction.ts';

export const store = 'master-0/store';
export const [ann, bob, check] = ['main/client-0', 'main/client-1', 'main/bridge'];

interface PutOptions {
  readonly lease?: number;
  /** What happens in place of a reply. */
  readonly fate?: 'refused' | 'unconfirmed';
}

export class Script {
  readonly messages: RunMessage[] = [];
  readonly #events: RunEvent[] = [];
  readonly keys = new Map<string, { key: string; value: Uint8Array; modRevision: number; lease: number }>();
  revision = 1;
  nowMs = 0;

  get record(): RunRecord {
    const events = [...this.#events, ...expiries(this.messages)].toSorted((one, other) => one.after - other.after);
    return { messages: this.messages, events };
  }

  /** The remarks that accuse the cluster. */
  get accusations(): string[] {
    const { record } = this;
    return rules.flatMap((rule) => rule(record)).map(({ text }) => text);
  }

  send(from: string, to: string, { type, parts }: Description, more: Partial<RunMessage> = {}): number {
    const number = this.messages.length + 1;
    const names = parts.map(({ name }) => name);
    this.nowMs += 1;
    this.messages.push({ number, atMs: this.nowMs, from, to, type, parts, names, cause: 0, ...more });
    return number;
  }

  event(about: string, text: string): void {
    this.#events.push({ after: this.messages.length, atMs: this.nowMs, about, text });
  }

  /** Without a reply, the request stays unanswered. */
  request(from: string, request, reply, line?: string): void {
    const answers = this.send(from, store, ofStoreRequest(request), { line });
    if (reply !== null)
      this.send(store, from, ofStoreReply({ revision: this.revision, ...reply }, request), { answers });
  }

  put(from: string, key: string, value: string, { lease = 0, fate }: PutOptions = {}): void {
    const transaction = { compares: [], success: [putOperation(key, utf8(value), { lease })], failure: [] };
    if (fate !== 'refused') this.keys.set(key, { key, value: utf8(value), modRevision: ++this.revision, lease });
    const done = { type: 'transaction', succeeded: true, results: [{ type: 'put' }] };
    const reply = fate === 'refused' ? { type: 'failed', error: { code: 'noLeader' } } : fate ? null : done;
    this.request(from, { type: 'transaction', transaction }, reply, `app.ts:put-${/[a-z]+/.exec(key)}`);
  }

  /** A name that ends with a slash is a prefix. */
  get(from: string, name: string, serializable = false): void {
    const isPrefix = name.endsWith('/');
    const keyValues = [...this.keys.values()].filter(({ key }) => (isPrefix ? key.startsWith(name) : key === name));
    const query = rangeQuery(isPrefix ? prefixRange(name) : singleKey(name));
    this.request(from, { type: 'range', query, serializable }, { type: 'range', keyValues }, 'app.ts:get');
  }

  grant(from: string, id: number): void {
    this.request(from, { type: 'leaseGrant' }, { type: 'leaseGranted', id, ttlSeconds: 1 });
  }

  renew(from: string, id: number): void {
    this.request(from, { type: 'leaseKeepAlive', id }, { type: 'leaseKept', ttlSeconds: 1 });
  }

  /** `work` is what the actor does before it replies. */
  ask(from: string, actor: string, payload: unknown, work = () => {}, reply: Partial<RunMessage> = {}): void {
    const answers = this.send(from, actor, ofPayload('ask do', payload), { line: 'app.ts:ask' });
    work();
    this.send(actor, from, ofPayload('answer', undefined), { answers, ...reply });
  }

  /** Returns a function that sends an event of the watch. */
  watch(from: string, filter: object = {}): (type: 'put' | 'delete', key: string, revision: number) => void {
    const watch = this.send(
      from,
      store,
      ofStoreWatch({ options: { range: prefixRange(''), startRevision: 0, ...filter } }),
    );
    return (type, key, modRevision) => {
      const events = [{ type, keyValue: { key, value: utf8(''), version: 2, modRevision } }];
      this.send(store, from, ofStoreItem({ type: 'events', events }), { watch });
    };
  }

  /** Returns the lines of the trace of an error, by default that of the final check. */
  trace(text: string, more: Partial<RunViolation> = {}): string {
    const source = { file: 'app.ts', line: 1, code: 'assert()' };
    const violation = { claim: 'check: it is right', text, atMs: this.nowMs + 1, names: namesInText(text), source };
    return traceOf(this.record, { ...violation, ...more }).lines.join('\n');
  }
}

export function times(count: number, step: (index: number) => void): void {
  for (let index = 0; index < count; index += 1) step(index);
}
