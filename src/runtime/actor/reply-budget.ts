/**
 * Back-pressure for the large replies of a server. A reply takes memory from the time it is made until its client has
 * read it, so the server learns its size first, reserves that much room in this budget, and only then builds the reply.
 * The HTTPS gateway and the gRPC server use it.
 *
 * One connection can take a quarter of the room, and waiting connections take turns. A client with many connections can
 * still take everything, so replies that nobody reads are aborted while others wait. That room goes to the newest
 * requests, because the older ones probably come from the same client.
 */
import type { Effect } from './effect.ts';
import {
  abandonedReplyMs,
  mediumReplyBytes,
  smallReplyBytes,
  stalledReplyMs,
  unreadBytesMax,
  unreadBytesPerConnectionMax,
} from './limits.ts';

export const budgetTimer = 'reply-budget';
const checkMs = 500;

/** A request or a stream of a client. */
interface Call {
  readonly id: number;
  readonly connection: number;
  reservations: Set<Reservation> | null;
  /** For how long the client has read nothing. Only the time in which the room is scarce counts. */
  silentMs: number;
}

/** The reserved room for one reply. In the state `granted`, the server is building the reply. */
export interface Reservation {
  readonly number: number;
  readonly call: Call;
  readonly pool: Pool;
  readonly bytes: number;
  readonly granted: () => readonly Effect[];
  state: 'waiting' | 'granted' | 'sending' | 'released';
}

/** The room for replies of similar sizes. */
class Pool {
  readonly held = new Set<Reservation>();
  /** The waiting reservations of each connection. The first connection has the next turn. */
  readonly waiting = new Map<number, Set<Reservation>>();
  /**
   * For how long each connection has read none of its replies. HTTP/2 sends the streams of a connection one after
   * another, so a stream can be silent for long although its client reads as fast as it can.
   */
  readonly silentMsOf = new Map<number, number>();
  readonly #bytesOf = new Map<number, number>();
  bytes = 0;

  get isFull(): boolean {
    return this.bytes >= unreadBytesMax;
  }

  hasShareLeft(connection: number): boolean {
    return (this.#bytesOf.get(connection) ?? 0) < unreadBytesPerConnectionMax;
  }

  /** Returns the first reservation of each connection that waits only because the pool is full. */
  *candidates(): Generator<Reservation, undefined> {
    for (const [connection, [first]] of this.waiting)
      if (first !== undefined && this.hasShareLeft(connection)) yield first;
  }

  passSilence(durationMs: number): void {
    for (const connection of this.#bytesOf.keys())
      this.silentMsOf.set(connection, (this.silentMsOf.get(connection) ?? 0) + durationMs);
  }

  enqueue(reservation: Reservation): void {
    const { connection } = reservation.call;
    this.waiting.set(connection, (this.waiting.get(connection) ?? new Set<Reservation>()).add(reservation));
  }

  hold(reservation: Reservation): void {
    const { connection } = reservation.call;
    this.remove(reservation);
    const others = this.waiting.get(connection);
    if (others !== undefined && this.waiting.delete(connection)) this.waiting.set(connection, others);
    this.held.add(reservation);
    this.#count(connection, reservation.bytes);
  }

  remove(reservation: Reservation): void {
    const { connection } = reservation.call;
    if (this.held.delete(reservation)) this.#count(connection, -reservation.bytes);
    if (!this.#bytesOf.has(connection)) this.silentMsOf.delete(connection);
    const queue = this.waiting.get(connection);
    if (queue?.delete(reservation) === true && queue.size === 0) this.waiting.delete(connection);
  }

  #count(connection: number, change: number): void {
    const before = this.#bytesOf.get(connection) ?? 0;
    const bytes = before + change;
    // The replies to writes have no reservation and can exceed every limit. The count is capped, so that they do not
    // use up the room of this connection or of others.
    const countedMax = 2 * unreadBytesPerConnectionMax;
    this.bytes += Math.min(bytes, countedMax) - Math.min(before, countedMax);
    if (bytes === 0) this.#bytesOf.delete(connection);
    else this.#bytesOf.set(connection, bytes);
  }
}

export class ReplyBudget {
  readonly #abort: (call: number) => Effect;
  readonly #calls = new Map<number, Call>();
  readonly #medium = new Pool();
  readonly #large = new Pool();
  #reservations = 0;
  #isChecking = false;

  /** `abort` returns the effect that ends a call at once and drops its unsent bytes. */
  constructor(abort: (call: number) => Effect) {
    this.#abort = abort;
  }

  opened(id: number, connection: number): void {
    this.#calls.set(id, { id, connection, reservations: null, silentMs: 0 });
  }

  /** Releases the room of a call whose client has read everything or is gone. */
  closed(id: number): readonly Effect[] {
    const call = this.#calls.get(id);
    this.#calls.delete(id);
    return call === undefined ? [] : this.#releaseAll(call);
  }

  /** Releases the room of a call that stays open. */
  releaseAll(id: number): readonly Effect[] {
    const call = this.#calls.get(id);
    return call === undefined ? [] : this.#releaseAll(call);
  }

  /**
   * Calls `granted` when there is room for a reply, which may be at once, and never if the call closes before. `keep`
   * gets the reservation first, for a stream that has several.
   */
  reserve(
    id: number,
    bytes: number,
    granted: () => readonly Effect[],
    keep?: (reservation: Reservation) => void,
  ): readonly Effect[] {
    const call = this.#calls.get(id);
    if (call === undefined) return [];
    const reservation = this.#reservation(call, bytes, granted);
    keep?.(reservation);
    reservation.pool.enqueue(reservation);
    return [...this.#grant(reservation.pool), ...this.#checkLater()];
  }

  /**
   * Notes that the only reply of a call now waits for the client. A large one without a reservation, such as the
   * result of a write, takes its room even if there is none.
   */
  sending(id: number, bytes: number): readonly Effect[] {
    const call = this.#calls.get(id);
    if (call === undefined) return [];
    const [reserved] = call.reservations ?? [];
    if (reserved === undefined && bytes <= smallReplyBytes) return [];
    const reservation = reserved ?? this.#reservation(call, bytes, () => []);
    if (reserved === undefined) reservation.pool.hold(reservation);
    reservation.state = 'sending';
    return this.#checkLater();
  }

  /** Returns whether a call would get the room for a reply of medium size at once. */
  hasRoom(id: number): boolean {
    const connection = this.#calls.get(id)?.connection;
    return connection !== undefined && !this.#medium.isFull && this.#medium.hasShareLeft(connection);
  }

  /** Notes that the client has read something. */
  progressed(id: number): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    call.silentMs = 0;
    for (const reservation of call.reservations ?? []) noteReading(reservation);
  }

  release(reservation: Reservation): readonly Effect[] {
    noteReading(reservation);
    drop(reservation);
    return this.#grant(reservation.pool);
  }

  /** Handles `budgetTimer`: aborts the stalled replies whose room is needed. */
  check(): readonly Effect[] {
    this.#isChecking = false;
    const sending = [...this.#medium.held, ...this.#large.held].filter(({ state }) => state === 'sending');
    for (const call of new Set(sending.map((reservation) => reservation.call))) call.silentMs += checkMs;
    for (const pool of [this.#medium, this.#large]) pool.passSilence(checkMs);
    const effects = sending.flatMap((reservation) => this.#reclaim(reservation));
    return [...effects, ...this.#grant(this.#medium), ...this.#grant(this.#large), ...this.#checkLater()];
  }

  #reclaim({ call, pool, state }: Reservation): readonly Effect[] {
    const silentMs = Math.min(call.silentMs, pool.silentMsOf.get(call.connection) ?? 0);
    if (state !== 'sending' || silentMs < stalledReplyMs) return [];
    const competitors = pool.isFull
      ? [...pool.candidates()].filter((each) => each.call.connection !== call.connection)
      : [];
    const isAbandoned = silentMs >= abandonedReplyMs && pool.waiting.has(call.connection);
    if (competitors.length === 0 && !isAbandoned && !isOverdrawn(pool)) return [];
    this.#calls.delete(call.id);
    for (const reservation of call.reservations ?? []) drop(reservation);
    const message = 'a reply was aborted, because its client did not read it while other replies waited for memory';
    const effects: Effect[] = [this.#abort(call.id), { type: 'log', level: 'warn', message, fields: {} }];
    for (const competitor of competitors.sort((left, right) => right.number - left.number))
      if (!pool.isFull && competitor.state === 'waiting') effects.push(...admit(competitor));
    return effects;
  }

  #reservation(call: Call, bytes: number, granted: Reservation['granted']): Reservation {
    this.#reservations += 1;
    const pool = bytes <= mediumReplyBytes ? this.#medium : this.#large;
    // Otherwise a single huge reply with a slow reader would hold back all others.
    const counted = Math.min(bytes, unreadBytesPerConnectionMax);
    const reservation: Reservation = {
      number: this.#reservations,
      call,
      pool,
      bytes: counted,
      granted,
      state: 'waiting',
    };
    call.reservations ??= new Set();
    call.reservations.add(reservation);
    return reservation;
  }

  #releaseAll({ reservations }: Call): readonly Effect[] {
    if (reservations === null) return [];
    for (const reservation of reservations) {
      noteReading(reservation);
      drop(reservation);
    }
    return [...this.#grant(this.#medium), ...this.#grant(this.#large)];
  }

  #grant(pool: Pool): readonly Effect[] {
    const effects: Effect[] = [];
    while (!pool.isFull) {
      const { value: next } = pool.candidates().next();
      if (next === undefined) break;
      effects.push(...admit(next));
    }
    return effects;
  }

  #checkLater(): readonly Effect[] {
    const isScarce = [this.#medium, this.#large].some((pool) => pool.waiting.size > 0 || isOverdrawn(pool));
    if (this.#isChecking || !isScarce) return [];
    this.#isChecking = true;
    return [{ type: 'timer', key: budgetTimer, afterMs: checkMs }];
  }
}

function admit(reservation: Reservation): readonly Effect[] {
  reservation.pool.hold(reservation);
  reservation.state = 'granted';
  return reservation.granted();
}

function noteReading({ call, pool, state }: Reservation): void {
  if (state === 'sending') pool.silentMsOf.delete(call.connection);
}

function drop(reservation: Reservation): void {
  reservation.pool.remove(reservation);
  reservation.call.reservations?.delete(reservation);
  reservation.state = 'released';
}

/** Returns whether a pool is far above its limit, which only replies without a reservation can cause. */
function isOverdrawn({ bytes }: Pool): boolean {
  return bytes > 2 * unreadBytesMax;
}
