/**
 * Changes of Services and EndpointSlices in any order. A client that follows the changes gets the same routes as one
 * that reads the current state.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { equalJson } from '../../../src/kubernetes/api/json/json.ts';
import { routeKey } from '../../../src/kubernetes/ports/routes.ts';
import { RouteFeed } from '../../../src/node/network/route-feed.ts';
import { RouteTable } from '../../../src/node/network/route-table.ts';
import type { ServiceEndpoint } from '../../../src/node/network/service-endpoint.ts';
import { podRoutes, type ServiceRoute } from '../../../src/node/network/service-routes.ts';
import { type ServiceState, ServiceTable } from '../../../src/node/network/service-table.ts';
import { service, slice } from './services.ts';

const place = { nodeName: 'n0', zone: 'z0' };
const routesOf = (state: ServiceState) => podRoutes(state, place);
const names = ['a', 'b', 'c'];

const sketch = fc.record({
  ip: fc.constantFrom('p0', 'p1', 'p2', 'p3'),
  node: fc.constantFrom('n0', 'n1'),
  ready: fc.boolean(),
  draining: fc.boolean(),
});
const change = fc.oneof(
  fc.record({
    type: fc.constant('service' as const),
    name: fc.constantFrom(...names),
    // Addresses that two Services may claim.
    externalIPs: fc.subarray(['x', 'y']),
    isLocal: fc.boolean(),
  }),
  fc.record({ type: fc.constant('serviceGone' as const), name: fc.constantFrom(...names) }),
  fc.record({
    type: fc.constant('slice' as const),
    name: fc.constantFrom('s0', 's1', 's2'),
    owner: fc.constantFrom(...names),
    endpoints: fc.array(sketch, { maxLength: 4 }),
  }),
  fc.record({ type: fc.constant('sliceGone' as const), name: fc.constantFrom('s0', 's1', 's2') }),
  fc.record({ type: fc.constant('turn' as const) }),
);

test('incremental changes add up to the full route table', async () => {
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 40 }), (changes) => {
      const services = new ServiceTable();
      const slices = new Map<string, ReturnType<typeof slice>>();
      const feed = new RouteFeed(routesOf);
      const table = new RouteTable<ServiceEndpoint>(new Random(1));
      const endTurn = (): void => {
        const told = feed.take(services.takeChanged());
        if (told !== null) table.apply(told);
      };
      for (const each of changes) {
        if (each.type === 'service') {
          const policy = each.isLocal ? 'Local' : 'Cluster';
          const spec = { clusterIP: each.name, externalIPs: each.externalIPs, internalTrafficPolicy: policy } as const;
          services.setService(service(spec, each.name));
        } else if (each.type === 'serviceGone') services.deleteService(service({}, each.name));
        else if (each.type === 'slice') {
          const next = slice(each.endpoints, each.name, each.owner);
          services.setSlice(next, slices.get(each.name));
          slices.set(each.name, next);
        } else if (each.type === 'sliceGone') {
          const known = slices.get(each.name);
          if (known !== undefined) services.deleteSlice(known);
          slices.delete(each.name);
        } else endTurn();
      }
      endTurn();
      const claimed = services.states().flatMap((state) => routesOf(state));
      const keys = new Set(claimed.map(routeKey));
      expect(new Set(table.routes().map(routeKey))).toEqual(keys);
      const isClaimed = (route: ServiceRoute): boolean => claimed.some((each) => equalJson(each, route));
      expect(table.routes().every(isClaimed)).toBe(true);
    }),
  );
});

test('10,000 connections spread evenly', async () => {
  await fc.assert(
    fc.property(fc.integer(), fc.integer({ min: 1, max: 40 }), (seed, count) => {
      const table = new RouteTable(new Random(seed));
      const endpoints = Array.from({ length: count }, (_, index) => ({ host: `p${index}`, port: 1 }));
      const route = { protocol: 'tcp', host: 's', port: 80, affinityMs: 0 } as const;
      table.apply({ isWhole: true, set: [{ ...route, endpoints }], removed: [] });
      const hits = new Map<string, number>();
      for (let connection = 0; connection < 10_000; connection += 1) {
        const host = table.choose('tcp s:80', 'x', connection)?.[0]?.host ?? '';
        hits.set(host, (hits.get(host) ?? 0) + 1);
      }
      expect(hits.size).toBe(count);
      const mean = 10_000 / count;
      // The standard deviation is below the root of the mean, and chance exceeds seven of them once in 10^10 times.
      for (const hit of hits.values()) expect(Math.abs(hit - mean)).toBeLessThanOrEqual(7 * Math.sqrt(mean));
    }),
    { numRuns: 20 },
  );
});
