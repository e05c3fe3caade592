/** A search leaves out Kubernetes for a test that does not use it, and for no other test. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Random } from '../../../../src/base/random.ts';
import { Cluster } from '../../../../src/index.ts';
import { recordTrial } from '../../../../src/lab/engine/recorded-trial.ts';
import { fuzzWith } from '../../../../src/lab/fuzz/fuzz.ts';
import { generatorOf } from '../../../../src/lab/fuzz/setups.ts';
import { bareVerdict, findingOf } from '../../../../src/lab/stress/core/verdict.ts';
import { prefixRange } from '../../../../src/store/mvcc/key-range.ts';
import { blocksOf, pageOf } from '../../../support/report-pages.ts';

const small = { masters: 2, nodes: 0, controllers: [], scheduler: false, seconds: 0.2, workloads: [] };
const trial = { seed: 1, subject: 'workloads', module: null, options: { layers: 'replica' }, steps: [] } as const;
const actor = (code: string): string => `data:text/javascript,export default (context) => ${code}`;
const reading = '{ context.api.get$("namespace/default").subscribe({ error() {} }); return new Promise(() => {}); }';

test('a test of the store runs on one replica, whatever its cluster has', async () => {
  const put = ({ cluster }) => cluster.store.put('a', 'b');
  const makeTest = () => ({ masters: 3, nodes: 2, seconds: 0.2, workloads: [put] });
  const { verdict, log, needsAllLayers } = await recordTrial({ trial, record: 'messages' }, makeTest);
  expect([verdict.outcome, verdict.workloads[0].workload, needsAllLayers]).toEqual(['ok', 'put', false]);
  const senders = log.messages.map(({ from }) => from).filter((from) => !from.startsWith('main'));
  expect(new Set(senders)).toEqual(new Set(['master-0/store']));
});

test.each<[string, object]>([
  ['the API in its setup', { setup: ({ api }) => api.get('namespace/default') }],
  ['the API in a workload', { workloads: [({ cluster }) => cluster.api.get('namespace/default')] }],
  ['its masters in its check', { setup() {}, check: (cluster) => expect(cluster.masters()).toHaveLength(2) }],
  ['a certain replica', { setup: ({ store }) => store.get('a', { replica: 'master-1/store' }) }],
  ['the keys of objects', { setup: ({ store }) => store.range(prefixRange('/')) }],
  ['the API in an actor that ignores errors', { setup: (cluster) => cluster.spawn('a', actor(reading)) }],
  ['the API in an actor that crashes', { setup: (cluster) => cluster.spawn('a', actor('context.api.get$("pod/a")')) }],
])('a test that uses %s gets its whole cluster', async (_, options) => {
  const accept = ['only crashes are judged', 'actor a crashed with StatusError'];
  const makeTest = () => ({ ...small, accept, ...options });
  const repeated = await recordTrial({ trial }, makeTest);
  const whole = await recordTrial({ trial: { ...trial, options: { layers: 'all' } } }, makeTest);
  expect(whole).toMatchObject({ needsAllLayers: true, verdict: { outcome: 'ok' } });
  expect(repeated).toMatchObject({ needsAllLayers: true, trace: whole.trace });
});

test('only a cluster without clients of the API can do without API servers', async () => {
  const controlPlane = [{ parts: ['store'] }] as const;
  const options = { controlPlane, nodes: 1, controllers: [], scheduler: false, simulated: { seed: 1 } };
  await expect(Cluster.start(options)).rejects.toThrow('no master has the part apiserver');
});

const coverage = { messages: 1_000, points: [], rare: [], faults: [], injectionPoints: [], actors: [], clients: [] };

function layersDrawn(options: object, needsAllFrom = Infinity): readonly unknown[] {
  const given = { ...small, setup() {}, ...options };
  const generator = generatorOf(given, { module: null, options: {} }, new Random(1));
  return Array.from({ length: 60 }, (_, run) => {
    const next = generator.next();
    const shown = { seen: { places: [], ttlsMs: [] }, needsAllLayers: run === needsAllFrom };
    generator.learn(next, { ...coverage, ...shown, newPoints: 0, hasFailed: false });
    return next.options['layers'];
  });
}

test('most runs have few layers, until one has needed all', () => {
  const layers = layersDrawn({});
  // The first run has no faults.
  expect(layers.slice(0, 2)).toEqual(['replica', 'all']);
  expect(new Set(layers.slice(20))).toEqual(new Set(['all', 'store', 'replica']));
  expect(layers.filter((each) => each === 'replica').length).toBeGreaterThan(30);
  expect(new Set(layersDrawn({}, 9).slice(10))).toEqual(new Set(['all']));
  for (const options of [{ learners: 1 }, { workloads: ['registers'] }, { outageMaxMs: 500 }])
    expect(new Set(layersDrawn(options))).toEqual(new Set([undefined]));
});

test('the search goes on while a failure is reduced, and costly runs end the reduction early', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'layers-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const steps = Array.from({ length: 9 }, (_, at) => ({ at, kill: 'leader', for: '1s' }));
  const generator = { aims: [], next: () => ({ ...trial, steps }), learn() {} };
  const order: string[] = [];
  const run = async (task) => {
    const isNew = task.trial.steps === steps;
    order.push(isNew ? 'search' : 'reduce');
    await new Promise(setImmediate);
    const verdict = bareVerdict([findingOf('a', 'claim', isNew ? ['wrong'] : [])], 1, 0);
    return { verdict, trace: '', coverage: { ...coverage, messages: 150_000 } };
  };
  await fuzzWith(generator, { threads: 1, run }, { files: join(folder, 'a') }, { runs: 5 });
  expect(order.filter((each) => each === 'reduce')).toHaveLength(3);
  expect(order.indexOf('search', 1)).toBeLessThan(order.lastIndexOf('reduce'));
});

test('a failure is told and saved before it shrinks, and an interruption keeps the smallest plan', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'layers-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const steps = Array.from({ length: 8 }, (_, at) => ({ at, kill: 'leader', for: '1s' }));
  const generator = { aims: [], next: () => ({ ...trial, steps }), learn() {} };
  const interrupt = new AbortController();
  const run = async (task) => {
    const { length } = task.trial.steps;
    if (length === 2) interrupt.abort();
    interrupt.signal.throwIfAborted();
    return { verdict: bareVerdict([findingOf('a', 'claim', length > 0 ? ['wrong'] : [])], 1, 0), trace: '', coverage };
  };
  const told: unknown[] = [];
  const tell = (text: string) =>
    told.push([text, JSON.parse(readFileSync(join(folder, 'a-1.json'), 'utf8')).steps.length]);
  const reportFile = join(folder, 'a.html');
  const options = { runs: 1, signal: interrupt.signal, onFound: tell, onShrinking: tell, reportFile };
  const report = await fuzzWith(generator, { threads: 1, run }, { files: join(folder, 'a') }, options);
  expect(told).toEqual([
    [expect.stringMatching(/^Run 1 has failed: a: claim\nwrong\nSaved as .*a-1.json/), 8],
    [expect.stringMatching(/^Shrinking .*, 1 run: 8 steps$/), 8],
    [expect.stringMatching(/^Shrinking .*, 2 runs: 4 steps$/), 4],
  ]);
  expect(report.failures[0]?.placed?.steps).toHaveLength(4);
  expect(report.text).toContain('Shrinking stopped after 2 runs');
  const page = pageOf({ toHtml: () => readFileSync(reportFile, 'utf8') });
  expect(blocksOf(page, 'text')).toMatchObject([{ text: report.text }]);
});
