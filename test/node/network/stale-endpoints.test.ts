import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { type RouteChanges, routeKey } from '../../../src/kubernetes/ports/routes.ts';
import type { ServiceEndpoint } from '../../../src/node/network/service-endpoint.ts';
import { removalDelayMs, StaleEndpoints } from '../../../src/node/network/stale-endpoints.ts';

const address = { protocol: 'tcp', host: '10.96.0.9', port: 80 } as const;

/** Only the endpoint `master` is not a pod. */
function routeTo(...hosts: string[]): RouteChanges<ServiceEndpoint> {
  const endpoints = hosts.map((host) => ({ host, port: 80, pod: host === 'master' ? null : {} }) as ServiceEndpoint);
  return { isWhole: false, set: [{ ...address, affinityMs: 0, endpoints }], removed: [] };
}

const hostsOf = (changes: RouteChanges | null) => changes?.set[0]?.endpoints.map(({ host }) => host);

test('each pod stays until its own removal, in any order, and other endpoints leave at once', () => {
  const stale = new StaleEndpoints();
  stale.take(routeTo('a', 'b', 'master'));
  const first = stale.take(routeTo('b', 'c'));
  const second = stale.take(routeTo('c'));
  expect([hostsOf(first.now), hostsOf(second.now)]).toEqual([
    ['b', 'c', 'a'],
    ['c', 'a', 'b'],
  ]);
  expect(hostsOf(stale.remove(second.kept))).toEqual(['c', 'a']);
  expect(hostsOf(stale.remove(first.kept))).toEqual(['c']);
});

test('a late removal takes away no pod that has returned, and brings back no route', () => {
  const stale = new StaleEndpoints();
  stale.take(routeTo('a'));
  const first = stale.take(routeTo());
  expect(hostsOf(stale.take(routeTo('a')).now)).toEqual(['a']);
  expect(stale.remove(first.kept)).toBeNull();
  const second = stale.take(routeTo());
  stale.take({ isWhole: false, set: [], removed: [routeKey(address)] });
  expect(stale.remove(second.kept)).toBeNull();
});

test('a removal waits for the end of the sync period that the previous change began, and for a second at most', () => {
  const random = new Random(1);
  const delaysAfter = (sinceChangeMs: number): number[] =>
    Array.from({ length: 500 }, () => removalDelayMs(sinceChangeMs, random));
  expect(Math.min(...delaysAfter(10))).toBe(990);
  expect(Math.min(...delaysAfter(5_000))).toBeLessThan(100);
  expect(Math.max(...delaysAfter(0), ...delaysAfter(5_000))).toBe(1_000);
});
