/** What the library tells its user, and what it must never show. */
import { from } from 'rxjs';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { readyFaultPlans } from '../../../src/cluster/faults/core/ready-plans.ts';
import { StatusWriter } from '../../../src/cluster/faults/status-writer.ts';
import { Cluster } from '../../../src/index.ts';
import { keys$, never, stress, watchInvariants } from '../../../src/lab.ts';

const bare = { nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 } } as const;
let cluster: Cluster;

beforeAll(async () => {
  cluster = await Cluster.start(bare);
}, 120_000);
afterAll(() => cluster.stop());

test('apply refuses unknown fields, unless it is told to warn of them or to ignore them', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const manifest = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'shop' }, date: { open: 'yes' } };
  for (const change of ['created', 'unchanged']) {
    await expect(cluster.apply(manifest)).rejects.toThrow('unknown field "date"');
    expect(await cluster.apply(manifest, { validate: 'warn' })).toMatchObject([
      { change, warnings: ['unknown field "date"'] },
    ]);
  }
  expect((await cluster.apply(manifest, { validate: 'ignore' }))[0]?.warnings).toBeUndefined();
  expect(warn.mock.calls.map(([text]) => text)).toEqual(
    Array.from({ length: 2 }, () => 'ConfigMap shop: unknown field "date"'),
  );
});

test('calls take their options, and refuse misspelt ones', async () => {
  const lease = await cluster.store.grantLease(60);
  await cluster.store.put('door', 'open', { lease, timeoutMs: 1_000 });
  expect(await cluster.store.get('door')).toMatchObject({ lease });
  await expect(cluster.api.list('pods', { namspace: 'a' } as object)).rejects.toThrow(
    'unknown option options.namspace',
  );
  await expect(cluster.pause('master-0', { for: 5 } as object)).rejects.toThrow('the options are forMs');
  await expect(cluster.disturb({ from: '*', to: '*', drop: 20 })).rejects.toThrow('a probability from 0 to 1, not 20');
});

test.each(['Secret', 'ConfigMap'])(
  'neither the error of a refused patch nor why has the values of a %s',
  async (kind) => {
    const reference = `${kind.toLowerCase()}/door`;
    await cluster.apply({ apiVersion: 'v1', kind, metadata: { name: 'door' }, data: { pin: 'Zmlyc3Qh' } });
    const error = await cluster.api
      .patch(reference, { data: { word: 'open sesame', size: 5 } })
      .catch((caught: Error) => caught);
    const { text } = await cluster.why(reference);
    expect(error).toMatchObject({ status: { code: 422 } });
    expect(text).toContain('which was refused: patch: ');
    expect(JSON.stringify([error, error.message, text])).not.toMatch(/Zmlyc3Qh|sesame/);
  },
);

test('the text of a violation has the keys of a Secret, but no value', async () => {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'safe' }, data: { pin: 'Zmlyc3Qh' } };
  const watch = watchInvariants(cluster, {
    object: never(from([secret]), () => true),
    key: never(keys$(cluster, '/registry/secrets/default/safe'), () => true),
  });
  await cluster.api.create(secret);
  const texts = (await watch.violations()).map(({ text }) => text);
  expect(texts).toEqual([
    expect.stringContaining('"pin":"<redacted>"'),
    expect.stringContaining('"value":"<redacted>"'),
  ]);
});

test('a status is not written to an object that has replaced its own', async () => {
  const { metadata } = await cluster.api.create({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'storm' } });
  const phaseAfterWriteOf = async (uid: string): Promise<unknown> => {
    const writer = new StatusWriter({ api: cluster.api, fabric: cluster }, 'node/storm', uid, () => false);
    writer.write({ phase: 'Terminated' });
    await writer.settled();
    return (await cluster.api.get('node/storm'))['status']?.phase;
  };
  expect(await phaseAfterWriteOf('the-uid-of-a-former-node')).not.toBe('Terminated');
  expect(await phaseAfterWriteOf(metadata.uid ?? '')).toBe('Terminated');
});

test('a plan runs until it is aborted, and one with too many faults is refused', async () => {
  const step = { at: '1h', every: '1m', times: 1_000, pause: 'master-0', for: '1s' };
  await expect(cluster.faults.run({ steps: Array.from({ length: 101 }, () => step) })).rejects.toThrow(
    'at most 100000 faults',
  );
  const abort = new AbortController();
  const running = cluster.faults.run({ steps: [step] }, { signal: abort.signal });
  expect(cluster.faults.isRunning).toBe(true);
  abort.abort();
  await running;
  expect(cluster.faults.isRunning).toBe(false);
});

test.each([
  ['ok', readyFaultPlans['majority-lost']],
  ['ok', { steps: [{ at: '1s', partition: ['master-0', 'master-1', 'master-2'], for: '6s' }] }],
  // A cluster with this election timeout could have failed over.
  ['unknown', { steps: [{ at: '1s', pause: 'leader', for: '7s' }] }],
])('an outage counts only if it was avoidable: %s after %j', async (outcome, faults) => {
  const timing = outcome === 'ok' ? {} : { electionTimeoutMs: 7_000 };
  const workloads = [{ run: 'registers', clients: 1, rate: 4 }] as const;
  expect((await stress({ ...bare, masters: 3, seconds: 9, timing, workloads, faults })).outcome).toBe(outcome);
});
