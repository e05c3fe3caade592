/**
 * Sends gRPC calls to the members of an external etcd, with failover. All calls go to one member until it does not
 * respond or has no leader, then to the next one. A call is retried there only if that is harmless.
 */
import type { MonotonicMs } from '../../src/base/brand.ts';
import { FailoverList } from '../../src/base/failover-list.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { GrpcClientCommand, GrpcClientEvent } from '../../src/runtime/ports/grpc-client-port.ts';
import type { EtcdCall } from '../../src/store/etcd/client/calls.ts';
import { type FailedCall, isMemberSuspect, storeErrorOf } from '../../src/store/etcd/client/failure.ts';
import { connectionProblem } from '../../src/store/etcd/client/suitability.ts';
import type { StoreReply } from '../../src/store/replica/store-request.ts';

type Reader = (event: GrpcClientEvent, nowMs: MonotonicMs) => readonly Effect[];

/** How long one of several members may take to respond to a call that can be repeated. */
const memberTimeoutMs = 1_000;

export interface StreamReader {
  received(bytes: Uint8Array): readonly Effect[];
  failed(failure: FailedCall): readonly Effect[];
}

export class Members {
  readonly #endpoints: FailoverList;
  readonly #readers = new Map<number, Reader>();
  /** Called when calls go to another member from now on. */
  readonly #onMove: () => readonly Effect[];
  #lastCall = 0;
  /** The reason why each member did not respond to its last call. Members that respond are absent. */
  readonly #troubles = new Map<string, string>();

  constructor(endpoints: readonly string[], onMove: () => readonly Effect[]) {
    this.#endpoints = new FailoverList(endpoints);
    this.#onMove = onMove;
  }

  /** The member that gets the next call. */
  get current(): string {
    return this.#endpoints.current;
  }

  /** Sends a call and passes the reply to `onReply`. */
  ask(
    call: EtcdCall,
    endMs: number,
    nowMs: MonotonicMs,
    onReply: (reply: StoreReply) => readonly Effect[],
    triesLeft = this.#endpoints.members.length,
  ): readonly Effect[] {
    const { method, bytes, isRepeatable } = call;
    const endpoint = this.current;
    const leftMs = Math.max(1, endMs - nowMs);
    const timeoutMs = isRepeatable && triesLeft > 1 ? Math.min(memberTimeoutMs, leftMs / 2) : leftMs;
    const number = this.#begin((event, thenMs) => {
      this.#readers.delete(event.call);
      if (event.type !== 'failed') return [...this.#note(endpoint, null), ...onReply(call.read(event.bytes))];
      const moved = this.#failed(endpoint, event);
      const mayRetry = triesLeft > 1 && isMemberSuspect(event) && (isRepeatable || !event.isSent);
      if (mayRetry) return [...moved, ...this.ask(call, endMs, thenMs, onReply, triesLeft - 1)];
      return [...moved, ...onReply({ type: 'failed', error: storeErrorOf(event) })];
    });
    return [grpc({ type: 'call', call: number, endpoint, method, bytes, timeoutMs })];
  }

  /** Opens a stream at the current member. `call` is its number. */
  open(method: string, bytes: Uint8Array, reader: StreamReader): { readonly call: number; readonly effect: Effect } {
    const endpoint = this.current;
    const call = this.#begin((event) => {
      if (event.type === 'received') return [...this.#note(endpoint, null), ...reader.received(event.bytes)];
      this.#readers.delete(event.call);
      if (event.type !== 'failed') return [];
      return [...this.#failed(endpoint, event), ...reader.failed(event)];
    });
    // Without a leader, the member would never send an event.
    const metadata = { hasleader: 'true' };
    return { call, effect: grpc({ type: 'open', call, endpoint, method, bytes, metadata }) };
  }

  cancel(call: number): readonly Effect[] {
    return this.#readers.delete(call) ? [grpc({ type: 'cancel', call })] : [];
  }

  take(event: GrpcClientEvent, nowMs: MonotonicMs): readonly Effect[] {
    return this.#readers.get(event.call)?.(event, nowMs) ?? [];
  }

  #begin(reader: Reader): number {
    this.#lastCall += 1;
    this.#readers.set(this.#lastCall, reader);
    return this.#lastCall;
  }

  #failed(endpoint: string, failure: FailedCall): readonly Effect[] {
    if (!isMemberSuspect(failure)) return [];
    const noted = this.#note(endpoint, connectionProblem(failure.message));
    if (endpoint !== this.current || this.#endpoints.members.length === 1) return noted;
    this.#endpoints.next(endpoint);
    return [...noted, ...this.#onMove()];
  }

  /** Logs when a member stops responding or has another reason for it, and when it responds again. */
  #note(endpoint: string, trouble: string | null): readonly Effect[] {
    if ((this.#troubles.get(endpoint) ?? null) === trouble) return [];
    if (trouble === null) {
      this.#troubles.delete(endpoint);
      return [{ type: 'log', level: 'info', message: 'the etcd responds', fields: { endpoint } }];
    }
    this.#troubles.set(endpoint, trouble);
    const fields = { endpoint, error: trouble };
    return [{ type: 'log', level: 'warn', message: 'a member of the etcd does not respond', fields }];
  }
}

function grpc(command: GrpcClientCommand): Effect {
  return { type: 'io', port: 'grpc', command };
}
