/** The order in which an API server sends the long lists of the cluster's own actors. */
import { expect, test } from 'vitest';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import type { CacheEntry } from '../../../src/control-plane/apiserver/objects/cache/cache-entry.ts';
import type { WatchPlan } from '../../../src/control-plane/apiserver/objects/calls/handler-result.ts';
import type { RequestEnvironment } from '../../../src/control-plane/apiserver/requests/environment.ts';
import type { OpenRequest } from '../../../src/control-plane/apiserver/requests/metrics/request-metrics.ts';
import { WatchHub } from '../../../src/control-plane/apiserver/requests/watches/watch-hub.ts';
import type { ApiStreamItem } from '../../../src/kubernetes/protocol/apiserver.ts';
import type { FlowRunner } from '../../../src/runtime/actor/flow-runner.ts';
import type { StreamId } from '../../../src/runtime/actor/input.ts';

let renderings = 0;
const entries = Array.from({ length: 4_000 }, (_, index) => ({
  key: String(10_000 + index),
  createRevision: index,
  get bytes(): Uint8Array {
    renderings += 1;
    return utf8(this.key);
  },
})) as CacheEntry[];
const stored = { prefix: '/registry/pods/', info: { group: '', resource: 'pods' } };
const form = { key: 'object', output: 'object', served: { stored, custom: null } };
const selection = { namespace: '', name: '', fields: { requirements: [] } };
const counted = { sent: () => {}, ended: () => {} } as unknown as OpenRequest;

/** A hub with lists of the same objects. */
class Lists {
  readonly #hub = new WatchHub({} as RequestEnvironment, {} as FlowRunner);
  readonly #received: string[][] = [];
  readonly chunks = new Set<ApiStreamItem>();

  /** Returns the keys that the client has received so far. */
  open({ credit = 10_000, ...own }: Partial<WatchPlan> & { credit?: number } = {}): string[] {
    const plan = { form, selection, frames: entries, isInternal: true, ...own } as WatchPlan;
    const keys: string[] = [];
    this.#hub.attach((this.#received.push(keys) - 1) as StreamId, plan, credit, counted);
    return keys;
  }

  /** Returns the number of flushes. */
  flushUntil(isDone: () => boolean, beforeEach: () => unknown = () => {}): number {
    let count = 0;
    for (; !isDone(); count += 1) {
      expect(count).toBeLessThan(entries.length);
      beforeEach();
      for (const effect of this.#hub.flush()) if (effect.type === 'emit') this.#take(effect.stream, effect.body);
    }
    return count;
  }

  #take(stream: number, body: unknown): void {
    const item = body as ApiStreamItem;
    if (item.type !== 'chunk') return;
    this.chunks.add(item);
    this.#received[stream]?.push(...(utf8Text(item.bytes).match(/\d+/g) ?? []));
  }
}

const isWhole = (keys: readonly string[]): boolean => keys.length === entries.length;

function alone(): { flushes: number; chunks: number } {
  const lists = new Lists();
  const keys = lists.open();
  return { flushes: lists.flushUntil(() => isWhole(keys)), chunks: lists.chunks.size };
}

test('lists that begin at different times and differ in a few objects share most of their chunks', () => {
  const lists = new Lists();
  const selections = [entries, entries.filter((_, index) => index % 500 !== 7), entries, entries];
  const before = renderings;
  const all = selections.map((frames) => {
    const keys = lists.open({ frames });
    lists.flushUntil(() => keys.length > 0);
    return keys;
  });
  lists.flushUntil(() => all.every((keys) => keys.at(-1) === entries.at(-1)?.key));
  expect(all).toEqual(selections.map((listed) => listed.map(({ key }) => key)));
  expect(renderings - before).toBeLessThan(1.2 * entries.length);
  expect(lists.chunks.size).toBeLessThan(1.2 * alone().chunks);
});

test('the list of the scheduler comes before those of other actors, but not before those of external clients', () => {
  const lists = new Lists();
  const [controller, external] = [lists.open(), lists.open({ isInternal: false })];
  const scheduler = lists.open({ isOfScheduler: true });
  expect(lists.flushUntil(() => isWhole(scheduler))).toBeLessThanOrEqual(alone().flushes);
  expect([controller.length, external.length]).toEqual([0, entries.length]);
  lists.flushUntil(() => isWhole(controller));
});

test.each([false, true])('a list ends although new ones keep beginning (of the scheduler: %s)', (isOfScheduler) => {
  const lists = new Lists();
  const first = lists.open();
  lists.flushUntil(() => first.length > 1_000);
  const flushes = lists.flushUntil(
    () => isWhole(first),
    () => lists.open({ isOfScheduler, frames: entries.slice(0, 500) }),
  );
  expect(flushes).toBeLessThan(6 * alone().flushes);
});

test('lists that advance together end in different flushes', () => {
  const lists = new Lists();
  const all = [lists.open(), lists.open(), lists.open()];
  lists.flushUntil(() => all.some(isWhole));
  expect(all.filter(isWhole)).toHaveLength(1);
  expect(lists.flushUntil(() => all.every(isWhole))).toBe(2);
});

test('no list waits for a client that does not read', () => {
  const lists = new Lists();
  lists.open({ credit: 2 });
  lists.open({ credit: 2, isOfScheduler: true });
  const keys = lists.open();
  expect(lists.flushUntil(() => isWhole(keys))).toBeLessThanOrEqual(alone().flushes + 2);
});
