/** The search aims faults at the requests of the user's code, and finds a saved failure again after an edit. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Random } from '../../../../src/base/random.ts';
import { isAbsent, putKey, textOf } from '../../../../src/index.ts';
import { readFailure } from '../../../../src/lab/engine/failure-file.ts';
import { recordTrial } from '../../../../src/lab/engine/recorded-trial.ts';
import { fuzzWith } from '../../../../src/lab/fuzz/fuzz.ts';
import { searchInline } from '../../../../src/lab/fuzz/inline-search.ts';
import { searchVariations } from '../../../../src/lab/fuzz/search-variations.ts';
import { generatorOf } from '../../../../src/lab/fuzz/setups.ts';
import { type LabTest, stress } from '../../../../src/lab.ts';

const bare = { masters: 1, nodes: 0, controllers: [], scheduler: false } as const;
const trial = { seed: 1, subject: 'workloads', module: null, options: { layers: 'replica' }, steps: [] } as const;
const runnerOf = (makeTest: () => LabTest) => ({ threads: 1, run: (task) => recordTrial(task, makeTest) });

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'aimed-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function search(makeTest: () => LabTest, runs: number) {
  const generator = generatorOf(makeTest(), { module: null, options: {} }, new Random(1));
  return fuzzWith(generator, runnerOf(makeTest), { files: join(newFolder(), 'a') }, { runs, failuresMax: 1 });
}

/** A leader reads the counter only in its first term. */
function staleCounter(isEdited = false): LabTest {
  const counts = new Map<number, number>();
  const issued = new Set<number>();
  async function run({ cluster, client, signal }) {
    if (isEdited) await cluster.sleep(170).then(() => cluster.store.get('unrelated'));
    await using leadership = await cluster.winElection('ids', String(client), { ttlSeconds: 1, signal });
    const stored = await cluster.store.get('last');
    for (let id = (counts.get(client) ?? Number(stored ? textOf(stored) : 0)) + 1; !signal.aborted; id += 1) {
      counts.set(client, id);
      await leadership.put('last', String(id));
      assert(!issued.has(id), 'an ID was issued twice');
      issued.add(id);
      await cluster.sleep(200);
    }
  }
  return { ...bare, workloads: [{ run, clients: 3 }] };
}

/** An owner counts its lease from the reply to a renewal. */
function lateRenewal(): LabTest {
  let newest = 0;
  async function run({ cluster, signal }) {
    const { store } = cluster;
    const lease = await store.grantLease(1);
    const claim = { compares: [isAbsent('owner')], success: [putKey('owner', '', { lease })], failure: [] };
    const { succeeded, revision } = await store.transaction(claim);
    if (!succeeded) return cluster.sleep(200);
    while (!signal.aborted) {
      await store.keepLease(lease);
      assert(revision >= newest, 'there are two owners');
      newest = revision;
      await cluster.sleep(200);
    }
  }
  return { ...bare, workloads: [{ run, clients: 2 }] };
}

test('a leader is made to lose its leadership and regain it, also after an edit', async () => {
  const [failure] = (await search(staleCounter, 40)).failures;
  expect(failure?.text).toMatch(/issued twice[^]*(when|after) any client sends [^]*this run had one master/);
  const edited = () => staleCounter(true);
  const { result } = await searchVariations(await readFailure(failure.file), null, runnerOf(edited), { runs: 10 });
  expect(result.outcome).toBe('violated');
});

test('a renewal is answered after the lease has expired', async () => {
  expect((await search(lateRenewal, 25)).failures).toMatchObject([{ error: expect.stringContaining('two owners') }]);
});

test('a fault at a time is saved with the request that it hit, and follows it', async () => {
  const makeTest = (startMs: number) => (): LabTest => {
    async function run({ cluster }) {
      await cluster.sleep(startMs);
      const sentMs = await cluster.store.put('begun', '').then(() => cluster.nowMs());
      await cluster.sleep(20);
      assert(cluster.nowMs() - sentMs < 100, 'interrupted');
    }
    return { ...bare, seconds: 2, workloads: [{ run, rate: 0.1 }] };
  };
  const steps = [{ at: '110ms', pause: 'client-0', for: '150ms' }];
  const generator = { aims: [], next: () => ({ ...trial, steps }), learn() {} };
  const files = join(newFolder(), 'a');
  const { failures } = await fuzzWith(generator, runnerOf(makeTest(100)), { files }, { runs: 1 });
  const saved = await readFailure(failures[0].file);
  expect(saved.anchored).toMatchObject([{ when: 'client-0 sends put begun', pause: 'client-0' }]);
  const { result } = await searchVariations(saved, null, runnerOf(makeTest(1_500)), {});
  expect(result).toMatchObject({ outcome: 'violated', runs: 1 });
});

test.each([
  ['a lost reply', { drop: 'that member', chance: 1 }, ['done', 'done', 'peerFailed', 'done'], 4],
  ['a late reply', { delay: 'that member', by: '50ms' }, ['done', 'done', 'slow', 'slow'], 4],
  ['a lost request', { drop: 'that member', chance: 1, oneWay: true }, ['done', 'done', 'done', 'peerFailed'], 3],
  [
    'a late request',
    { delay: 'that member', by: '150ms', oneWay: true },
    ['done', 'done', 'done', 'deadlineExceeded'],
    4,
  ],
])('a plan gives one client %s', async (_, fault, expected, written) => {
  const outcomes: string[] = [];
  async function run({ cluster }) {
    await cluster.sleep(10);
    for (const key of ['key/1', 'key/2', 'key/3', 'key/4']) {
      const sentMs = cluster.nowMs();
      const done = () => (cluster.nowMs() - sentMs < 50 ? 'done' : 'slow');
      outcomes.push(await cluster.store.put(key, '', { timeoutMs: 100 }).then(done, ({ code }) => code));
    }
  }
  const check = async ({ store }) => expect((await store.range({ start: 'key/', end: 'key0' })).count).toBe(written);
  const faults = { steps: [{ when: 'any client sends put key/*', skip: 2, for: '80ms', ...fault }] };
  const workloads = [{ run, rate: 0.1 }];
  const { text, ok } = await stress({ ...bare, seconds: 0.5, simulated: { seed: 1 }, workloads, faults, check });
  expect(ok, text).toBe(true);
  expect(outcomes).toEqual(expected);
});

test('a run shows its kinds of requests, its members and the TTLs of its leases', async () => {
  async function run({ cluster, signal, client }) {
    const spec = { holderIdentity: 'a', leaseDurationSeconds: 7 };
    const metadata = { name: `lease-${client}` };
    await cluster.api.create({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata, spec });
    const lock = await cluster.acquireLock('a', { ttlSeconds: 2, signal });
    await cluster.store.get('guarded');
    await cluster.sleep(1_500).then(() => lock.release());
  }
  const makeTest = () => ({ ...bare, seconds: 1, workloads: [{ run, clients: 2 }] });
  const { places, ttlsMs } = (await recordTrial({ trial, record: 'coverage' }, makeTest)).coverage.seen;
  const requests = ['create leases', 'put lock/a/*', 'get guarded', 'renew lease'].map(
    (name) => `any client sends ${name}`,
  );
  expect(places.map(({ name }) => name)).toEqual(
    expect.arrayContaining([...requests, 'random client', 'every master']),
  );
  expect(ttlsMs).toEqual([7_000, 2_000]);
});

const writing = (): LabTest => {
  const run = ({ cluster }) => cluster.store.put('a', 'b');
  return { ...bare, masters: 2, seconds: 0.2, workloads: [{ run, clients: 2, rate: 20 }] };
};

test('a report counts the runs with less than the whole cluster, and names only gaps that the test has', async () => {
  const { runsByCluster, neverTried, text } = await search(writing, 2);
  expect(runsByCluster).toEqual({ wholeCluster: 0, storeOnly: 0, singleReplica: 2 });
  expect(text).toContain('2 of 2 runs left out Kubernetes, which they did not use, and 2 of these had one master');
  expect(text).toMatch(/Tried 1 of \d+ single faults at 4 places[^]*Never tried:\n {2}any fault: .*random client/);
  expect(neverTried).toContain('cut off the sender (brief) at any client sends put a');
  expect(neverTried).not.toContain('hold (brief) at any client sends put a');
  expect(neverTried.join()).not.toMatch(/node|deletePods|refuseWrites/);
  expect(text).not.toMatch(/tornWriteCut|leaseExpired/);
});

test.each([
  [false, [expect.stringContaining('of these had one master')]],
  [true, []],
])('with wholeCluster: %s, an inline search that passes says what it left out', async (wholeCluster, expected) => {
  const notes: string[] = [];
  const makeTest = () => ({ ...writing(), wholeCluster });
  const options = { name: 'a', makeTest, runs: 4, seed: 1, folder: newFolder(), signal: new AbortController().signal };
  expect(await searchInline({ ...options, onNote: (note) => notes.push(note) })).toBeNull();
  const untried = expect.stringContaining('No fault has outlasted your timeouts of 5 s');
  expect(notes).toEqual([expect.stringMatching(/^a: Tried \d+ of \d+ single faults/), ...expected, untried]);
});
