/** The search finds the bugs of the user's code, names their lines, and finds them again after a change. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { searchInline } from '../../../../src/lab/fuzz/inline-search.ts';
import { exploreCrashes, fuzz, type LabTest, replay, stress } from '../../../../src/lab.ts';
import { withSecondRuns } from '../../../support/second-runs.ts';
import { tracePageIn } from '../../../support/trace-page.ts';

const bare = { nodes: 0, controllers: [], scheduler: false, seconds: 1 } as const;
/** The runs with each corrected example. */
const runs = Number(process.env.OWN_CODE_RUNS ?? 10);

/** In the repository, where the package is found by its own name. */
function newFolder(): string {
  const folder = mkdtempSync('.run-own-');
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

test.each(
  withSecondRuns([
    ['actors/queue.ts', /delete configmaps.*worker\.ts:\d+]/],
    ['actors/shards.ts', /create configmaps.*shard\.ts:\d+]/],
    ['actors/replicas.ts', /tell merge.*replica\.ts:\d+]/],
    ['operators/finalizer.ts', /create secrets.*finalizer\.ts:\d+]/],
  ]),
)('the bug of %s is detected, again after an edit, and not after its correction', async (example, request) => {
  const folder = newFolder();
  cpSync('examples', folder, { recursive: true });
  const module = join(folder, example);
  const edit = (from: RegExp, to: string) => writeFileSync(module, readFileSync(module, 'utf8').replace(from, to));
  const { failures, text } = await fuzz(module, { runs: 1_000, failuresMax: 1, threads: 1, folder });
  expect(failures).toMatchObject([{ source: { file: module, code: expect.stringContaining('assert(') } }]);
  expect(text.split('\n')[0]).toBe(failures[0].error);
  expect(text).toMatch(request);

  edit(/async (setup|scenario)\(cluster\) \{/, `$& await cluster.store.get('unrelated');`);
  using edited = await replay(failures[0].file, { runs: 1_000 });
  expect([edited.isSame, edited.outcome]).toEqual([false, 'violated']);

  edit(/\(true\);/, '(false);');
  using corrected = await replay(failures[0].file, { runs });
  expect(corrected.search?.text).toContain(`not found in ${runs} runs`);
  expect(corrected.text).toBe(corrected.search?.text);
});

const versions = ['0.2.0', '0.3.0', '0.3.0-ccece23b', '0.4.0', '0.5.0', '0.6.0', '0.7.0'];

/** A failure file cannot be edited, so this puts a copy where its relative path leads to its module. */
function besideItsModule(name: string): string {
  const root = newFolder();
  const file = join(root, 'test/fixtures/failure-files', name);
  cpSync(join('test/support/fixtures/failure-files', name), file);
  mkdirSync(join(root, 'test/integration/sim'), { recursive: true });
  symlinkSync(import.meta.dirname, join(root, 'test/integration/sim/lab'), 'junction');
  symlinkSync(resolve('examples'), join(root, 'examples'), 'junction');
  return file;
}

test.each([
  ...versions.flatMap((version) => [`${version}/pages`, `${version}/seats`]),
  '0.6.0/shop-test',
  '0.7.0/shop-test',
  '0.7.0/stress',
  '0.7.0/missing-fence',
])('the failure file %s still fails', async (name) => {
  using run = await replay(besideItsModule(`${name}-1.json`));
  expect(run.violation?.text).toMatch(/2 pages|has seat|charged twice|ticket\/last/);
});

test.each(['pages', 'seats'])('the failure file 0.8.0/%s still fails', async (name) => {
  using run = await replay(`test/support/fixtures/failure-files/0.8.0/${name}-1.json`);
  expect(run.violation?.text).toMatch(/2 pages|has seat/);
});

// These files have faults that the search does not draw for services.
test.each([
  ['one-way', /counted twice/],
  ['majority', /without a confirmation/],
  ['rollout', /ECONNREFUSED/],
])('the failure file 0.7.0/%s still fails with its saved fault', async (name, problem) => {
  using run = await replay(`test/support/fixtures/failure-files/0.7.0/${name}-1.json`);
  // A seed gives another run than in that release, so the moment of the fault may have to vary.
  expect(run.search?.runs ?? 1).toBeLessThanOrEqual(10);
  expect(run.violation?.text).toMatch(problem);
});

test('a replay with a single passing rerun is undecided', async () => {
  const folder = newFolder();
  const [module, failureFile] = [join(folder, 'test.mjs'), join(folder, 'failure.json')];
  writeFileSync(module, 'export default { workloads: [{ rate: 1, run: () => null.length }] };');
  await stress({ ...bare, module, failureFile, simulated: { seed: 1 } });
  writeFileSync(module, 'export default { workloads: [{ rate: 1, run: () => null }] };');
  using run = await replay(failureFile, { runs: 1 });
  expect([run.verdict.outcome, run.outcome]).toEqual(['ok', 'unknown']);
});

test.each([
  ['api.get$("pod/none")', 'a crashed with StatusError'],
  ['Promise.resolve().then(() => api.none.length)', 'a crashed with TypeError'],
])('a crash of an actor at %s is reported, and not as one of the cluster', async (code, detail) => {
  const setup = (cluster) => cluster.spawn('a', `data:text/javascript,export default ({ api }) => ${code}`);
  const { findings } = await stress({ ...bare, simulated: { seed: 1 }, setup, workloads: [] });
  expect(findings.filter((finding) => finding.about === 'actors' || finding.outcome !== 'holds')).toMatchObject([
    { about: 'actors', outcome: 'violated', details: [expect.stringContaining(detail)] },
  ]);
});

test('a scenario that needs its controller between two steps is no failure of a long downtime', async () => {
  const secret = (name: string) => ({ apiVersion: 'v1', kind: 'Secret', metadata: { name } });
  const { ok, hit, points } = await exploreCrashes({
    cluster: { nodes: 0, controllers: [], scheduler: false },
    controller: ({ api }) => api.apply(secret('made')),
    async scenario(cluster) {
      await cluster.sleep(3_000);
      await cluster.api.delete('secret/made');
    },
    check: () => {},
  });
  expect([ok, hit < points]).toEqual([true, true]);
});

test('a trace does not call a released election expired', async () => {
  const folder = newFolder();
  const [module, failureFile] = [join(folder, 'turns.mjs'), join(folder, 'failure.json')];
  writeFileSync(
    module,
    `let turns = 0;
    async function run({ cluster, client, signal }) {
      await (await cluster.winElection('shard', String(client), { ttlSeconds: 60, signal })).release();
      if (++turns === 6) throw new Error('one turn too many');
    }
    export default { workloads: [{ run, clients: 2 }] };`,
  );
  const { text } = await stress({ ...bare, module, failureFile, simulated: { seed: 1 } });
  expect(text).toMatch(/^VIOLATED .*one turn too many\n  at .*turns.mjs:4\n/);
  using run = await replay(failureFile);
  expect(run.about('election/shard').text).toContain('turns.mjs:3]');
  expect(run.about('election/shard').text).not.toContain('expired');
});

test('an inline search saves its failure, and tries it first', async () => {
  const makeTest = (): LabTest => {
    let last = 0;
    const module = 'data:text/javascript,let n = 0; export default ({ answers$ }) => answers$("next", () => ++n)';
    const run = async ({ cluster }) => {
      const next = await cluster.actor('numbers').ask('next');
      expect(next).toBeGreaterThan(last);
      last = next;
    };
    return { ...bare, setup: (cluster) => cluster.spawn('numbers', module), workloads: [{ run, rate: 20 }] };
  };
  const page = join(newFolder(), 'numbers');
  const search = {
    name: 'numbers',
    makeTest,
    seed: 1,
    folder: newFolder(),
    page,
    signal: new AbortController().signal,
  };
  expect(await searchInline({ ...search, runs: 1_000 })).toMatch(/> expect\(next\)[^]*kill actor numbers[^]*Saved as/);
  const first = tracePageIn(readFileSync(`${page}.html`, 'utf8'));
  expect(first.excerpts.find(({ place }) => place === first.line)?.lines).toContainEqual(
    expect.stringContaining('last = next'),
  );
  expect(await searchInline({ ...search, runs: 1 })).toMatch(
    /> expect\(next\)[^]*still fails.\nOpen the trace in a browser: .*numbers.html$/,
  );
});
