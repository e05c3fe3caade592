/**
 * Lets a request take longer than the timeout of a single `ask`, up to the `patienceMs` that the client has set. After
 * half of the ask's timeout, the client gets an interim response (status 102) with a ticket, and asks again with
 * `collect`. In this way, it can tell a slow request from a lost one or from a server that hangs. The client's side is
 * src/kubernetes/client/exchange.ts.
 */
import { timeout } from '../../../kubernetes/api/status-errors.ts';
import type { ApiResponse } from '../../../kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { RequestId } from '../../../runtime/actor/input.ts';
import { errorResponse } from '../objects/calls/handler-result.ts';
import type { RequestEnvironment } from '../requests/environment.ts';

const timerPrefix = 'slow-call:';
/** An ask that ends this close to the time limit of its request is the last one. */
const roundingMs = 10;

/** An ask that waits for the response. */
interface Waiter {
  readonly ask: RequestId;
  readonly sinceMs: number;
  readonly timeoutMs: number;
}

interface SlowCall {
  /** The ask that has brought the request. */
  readonly id: RequestId;
  /** The time limit of the request. */
  readonly endMs: number;
  /** The store replica that was in use when the request arrived. */
  readonly replica: string;
  /** `unreported`: no interim response is sent to this ask. `reported`: it was sent, and no ask waits. */
  phase: 'awaited' | 'unreported' | 'reported';
  waiter: Waiter;
  /** The response, if it was ready while no ask waited. */
  response: ApiResponse | null;
}

export class SlowCalls {
  readonly #environment: RequestEnvironment;
  readonly #giveUp: (id: RequestId) => readonly Effect[];
  readonly #calls = new Map<RequestId, SlowCall>();

  /** `giveUp` ends a request as if its time limit had passed. */
  constructor(environment: RequestEnvironment, giveUp: (id: RequestId) => readonly Effect[]) {
    this.#environment = environment;
    this.#giveUp = giveUp;
  }

  /** Begins to keep the request of an ask with the given timeout. */
  add(id: RequestId, timeoutMs: number, limitMs: number): Effect {
    const { replicas, stamp } = this.#environment;
    const waiter = { ask: id, sinceMs: stamp.monotonicMs, timeoutMs };
    const replica = replicas.current(stamp.monotonicMs);
    this.#calls.set(id, { id, endMs: waiter.sinceMs + limitMs, replica, phase: 'awaited', waiter, response: null });
    return timer(id, timeoutMs / 2);
  }

  /** Replies to the ask that waits for a request, or keeps the response for the next one. */
  respond(id: RequestId, response: ApiResponse): readonly Effect[] {
    const call = this.#calls.get(id);
    if (call === undefined) return [reply(id, response)];
    if (call.phase !== 'reported') return [reply(call.waiter.ask, response), this.#forget(id)];
    call.response = response;
    return [];
  }

  collect(ask: RequestId, ticket: string, timeoutMs: number): readonly Effect[] {
    const call = this.#calls.get(Number.parseInt(ticket, 10) as RequestId);
    if (call === undefined || ticket !== ticketOf(call)) {
      return [reply(ask, errorResponse(timeout('the API server has given up the request')))];
    }
    call.phase = 'awaited';
    call.waiter = { ask, sinceMs: this.#environment.stamp.monotonicMs, timeoutMs };
    return call.response === null ? [timer(call.id, timeoutMs / 2)] : this.respond(call.id, call.response);
  }

  /** Returns the request that a cancelled ask has waited for. */
  requestOf(ask: RequestId): RequestId {
    for (const { id, waiter } of this.#calls.values()) if (waiter.ask === ask) return id;
    return ask;
  }

  /** Handles a timer; returns null if it belongs to no request. */
  timer(key: string): readonly Effect[] | null {
    if (!key.startsWith(timerPrefix)) return null;
    const call = this.#calls.get(Number(key.slice(timerPrefix.length)) as RequestId);
    if (call === undefined) return [];
    const { id, endMs, phase, waiter } = call;
    if (phase !== 'awaited') return [...this.#giveUp(id), this.#forget(id)];
    if (this.#mayBeStuck(call) || endMs < waiter.sinceMs + waiter.timeoutMs + roundingMs) {
      call.phase = 'unreported';
      return [timer(id, waiter.timeoutMs / 2)];
    }
    call.phase = 'reported';
    return [reply(waiter.ask, { ...interim, ticket: ticketOf(call) }), timer(id, waiter.timeoutMs)];
  }

  /** If the replica is silent or has been replaced, the request may be lost there, and the sender should not wait. */
  #mayBeStuck({ replica, waiter }: SlowCall): boolean {
    const { contact, replicas, stamp, webhookClient } = this.#environment;
    if (webhookClient.isWaiting) return false;
    return !contact.hasRepliedSince(waiter.sinceMs) || replicas.current(stamp.monotonicMs) !== replica;
  }

  #forget(id: RequestId): Effect {
    this.#calls.delete(id);
    return { type: 'cancelTimer', key: timerPrefix + id };
  }
}

const interim: ApiResponse = { status: 102, contentType: '', bytes: new Uint8Array(), warnings: [], headers: {} };

/** Returns a ticket such as `17@5230`. The timestamp invalidates it after a restart, when request ids are reused. */
function ticketOf({ id, waiter }: SlowCall): string {
  return `${id}@${waiter.sinceMs}`;
}

function timer(id: RequestId, afterMs: number): Effect {
  return { type: 'timer', key: timerPrefix + id, afterMs: Math.ceil(afterMs) };
}

function reply(request: RequestId, body: ApiResponse): Effect {
  return { type: 'reply', request, body };
}
