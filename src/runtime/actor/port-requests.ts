/**
 * Lets flows (flow.ts) send requests to a port, which is an actor's connection to I/O (port.ts). The requests are
 * queued until the actor takes them at the end of its turn, and the port's reply resumes the flow.
 */
import type { Effect } from './effect.ts';
import { type Flow, waitFor } from './flow.ts';

interface Numbered {
  readonly id: number;
}

export class PortRequests<Command extends Numbered, Event extends Numbered> {
  readonly #port: string;
  #lastId = 0;
  #queue: Command[] = [];
  /** The replies by number. Null until the reply has arrived. */
  readonly #replies = new Map<number, Event | null>();

  constructor(port: string) {
    this.#port = port;
  }

  /** Sends one request to the port. `make` gets the number of the request, and the reply has the same number. */
  *ask(make: (id: number) => Command): Flow<Event> {
    const [reply] = yield* this.askAll([make]);
    return reply as Event;
  }

  /** Sends several requests at once, and returns the replies in the order of the requests. */
  *askAll(makes: readonly ((id: number) => Command)[]): Flow<readonly Event[]> {
    const ids = makes.map((make) => this.#send(make));
    try {
      const replies: Event[] = [];
      for (const id of ids) replies.push(yield* this.#awaited(id));
      return replies;
    } finally {
      // Removes the replies also when the flow is cancelled.
      for (const id of ids) this.#replies.delete(id);
    }
  }

  #send(make: (id: number) => Command): number {
    this.#lastId += 1;
    this.#queue.push(make(this.#lastId));
    this.#replies.set(this.#lastId, null);
    return this.#lastId;
  }

  *#awaited(id: number): Flow<Event> {
    for (;;) {
      const reply = this.#replies.get(id);
      if (reply) return reply;
      yield* waitFor(this.#signalOf(id));
    }
  }

  /** Returns the requests that flows have asked in this turn. */
  takeCommands(): readonly Effect[] {
    if (this.#queue.length === 0) return [];
    return this.#queue.splice(0).map((command) => ({ type: 'io', port: this.#port, command }));
  }

  /** Takes a reply of the port. Returns the signal for which the flow waits. */
  take(event: Event): string {
    if (this.#replies.has(event.id)) this.#replies.set(event.id, event);
    return this.#signalOf(event.id);
  }

  #signalOf(id: number): string {
    return `${this.#port}:${id}`;
  }
}
