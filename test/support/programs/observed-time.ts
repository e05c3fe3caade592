/**
 * Checks when simulated time passes for a program with an open subscription. This depends on all resources that keep
 * the process running, so the program has its own process. A test runner would have timers of its own.
 */
import { deepEqual, ok } from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { Observable } from 'rxjs';
import { Cluster } from 'threemaster';

const options = { simulated: { seed: 1 }, masters: 3, nodes: 0, controllers: [] };
const ownFile = new URL(import.meta.url);

/** What `for await` over an Observable needs. */
async function* each<T>(source$: Observable<T>): AsyncGenerator<T> {
  const waiting: T[] = [];
  let wake = (): void => {};
  const subscription = source$.subscribe((item) => {
    waiting.push(item);
    wake();
  });
  try {
    for (;;) {
      const item = waiting.shift();
      if (item !== undefined) yield item;
      else await new Promise<void>((resolve) => (wake = resolve));
    }
  } finally {
    subscription.unsubscribe();
  }
}

/** A loop over what happens may read files and sleep in between. */
async function loop(sleepMs: number, stallMs = 0): Promise<object> {
  await using cluster = await Cluster.start(options);
  const seen: unknown[] = [];
  // As on a busy machine, the process gets no CPU right after it has subscribed.
  queueMicrotask(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs));
  for await (const { from, to } of each(cluster.messages$)) {
    seen.push([from, to, cluster.nowMs()]);
    if (seen.length === 20) break;
    if (seen.length % 5 > 0) continue;
    await readFile(ownFile);
    await delay(sleepMs);
  }
  return { seen, trace: cluster.traceHash() };
}

const usual = await loop(0);
deepEqual(await loop(40), usual);
deepEqual(await loop(0, 100), usual);

await using cluster = await Cluster.start(options);
ok(cluster.messages$ instanceof Observable, 'the program and the library have the same RxJS');
let seen = 0;
const subscription = cluster.messages$.subscribe(() => {
  seen += 1;
});
await cluster.store.put('key', 'value');
const before = [cluster.nowMs(), seen];
await delay(200);
await readFile(ownFile);
deepEqual([cluster.nowMs(), seen], before, 'time stands still while the program does something else');
await cluster.store.put('key', 'value');
ok(seen > (before[1] ?? 0));
subscription.unsubscribe();
