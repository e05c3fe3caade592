/**
 * `stress` in simulation: the verdict on a healthy cluster with faults, its repetition with the same seed, and the
 * limits of a verdict.
 */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { mayRetry } from '../../../../src/kubernetes/client/retry.ts';
import { emulatedVersions } from '../../../../src/kubernetes/kinds/features/features.ts';
import type { ApiRequest } from '../../../../src/kubernetes/protocol/apiserver.ts';
import {
  checkHistory,
  never,
  type OwnWorkload,
  objects$,
  parseHistory,
  type StressProgress,
  type StressVerdict,
  stress,
} from '../../../../src/lab.ts';

/** Kills the leader again and again; resolves with how often. */
async function killLeaders(cluster: Cluster, signal: AbortSignal): Promise<number> {
  for (let killed = 0; ; killed += 1) {
    await cluster.sleep(500);
    if (signal.aborted) return killed;
    const leader = await cluster.leader();
    await leader.kill();
    await cluster.sleep(300);
    await leader.restart();
  }
}

test('all checks hold while leaders are killed', async () => {
  const workloads = ['counters', 'registers', 'locks', 'elections', 'pods', 'rollouts', 'watchers'] as const;
  const simulated = { seed: 21 };
  const faults = { steps: [{ at: '300ms', times: 2, every: '600ms', kill: 'leader', for: '300ms' }] };
  const verdict = await stress({ masters: 3, nodes: 2, simulated, workloads, seconds: 1.5, faults });
  expect(verdict.findings.filter(({ outcome }) => outcome !== 'holds')).toEqual([]);
  expect(verdict).toMatchObject({ ok: true, outcome: 'ok', seed: 21, history: [] });
  expect(verdict.faults).toMatchObject({ faults: [{}, {}] });
  expect(verdict.workloads.map(({ workload }) => workload)).toEqual(workloads);
});

test('a simulated run repeats with its seed, and differs with another one', async () => {
  const run = async (seed: number): Promise<string> => {
    await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 22 } });
    const { text } = await stress(cluster, {
      workloads: ['registers', 'locks'],
      seconds: 1,
      seed,
      faults: killLeaders,
    });
    return `${text} ${cluster.traceHash()}`;
  };
  const first = await run(1);
  expect(await run(1)).toBe(first);
  expect(await run(2)).not.toBe(first);
});

test('custom workloads and invariants are checked, and their history is saved on request', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'threemaster-stress-'));
  const historyFile = join(folder, 'history');
  const told: StressProgress[] = [];
  const verdict = await stress({
    nodes: 0,
    simulated: { seed: 23 },
    seconds: 2,
    workloads: [
      async function sellSeats({ cluster, client, record }) {
        const key = `seat/${client}`;
        await record({ op: 'put', key, value: String(cluster.nowMs()) }, () =>
          cluster.store.put(key, String(cluster.nowMs())),
        );
        await cluster.sleep(100);
        if (client === 0) throw new Error('the till is empty');
      },
      { run: 'registers', name: 'busy', clients: 2, rate: 10 },
    ],
    invariants: (cluster) => ({
      'no config maps': never(objects$(cluster, 'configmaps'), ({ type }) => type === 'put'),
    }),
    onProgress: (progress) => told.push(progress),
    historyFile,
    keepHistory: true,
  });
  expect(verdict.outcome).toBe('violated');
  const violated = verdict.findings.filter(({ outcome }) => outcome === 'violated');
  expect(violated).toMatchObject([
    { about: 'sellSeats', details: ['Error: the till is empty'] },
    { about: 'cluster', claim: 'no config maps' },
  ]);
  expect(told.map(({ seconds }) => Number(seconds.toFixed(3)))).toEqual([0.5, 1, 1.5, 2]);
  expect(verdict.workloads[1]).toMatchObject({ workload: 'busy', clients: 2, outcomes: { done: { count: 20 } } });
  const history = parseHistory(readFileSync(historyFile, 'utf8'));
  expect(history).toHaveLength(verdict.history.length);
  expect(checkHistory(history)).toEqual({ type: 'OK' });
  rmSync(folder, { recursive: true });
});

test('a second run accepts the keys that the first one left', async () => {
  await using cluster = await Cluster.start({ nodes: 0, simulated: { seed: 27 } });
  const touch: OwnWorkload = async ({ random, record }) => {
    const value = String(random.uint32());
    await record({ op: 'get', key: 'touched' }, () => cluster.store.get('touched'));
    await record({ op: 'put', key: 'touched', value }, () => cluster.store.put('touched', value));
  };
  for (const seed of [1, 1, 2]) {
    const { text } = await stress(cluster, { workloads: [{ run: touch, clients: 3 }], seconds: 0.2, seed });
    expect(text).toMatch(/^OK/);
  }
});

test('an undecidable check is reported as unknown, never as ok', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 24 } });
  const killMajority = async (): Promise<void> => {
    await cluster.sleep(300);
    for (const name of ['master-0', 'master-1']) await cluster.kill(name);
  };
  const verdict: StressVerdict = await stress(cluster, { workloads: ['counters'], seconds: 1, faults: killMajority });
  expect(verdict).toMatchObject({ ok: false, outcome: 'unknown' });
  expect(verdict.text).toContain('UNKNOWN   counters: no acknowledged increase is lost');
});

test('downtime above the configured limit is a violation', async () => {
  const faults = { steps: [{ at: '500ms', pause: 'majority of masters', for: '1s' }] };
  const outcomeWith = async (outageMaxMs: number): Promise<unknown> => {
    const simulated = { seed: 28 };
    const options = { masters: 3, nodes: 0, simulated, workloads: ['registers'], seconds: 2, faults } as const;
    const { findings } = await stress({ ...options, outageMaxMs });
    return findings.find(({ claim }) => claim.includes('without service'))?.outcome;
  };
  expect(await outcomeWith(900)).toBe('violated');
  expect(await outcomeWith(1_900)).toBe('holds');
});

test('watchers that miss more than the store keeps of its history list again, and that is no violation', async () => {
  const options = { masters: 3, nodes: 0, controllers: [], simulated: { seed: 1 } };
  await expect(Cluster.start({ ...options, store: { historyMs: 0 } })).rejects.toThrow(
    'historyMs must be a number of at least 1, not 0',
  );
  await using cluster = await Cluster.start({ ...options, store: { historyMs: 200 } });
  const first = await cluster.store.put('first', 'write');
  const steps = cluster
    .masters()
    .map((master, index) => ({ at: `${index * 1_500}ms`, isolate: master, for: '1300ms' }));
  const verdict = await stress(cluster, { workloads: ['watchers'], seconds: 5, faults: { steps } });
  expect(verdict.text).toMatch(/^OK/);
  const failed = new Promise((resolve) => void cluster.store.watch('first', first).subscribe({ error: resolve }));
  await cluster.sleep(100);
  expect(await failed).toMatchObject({ code: 'compacted' });
});

test('a value of `objects` is written in a way that the client does not repeat after a timeout', async () => {
  await using cluster = await Cluster.start({ nodes: 0, controllers: [], simulated: { seed: 1 } });
  const sent: ApiRequest[] = [];
  const api = cluster.api.behind({
    call(request, send) {
      if (request.type === 'resource' && request.verb === 'patch' && request.body?.bytes.length !== 2)
        sent.push(request);
      return send();
    },
    watch: (_resource, items$) => items$,
  });
  vi.spyOn(cluster, 'apiOf').mockReturnValue(api);
  expect((await stress(cluster, { workloads: [{ run: 'objects', rate: 200 }], seconds: 0.2 })).outcome).toBe('ok');
  expect(new Set(sent.map((request) => mayRetry(request, 'abandoned')))).toEqual(new Set([false]));
});

test('invalid options get a one-line error', async () => {
  await using cluster = await Cluster.start({ nodes: 0, simulated: { seed: 25 } });
  const refused = (options: unknown): Promise<unknown> =>
    stress(cluster, options as never).then(
      () => null,
      (error: Error) => error.message,
    );
  expect(await refused({ workloads: ['chaos'] })).toMatch(
    /^unknown workload "chaos"; the built-in workloads are counters, /,
  );
  expect(await refused({ workloads: [] })).toMatch(/^workloads must name at least one of counters, /);
  expect(await refused({ workloads: ['pods'], faults: { steps: [{ kill: 'leader' }] } })).toContain('for');
  expect(await refused({ workloads: ['pods'], seconds: 0 })).toBe('seconds must be a finite number above 0, not 0');
  expect(await refused({ workloads: [{ run: 'pods', clients: 0 }] })).toBe(
    'workloads[0].clients must be an integer from 1 to 10000, not 0',
  );
  expect(await refused({ workloads: [{ run: 'pods', rate: -1 }] })).toBe(
    'workloads[0].rate must be a number above 0, not -1',
  );
});

test('a lock that could not be released is free when its lease is over', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 26 } });
  const held = await cluster.acquireLock('door', { ttlSeconds: 2 });
  for (const name of ['master-0', 'master-1']) await cluster.kill(name);
  await expect(held.release()).rejects.toThrow();
  for (const name of ['master-0', 'master-1']) await cluster.restart(name);
  await cluster.ready();
  const sinceMs = cluster.nowMs();
  await cluster.acquireLock('door');
  expect(cluster.nowMs() - sinceMs).toBeLessThan(5_000);
});

test('an error that no fault explains is not hidden among the refused operations', async () => {
  const run = (workload) =>
    stress({ masters: 1, nodes: 0, seconds: 1, simulated: { seed: 1 }, workloads: [{ run: workload, rate: 3 }] });
  const invalid = await run(({ cluster }) => cluster.store.transaction({ success: 'nothing' }));
  expect(invalid.outcome).toBe('violated');
  let count = 0;
  const refused = await run(({ cluster }) => {
    count += 1;
    return cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'A' } });
  });
  expect(refused.text).toMatch(new RegExp(`^UNKNOWN.*StatusError ${count} times before any fault.*is invalid`, 's'));
});

test('a workload none of whose checks was applied leaves the verdict unknown', async () => {
  const { outcome, text } = await stress({
    masters: 1,
    seconds: 0.5,
    simulated: { seed: 1 },
    workloads: [{ run: 'conformance', rate: 10 }],
    faults: { steps: [{ upgrade: 'master-0', version: emulatedVersions.at(-2), for: '1ms' }] },
  });
  expect(outcome, text).toBe('unknown');
  expect(text).toContain('none of its checks was applied');
  expect(text).toContain('upgrade of master-0 changes the Kubernetes version');
});
