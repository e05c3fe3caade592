/** A slow page of a dashboard needs no queue: it gets the newest state when it can receive more. */
import type { Http2ServerResponse } from 'node:http2';
import { Writable } from 'node:stream';
import { Subject } from 'rxjs';
import { expect, test } from 'vitest';
import { streamEvents } from '../../../../src/additions/pages/dashboard/event-stream.ts';

/** Takes what is written only when it is told to. */
class SlowPage extends Writable {
  readonly taken: string[] = [];
  #takeNext = (): void => {};

  constructor() {
    super({ highWaterMark: 16 });
  }

  writeHead(): void {}

  override _write(part: Buffer, _encoding: string, done: () => void): void {
    this.taken.push(part.toString());
    this.#takeNext = done;
  }

  async read(): Promise<void> {
    this.#takeNext();
    await new Promise((resolve) => setImmediate(resolve));
  }
}

test('a slow client skips superseded updates, and a disconnected one is dropped', async () => {
  const page = new SlowPage();
  const changes$ = new Subject<void>();
  let state = 0;
  let asked = 0;
  const next = (): string => {
    asked += 1;
    return `state ${state}`;
  };
  streamEvents(page as unknown as Http2ServerResponse, { board: { changes$, next } });
  for (state = 1; state < 1_000; state += 1) changes$.next();
  expect(asked).toBeLessThan(3);
  expect(page.writableLength).toBeLessThan(100);
  while (page.writableLength > 0 && !page.taken.at(-1)?.includes('1000')) await page.read();
  expect(page.taken.at(-1)).toBe('event: board\ndata: state 1000\n\n');
  page.destroy();
  await new Promise((resolve) => page.on('close', resolve));
  expect(changes$.observed).toBe(false);
});
