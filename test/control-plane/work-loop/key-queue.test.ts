/** The keys of a controller wait while one of its caches has no list. */
import { VirtualTimeScheduler } from 'rxjs';
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { KeyQueue } from '../../../src/control-plane/work-loop/key-queue.ts';

test('a delayed key comes back although a new cache had no list when its work ended', () => {
  const scheduler = new VirtualTimeScheduler();
  const caches = { haveSynced: true };
  const now = () => ({ monotonicMs: scheduler.now() });
  const queue = new KeyQueue(caches, { random: new Random(1), scheduler, now });
  const due = [];
  queue.dueKeys$.subscribe((key) => due.push(key));
  queue.add(['shop'], 1);
  queue.dispatchDueKeys();
  caches.haveSynced = false;
  queue.succeeded('shop', [], { afterMs: 10, because: queue.causeOf('shop') });
  caches.haveSynced = true;
  queue.dispatchDueKeys();
  scheduler.flush();
  expect(due).toEqual(['shop', 'shop']);
});
