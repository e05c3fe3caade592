/**
 * Crashes of the operators in examples/operators find known types of operator bugs. The correct version of each
 * operator passes.
 */
import type { V1ConfigMap } from '@kubernetes/client-node';
import { expect, test } from 'vitest';
import * as forgottenChild from '../../../../examples/operators/forgotten-child.ts';
import * as missedEvent from '../../../../examples/operators/missed-event.ts';
import * as reusedName from '../../../../examples/operators/reused-name.ts';
import * as staleCache from '../../../../examples/operators/stale-cache.ts';
import type { ReadOptions, StatusError } from '../../../../src/index.ts';
import { type Controller, type CrashOptions, type CrashReport, exploreCrashes } from '../../../../src/lab.ts';

interface Example {
  readonly wrong: Controller;
  readonly right: Controller;
  readonly scenario: Parameters<typeof exploreCrashes>[0]['scenario'];
  readonly check: Parameters<typeof exploreCrashes>[0]['check'];
}

const cluster = { nodes: 0, controllers: [] };

const explore = ({ scenario, check }: Example, controller: Controller, only?: string): Promise<CrashReport> =>
  exploreCrashes({ cluster, controller, scenario, check, ...(only === undefined ? {} : { only }) });

test.for([
  { example: forgottenChild, found: 'crash after request 1', wrong: 'the shop has 2 pages, not 1' },
  { example: staleCache, found: 'late watch 2', wrong: 'disk-2 alone is claimed, and there are: none' },
  { example: missedEvent, found: 'crash after request 2', wrong: 'the site is gone, and 1 page is left' },
])('detects an operator that does not survive: $found', async ({ example, found, wrong }) => {
  const report = await explore(example, example.wrong);
  expect(report.text).toContain(`does not survive: ${found}`);
  expect(report.failures[0]?.wrong).toBe(wrong);
  expect(report.hit).toBe(report.points);

  const again = await explore(example, example.wrong, found);
  expect(again.failures).toEqual([report.failures[0]]);

  expect((await explore(example, example.right)).text).toMatch(/^The controller survives/);
});

test('a controller that fails is started again, and one that always fails is left down', async () => {
  const told: unknown[] = [];
  const { text, ok } = await exploreCrashes({
    cluster,
    controller: async ({ api }) => {
      await api.get('configmap/none');
    },
    scenario: () => {},
    check: ({ api }) => api.get('configmap/none'),
    settleMs: 12_000,
    onProgress: (progress) => told.push(progress),
  });
  expect(ok).toBe(false);
  expect(text).toMatch(/^The controller fails even without faults:\n +1 {2}get configmaps default\/none +\[/);
  expect(text).toContain('failed: configmaps "none" not found\n       started again');
  expect(text).toContain('not restarted after 10 failures');
  expect(told).toEqual([]);
});

test('an injection point that no run reaches is refused', async () => {
  await expect(explore(forgottenChild, forgottenChild.right, 'crash at noon')).rejects.toThrow('is not a valid fault');
});

test('an operator that takes a conflict for success is detected', async () => {
  const { failures } = await exploreCrashes({
    cluster,
    setup: ({ api }) => api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'count' } }),
    controller: async ({ api }) => {
      const count = await api.get('configmap/count');
      await api.update({ ...count, data: { value: '1' } }).catch((error: StatusError) => {
        if (error.status.reason !== 'Conflict') throw error;
      });
    },
    scenario: () => {},
    check: async ({ api }) => expect(await api.get('configmap/count')).toMatchObject({ data: { value: '1' } }),
    settleMs: 4_000,
  });
  expect(failures.map(({ point }) => point)).toEqual([{ type: 'conflict', number: 2 }]);
});

test('an operator that survives every single fault is detected by two: a crash, and a stale read afterwards', async () => {
  const { wrong, right } = reusedName;
  expect(await explore(reusedName, wrong)).toMatchObject({ ok: true, hit: 19, points: 19 });
  const found = 'crash after request 5, then stale answer to request 6 by 2';
  const { failures } = await explore(reusedName, wrong, found);
  expect(failures).toMatchObject([{ isHit: true, wrong: 'the orders of the shop are lost' }]);
  expect((await explore(reusedName, right, found)).text).toMatch(/^The controller survives.*1 of 1 faults happened/s);
});

test('pairs of faults are tried when single ones are survived, and the shortest is shown', async () => {
  const page = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'page' } };
  const exploreWith = (options: Partial<CrashOptions>) =>
    exploreCrashes({
      cluster,
      controller: ({ api }) => {
        const make = () => api.create(page);
        // It tries again once, and then it thinks that somebody else has made it.
        return make()
          .catch(make)
          .catch(() => {});
      },
      scenario: () => {},
      check: ({ api }) => api.get('configmap/page'),
      settleMs: 4_000,
      ...options,
    });
  expect((await exploreWith({})).ok).toBe(true);
  const { text, hit, points } = await exploreWith({ faultsPerRun: 2 });
  expect(text).toContain('does not survive: refusal of request 1, then refusal of request 2\n');
  expect(hit).toBe(points);
  const some = await exploreWith({ faultsPerRun: 2, pairsMax: 1 });
  expect(some.omitted).toBe(points - some.points);
  await expect(exploreWith({ faultsPerRun: 3 as never })).rejects.toThrow('faultsPerRun must be 1 or 2, not 3');
});

test('only reads that allow cached data get stale replies', async () => {
  const countBy = (options: ReadOptions) =>
    exploreCrashes({
      cluster,
      setup: ({ api }) => api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'count' } }),
      controller: async ({ api }) => {
        for (const done of ['one', 'two']) {
          const { data } = await api.get<V1ConfigMap>('configmap/count', options);
          await api.patch('configmap/count', { data: { done: `${data?.['done'] ?? ''} ${done}` } });
        }
      },
      scenario: () => {},
      check: async ({ api }) => expect(await api.get('configmap/count')).toMatchObject({ data: { done: ' one two' } }),
      only: 'stale answer to request 3 by 1',
      settleMs: 4_000,
    });
  expect((await countBy({})).hit).toBe(0);
  const [run] = (await countBy({ resourceVersion: '0' })).failures;
  expect(run?.steps.join()).toContain('the response is stale');
});

test('a state that is only right now and then is no success of a controller', async () => {
  let checks = 0;
  const { ok, text } = await exploreCrashes({
    cluster,
    controller: ({ api }) => api.get('namespace/default'),
    scenario: () => {},
    check: () => expect((checks += 1) % 3).not.toBe(0),
    settleMs: 4_000,
  });
  expect(ok, text).toBe(false);
});

test('a controller that writes without a pause fails without any fault', async () => {
  const { ok, text } = await exploreCrashes({
    cluster,
    async controller({ api }) {
      for (let round = 0; ; round += 1)
        await api.patch('namespace/default', { metadata: { labels: { round: `${round}` } } });
    },
    scenario: () => {},
    check: () => {},
    settleMs: 1_000,
  });
  expect(ok).toBe(false);
  expect(text).toMatch(/never becomes idle.*patch namespaces default/);
});
