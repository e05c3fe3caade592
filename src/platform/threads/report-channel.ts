/**
 * Carries a worker thread's events, such as "actor started" or "actor crashed", to the main thread in batches.
 * Actor messages use other ports, and ports have no common order. So a thread of users' actors flushes its events
 * before it sends messages, and the main thread reads them before it processes messages. That way, the cluster already
 * knows of an actor's start or crash when the program learns of it from a message.
 */
import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { ThreadEvent } from '../../runtime/host/thread-event.ts';
import { setImmediate } from '../system/real-immediates.ts';

export interface ReportEnd {
  readonly port: MessagePort;
  /** One cell that counts the batches, because reading it costs less than asking the port. */
  readonly posted: Int32Array;
}

export class ReportSender {
  readonly #end: ReportEnd;
  #waiting: ThreadEvent[] = [];

  constructor(end: ReportEnd) {
    this.#end = end;
  }

  readonly report = (event: ThreadEvent): void => {
    if (this.#waiting.length === 0) setImmediate(this.flush);
    this.#waiting.push(event);
    // The stop hook runs next, and can block the thread.
    if (event.type === 'retired') this.flush();
  };

  readonly flush = (): void => {
    if (this.#waiting.length === 0) return;
    this.#end.port.postMessage(this.#waiting);
    this.#waiting = [];
    Atomics.add(this.#end.posted, 0, 1);
  };
}

export class ReportReceiver {
  readonly senderEnd: ReportEnd;
  readonly #port: MessagePort;
  readonly #onEvent: (event: ThreadEvent) => void;
  #received = 0;

  constructor(onEvent: (event: ThreadEvent) => void) {
    const { port1, port2 } = new MessageChannel();
    this.senderEnd = { port: port2, posted: new Int32Array(new SharedArrayBuffer(4)) };
    this.#port = port1.on('message', (events: readonly ThreadEvent[]) => this.#take(events));
    this.#onEvent = onEvent;
  }

  /** Delivers the events that were flushed before this call. */
  catchUp(): void {
    // The cell wraps around at 32 bits.
    for (let left = (Atomics.load(this.senderEnd.posted, 0) - this.#received) | 0; left > 0; left -= 1)
      this.#take(receiveMessageOnPort(this.#port)?.message ?? []);
  }

  close(): void {
    this.#port.close();
  }

  #take(events: readonly ThreadEvent[]): void {
    this.#received += 1;
    for (const event of events) this.#onEvent(event);
  }
}
