/**
 * Limits how many requests from nodes an API server works on at once. Without a limit, thousands of kubelets would hold
 * up leader elections, controllers and users until all requests time out. Lease renewals, Events and all other node
 * requests each have a priority level with its own seats (concurrent requests) and queue, so a heartbeat never waits
 * behind a status update. A request that has waited too long gets a 429 before it causes any work. Models the levels
 * `node-high` and `system` of API Priority and Fairness.
 */
import { assert } from '../../../base/assert.ts';
import { tooManyRequests } from '../../../kubernetes/api/status-errors.ts';
import type { ApiRequest } from '../../../kubernetes/protocol/apiserver.ts';
import { type Flow, waitFor } from '../../../runtime/actor/flow.ts';
import { levelQueueMax, levelSeats, queuedShareMax } from '../objects/limits.ts';

interface Ticket {
  readonly signal: string;
  readonly expiresAtMs: number;
  hasSeat: boolean;
}

class Level {
  readonly #queue = new Set<Ticket>();
  #freeSeats: number;

  constructor(seats: number) {
    this.#freeSeats = seats;
  }

  *run<Result>(ticket: Ticket, flow: Flow<Result>): Flow<Result> {
    try {
      if (this.#freeSeats > 0 && this.#queue.size === 0) this.#seat(ticket);
      else if (this.#queue.size < levelQueueMax) {
        this.#queue.add(ticket);
        yield* waitFor(ticket.signal);
      }
      if (!ticket.hasSeat) throw tooManyRequests('Too many requests, please try again later.', 1);
      return yield* flow;
    } finally {
      this.#queue.delete(ticket);
      if (ticket.hasSeat) this.#freeSeats += 1;
    }
  }

  /** Adds the signals of the requests that get a seat or have waited too long. */
  dequeue(nowMs: number, signals: string[]): void {
    for (const ticket of this.#queue) {
      if (nowMs < ticket.expiresAtMs) {
        if (this.#freeSeats === 0) return;
        this.#seat(ticket);
      }
      this.#queue.delete(ticket);
      signals.push(ticket.signal);
    }
  }

  #seat(ticket: Ticket): void {
    assert(this.#freeSeats > 0 && !ticket.hasSeat, 'a request takes one free seat');
    this.#freeSeats -= 1;
    ticket.hasSeat = true;
  }
}

export class PriorityLevels {
  readonly #leases = new Level(levelSeats.leases);
  readonly #others = new Level(levelSeats.others);
  readonly #events = new Level(levelSeats.events);
  #tickets = 0;

  /** Returns a flow that runs `flow` when the request has its turn, or throws StatusError TooManyRequests. */
  admit<Result>(request: ApiRequest, flow: Flow<Result>, nowMs: number, timeoutMs: number): Flow<Result> {
    const { credentials } = request;
    const isOfNode = credentials.type === 'component' && credentials.groups.includes('system:nodes');
    if (!isOfNode || request.type !== 'resource') return flow;
    this.#tickets += 1;
    const ticket = { signal: `seat:${this.#tickets}`, expiresAtMs: nowMs + timeoutMs * queuedShareMax, hasSeat: false };
    if (request.resource === 'leases') return this.#leases.run(ticket, flow);
    return (request.resource === 'events' ? this.#events : this.#others).run(ticket, flow);
  }

  /** Returns the signals of the flows whose wait is over. */
  takeSignals(nowMs: number): readonly string[] {
    const signals: string[] = [];
    for (const level of [this.#leases, this.#others, this.#events]) level.dequeue(nowMs, signals);
    return signals;
  }
}
