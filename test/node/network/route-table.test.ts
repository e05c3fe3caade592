/** The endpoint of the next connection. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import type { Route } from '../../../src/kubernetes/ports/routes.ts';
import { RouteTable } from '../../../src/node/network/route-table.ts';

const key = 'tcp 127.200.0.9:80';

function routeTo(hosts: string, affinityMs = 0): Route {
  const endpoints = hosts.split(' ').filter((host) => host !== '');
  return {
    protocol: 'tcp',
    host: '127.200.0.9',
    port: 80,
    endpoints: endpoints.map((host) => ({ host, port: 1 })),
    affinityMs,
  };
}

function tableOf(route: Route, seed = 1): RouteTable {
  const table = new RouteTable(new Random(seed));
  table.apply({ isWhole: true, set: [route], removed: [] });
  return table;
}

const chosen = (table: RouteTable, client = 'x', nowMs = 0): string | undefined =>
  table.choose(key, client, nowMs)?.[0]?.host;

test('connections are balanced round robin, with the other endpoints as fallbacks', () => {
  const table = tableOf(routeTo('a b c'));
  const orders = Array.from({ length: 3 }, () =>
    table
      .choose(key, 'x', 0)
      ?.map(({ host }) => host)
      .join(''),
  );
  expect(orders.toSorted()).toEqual(['abc', 'bca', 'cab']);
  expect(chosen(table)).toBe(orders[0]?.[0]);
});

test('round robin starts at an arbitrary endpoint', () => {
  const firsts = Array.from({ length: 50 }, (_, seed) => chosen(tableOf(routeTo('a b c'), seed)));
  expect(new Set(firsts).size).toBe(3);
});

test('distinguishes a Service without endpoints from an unknown one', () => {
  const table = tableOf(routeTo(''));
  expect(table.choose(key, 'x', 0)).toEqual([]);
  expect(table.choose('tcp 127.200.0.9:81', 'x', 0)).toBeUndefined();
  table.apply({ isWhole: false, set: [], removed: [key] });
  expect(table.choose(key, 'x', 0)).toBeUndefined();
});

test('with session affinity a client stays until it was silent for too long, or its endpoint is gone', () => {
  const table = tableOf(routeTo('a b c', 1_000));
  const first = chosen(table, 'x', 0);
  const other = chosen(table, 'y', 0);
  expect(other).not.toBe(first);
  expect([chosen(table, 'x', 900), chosen(table, 'x', 1_800)]).toEqual([first, first]);
  expect(chosen(table, 'x', 2_800)).not.toBe(first);
  const last = chosen(table, 'x', 2_900) ?? '';
  table.apply({ isWhole: false, set: [routeTo('a b c'.replace(last, 'd'), 1_000)], removed: [] });
  expect(chosen(table, 'x', 2_950)).not.toBe(last);
});

test('a whole table replaces the former one', () => {
  const table = tableOf(routeTo('a'));
  table.apply({ isWhole: true, set: [{ ...routeTo('b'), port: 81 }], removed: [] });
  expect(table.routes().map(({ port }) => port)).toEqual([81]);
});

test('a client outside the source ranges gets no endpoint', () => {
  const table = tableOf({ ...routeTo('a b'), sources: ['10.1.0.0/16', '127.0.0.1'] });
  expect(chosen(table, '10.1.2.3')).toBeDefined();
  expect(chosen(table, '127.0.0.1')).toBeDefined();
  expect(table.choose(key, '10.2.0.1', 0)).toEqual([]);
  expect(table.choose(key, '127.0.0.2', 0)).toEqual([]);
});
