/**
 * Sends server-sent events to one page. There is no queue: when the page can receive more, the sources are asked for
 * new data.
 */
import type { Http2ServerResponse } from 'node:http2';
import { type Observable, Subscription } from 'rxjs';

export interface EventSource {
  /** Emits when there may be new data. */
  readonly changes$: Observable<unknown>;
  /** Returns the data that this page has not received yet, and marks it as sent. Returns null if there is none. */
  readonly next: () => string | null;
}

/** Sends data from the sources until the page closes or a source ends. */
export function streamEvents(response: Http2ServerResponse, sources: Readonly<Record<string, EventSource>>): void {
  const subscription = new Subscription();
  let isFull = false;
  const pull = (): void => {
    for (const [name, { next }] of Object.entries(sources)) {
      if (isFull || response.destroyed) return;
      const data = next();
      if (data !== null) isFull = !response.write(`event: ${name}\ndata: ${data}\n\n`);
    }
  };
  response.writeHead(200, { 'content-type': 'text/event-stream' });
  // Shows the page that it is connected, before there is any data.
  response.write(': welcome\n\n');
  response.on('drain', () => {
    isFull = false;
    pull();
  });
  response.on('close', () => subscription.unsubscribe());
  const end = (): void => void response.end();
  for (const { changes$ } of Object.values(sources)) {
    subscription.add(changes$.subscribe({ next: pull, error: end, complete: end }));
  }
  pull();
}
