/**
 * The lab with controllers from `defineController`: the examples survive, a bug that is planted in each is found, and
 * each of the two protections hides a bug that shows without it.
 */
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { type CrashOptions, exploreCrashes, fuzz, replay } from '../../../../src/lab.ts';
import * as controllers from '../controllers/user-controllers.ts';

// The copies must be inside the package, so that they can import it.
const folder = mkdtempSync('.run-controllers-');
const search = { minutes: 20, threads: 1, seed: 1, folder };

afterAll(() => rmSync(folder, { recursive: true }));

const examples = [
  {
    name: 'tenant',
    // The cleanup assumes that a Tenant with an account also has shards.
    bug: [
      ['await store.put(', "if (cache.owned('configmaps').length > 0) await store.put("],
      ['{ store }', '{ store, cache }'],
    ],
    symptom: /an account has no tenant/,
  },
  {
    name: 'sample',
    // The Deployment gets its owner in a second write.
    bug: [
      ['{ name: spec.deploymentName }', '{ name: spec.deploymentName, ownerReferences: [] }'],
      [
        'await api.create<Deployment>(deploymentFor(foo));',
        `await api.create(deploymentFor(foo)).then(() => api.patch('deployment/' + deploymentName, { metadata: {
          ownerReferences: [{ apiVersion: foo.apiVersion, kind: 'Foo', name: foo.metadata.name, uid: foo.metadata.uid, controller: true }],
        } }));`,
      ],
    ],
    symptom: /the Deployment was not scaled/,
  },
  {
    name: 'cronjob',
    // Jobs get random names, and only a second write records that a run has been started.
    bug: [
      [/name: (`\S+ \/ 1_000\}`)/, 'generateName: $1'],
      [', ...jobs.map(timeOf)]', ']'],
      [
        'await api.create(jobFor(cronJob, dueMs));',
        '$& await api.updateStatus(cronJob, { ...status, lastScheduleTime: new Date(dueMs).toISOString() });',
      ],
    ],
    symptom: /a run was started twice/,
  },
] as const;

describe.each(examples)('the example $name', ({ name, bug, symptom }) => {
  const module = `examples/controllers/${name}-test.ts`;

  test('survives each single fault', async () => {
    const report = await exploreCrashes({ module });
    expect(report.outcome, report.text).toBe('ok');
    expect(report.hit).toBeGreaterThan(30);
  });

  test('survives 100 runs of fuzz', async () => {
    const report = await fuzz(module, { ...search, runsMax: 100 });
    expect(report.failures, report.text).toEqual([]);
    expect(report.runs).toBe(100);
  });

  test('fails with a planted bug, and the failure repeats', async () => {
    const copy = join(folder, name);
    cpSync('examples/controllers', copy, { recursive: true });
    let source = readFileSync(join(copy, `${name}.ts`), 'utf8');
    for (const [right, wrong] of bug) {
      expect(source).toMatch(right);
      source = source.replace(right, wrong);
    }
    writeFileSync(join(copy, `${name}.ts`), source);
    const planted = join(copy, `${name}-test.ts`);

    const { failures, text } = await exploreCrashes({ module: planted });
    expect(failures[0], text).toMatchObject({
      point: { number: expect.any(Number) },
      wrong: expect.stringMatching(symptom),
    });
    const found = await fuzz(planted, { ...search, runsMax: 100, failuresMax: 1 });
    expect(found.text).toMatch(symptom);
    using run = await replay(found.failures[0]?.file ?? '');
    expect(run.isSame).toBe(true);
  });
});

test('the example tenant survives faults of the whole cluster', async () => {
  const module = new URL('./tenants-on-masters.ts', import.meta.url);
  const report = await fuzz(module, { ...search, runsMax: 100 });
  expect(report.failures, report.text).toEqual([]);
});

const site = (colour: string) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'shop', labels: { test: '' } },
  data: { colour },
});

const oneSecret: Omit<CrashOptions, 'controller'> = {
  cluster: { nodes: 0, controllers: [], scheduler: false },
  async scenario(cluster) {
    await cluster.apply(site('red'));
    await cluster.sleep(500);
    await cluster.apply(site('green'));
  },
  check: async ({ api }) => assert.equal((await api.list('secrets')).length, 1, 'there is not one Secret'),
};

const lastColour: Omit<CrashOptions, 'controller'> = {
  ...oneSecret,
  check: async ({ api }) => assert.equal(atob((await api.get('secret/shop'))['data'].colour), 'green'),
};

test.for([
  ['readOwnWrites', oneSecret, controllers.generator, controllers.staleGenerator, 'lateWatch'],
  ['fence', lastColour, controllers.copier, controllers.unfencedCopier, 'pauseBefore'],
] as const)('a bug shows only with %s: false', async ([, options, safe, unsafe, type]) => {
  const report = await exploreCrashes({ ...options, controller: safe });
  expect(report.outcome, report.text).toBe('ok');
  const { failures } = await exploreCrashes({ ...options, controller: unsafe });
  expect(failures.map(({ point }) => point?.type)).toContain(type);
});

test('a late cache has to show a write whose reply was lost', async () => {
  const only = 'late watch 2, then lost answer to request 2';
  const report = await exploreCrashes({ ...oneSecret, only, controller: controllers.generator });
  expect(report, report.text).toMatchObject({ outcome: 'ok', hit: 1 });
});

test('the lab waits for a takeover through the Lease', async () => {
  const cluster = { ...oneSecret.cluster, profile: 'kubernetes' } as const;
  const report = await exploreCrashes({ ...lastColour, cluster, controller: controllers.copier });
  expect(report.outcome, report.text).toBe('ok');
  // As in client-go, the former leader works on for a while, and so repairs its own late write.
  const shown = { only: 'pause before request 1', check: () => assert.fail('shows the steps') };
  const { text } = await exploreCrashes({ ...lastColour, ...shown, cluster, controller: controllers.unfencedCopier });
  expect(text).toMatch(/-0 leads[^]*-[12] leads[^]*-0 continues, and its late request is accepted\n +3 +patch secrets/);
});

test('a single replica is restarted, and cannot be paused', async () => {
  const report = await exploreCrashes({ ...lastColour, controller: controllers.unfencedCopier, replicas: 1 });
  expect(report.outcome, report.text).toBe('ok');
});

test('the options of replicas are refused for a function, and an actor is refused', async () => {
  await expect(exploreCrashes({ ...oneSecret, controller() {}, replicas: 2 })).rejects.toThrow(
    'replicas and args need a controller from defineController',
  );
  await expect(exploreCrashes({ ...oneSecret, controller: controllers.watcher as never })).rejects.toThrow(
    'controller must be a function or the result of defineController',
  );
});

test('a rejection that nothing awaits crashes the replica, and the report says so', async () => {
  const scenario: CrashOptions['scenario'] = (cluster) => cluster.apply({ ...site(''), data: { step: 'unawaited' } });
  const { text } = await exploreCrashes({ ...oneSecret, scenario, settleMs: 1_000, controller: controllers.scripted });
  expect(text).toMatch(/site-controller-\d failed: StatusError: secrets "none" not found/);
});
