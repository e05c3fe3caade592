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

const choices = (table: RouteTable, count: number): string[] =>
  Array.from({ length: count }, () => chosen(table) ?? '');

test('a connection gets any endpoint, with the others as fallbacks', () => {
  const table = tableOf(routeTo('a b c'));
  const orders = Array.from({ length: 100 }, () =>
    table
      .choose(key, 'x', 0)
      ?.map(({ host }) => host)
      .join(''),
  );
  expect(new Set(orders)).toEqual(new Set(['abc', 'bca', 'cab']));
});

test('a client that uses only every second connection still reaches both of two endpoints', () => {
  const used = choices(tableOf(routeTo('a b')), 100).filter((_, index) => index % 2 === 0);
  expect(new Set(used)).toEqual(new Set(['a', 'b']));
});

test('the seed decides the choices', () => {
  const choicesWith = (seed: number): string[] => choices(tableOf(routeTo('a b c'), seed), 50);
  expect(choicesWith(1)).toEqual(choicesWith(1));
  expect(choicesWith(1)).not.toEqual(choicesWith(2));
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
  const seenBy = (clientOf: (index: number) => string, fromMs: number, everyMs: number): number =>
    new Set(Array.from({ length: 100 }, (_, index) => chosen(table, clientOf(index), fromMs + index * everyMs))).size;
  expect(seenBy((index) => `client-${index}`, 0, 0)).toBe(3);
  expect(seenBy(() => 'x', 0, 999)).toBe(1);
  expect(seenBy(() => 'x', 100_000, 1_000)).toBe(3);
  const last = chosen(table, 'x', 200_000) ?? '';
  table.apply({ isWhole: false, set: [routeTo('a b c'.replace(last, 'd'), 1_000)], removed: [] });
  expect(chosen(table, 'x', 200_050)).not.toBe(last);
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
