/** A report shows only the trace of a run that has failed, and says when a test is not deterministic. */
import { writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { searchInline } from '../../../../src/lab/fuzz/inline-search.ts';
import { type OwnWorkload, replay, stress } from '../../../../src/lab.ts';
import { linkPackages, temporaryProject } from '../../../platform/io/user-modules/projects.ts';

const bare = { kubernetes: false, masters: 1, seconds: 0.2 } as const;

async function reportOf(
  makeRun: (run: number) => OwnWorkload,
  runs = 1,
  folder = temporaryProject({}),
): Promise<string> {
  let made = 0;
  const makeTest = () => ({ ...bare, workloads: [{ run: makeRun((made += 1)), rate: 10 }] });
  const { signal } = new AbortController();
  const notes: string[] = [];
  const search = { name: 'test', makeTest, runs, seed: 1, folder, page: join(folder, 'page'), signal };
  return (await searchInline({ ...search, onNote: (note) => notes.push(note) })) ?? notes.join('\n');
}

const failingWith =
  (id: () => string): OwnWorkload =>
  async ({ cluster }) => {
    const key = `job/${id()}`;
    await cluster.store.put(key, 'done');
    throw new Error(`${key} is wrong`);
  };

function expectTraceOfError(report: string): void {
  const [, key] = /^Error: (\S+) is wrong/.exec(report) ?? [];
  expect(report).toContain(`put ${key} = done`);
}

test('the trace has the UUID of the run that failed', async () => {
  const report = await reportOf(() => failingWith(() => crypto.randomUUID()));
  expectTraceOfError(report);
  expect(report).not.toContain('deterministic');
});

test('state that survives a run is reported with the first difference, and the error is that of the trace', async () => {
  const report = await reportOf((run) => failingWith(() => `run-${run}`));
  expectTraceOfError(report);
  expect(report).toMatch(
    /not deterministic.*\nTwo reruns first differ in message \d+:\n.*job\/run-.*\n.*job\/run-.*\nLikely cause: the code up to \S+rerun\.test\.ts:\d+ uses state/,
  );
});

test('a search without a failure repeats a run, and shows the first difference', async () => {
  const putting =
    (id: () => string): OwnWorkload =>
    ({ cluster }) =>
      cluster.store.put(`job/${id()}`, 'done');
  expect(await reportOf(() => putting(() => crypto.randomUUID()), 3)).not.toContain('deterministic');
  expect(await reportOf((run) => putting(() => `run-${run}`), 3)).toMatch(
    /not deterministic.*\nTwo reruns first differ in message \d+:\n.*job\/run-.*\n.*job\/run-/,
  );
});

test('a failure that no rerun repeats has no trace, and real I/O is named as its cause', async () => {
  let hasFailed = false;
  const report = await reportOf(() => async ({ cluster }) => {
    void readFile(import.meta.filename);
    await cluster.store.put('job/1', 'done');
    if (hasFailed) return;
    hasFailed = true;
    throw new Error('job/1 is wrong');
  });
  expect(report).toMatch(/Likely cause: \S+rerun\.test\.ts:\d+ calls readFile.*\nNone of 5 reruns failed/);
  expect(report).not.toMatch(/put job\/1 = done|\.html/);
});

test('a saved run that is now undecided does not pass, even if no runs are left for its variations', async () => {
  const folder = temporaryProject({});
  await reportOf(() => failingWith(() => '1'), 1, folder);
  const put: OwnWorkload = ({ cluster }) => cluster.store.put('job/1', 'done');
  const hang: OwnWorkload = () => new Promise(() => {});
  expect(await reportOf(() => put, 5, folder)).not.toContain('UNKNOWN');
  expect(await reportOf((run) => (run === 1 ? hang : put), 5, folder)).toMatch(/1\.json: UNKNOWN/);
});

test('a saved run that now bypasses the faults does not pass, although the other runs keep to the simulation', async () => {
  const folder = temporaryProject({});
  await reportOf(() => failingWith(() => '1'), 1, folder);
  const report = await reportOf(
    (run) =>
      async ({ cluster }) => {
        if (run === 1) new BroadcastChannel('jobs').close();
        await cluster.store.put('job/1', 'done');
      },
    5,
    folder,
  );
  expect(report).toMatch(/1\.json: UNKNOWN.*rerun\.test\.ts:\d+ calls/);
});

test('a replay says that its test is not deterministic', async () => {
  const folder = temporaryProject({
    'test.mjs': `import { appendFileSync, statSync } from 'node:fs';
      const path = new URL('runs', import.meta.url);
      async function run({ cluster }) {
        appendFileSync(path, '.');
        await cluster.store.put('runs', String(statSync(path).size));
        throw new Error('wrong');
      }
      export default { ...${JSON.stringify(bare)}, workloads: [{ run, rate: 10 }] };`,
  });
  linkPackages(folder, 'threemaster');
  const failureFile = join(folder, 'failure.json');
  await stress({ module: join(folder, 'test.mjs'), simulated: { seed: 1 }, failureFile });
  using run = await replay(failureFile);
  expect(run.text).toMatch(/^This test is not deterministic.*\n.*first differ.*\n.*test\.mjs:5/);
});

test('a replay is undecided if the saved run now hangs, although its variations pass', async () => {
  const source = (body: string) =>
    `export default { ...${JSON.stringify(bare)}, workloads: [{ rate: 10, async run({ cluster }) { ${body} } }] };`;
  const folder = temporaryProject({ 'test.mjs': source(`throw new Error('drew ' + Math.random());`) });
  linkPackages(folder, 'threemaster');
  const failureFile = join(folder, 'failure.json');
  const { text } = await stress({ module: join(folder, 'test.mjs'), simulated: { seed: 1 }, failureFile });
  // The variations have other seeds, so they don't draw this number.
  const [, drawn] = /drew ([\d.]+)/.exec(text);
  const hanging = `await (Math.random() === ${drawn} ? new Promise(() => {}) : cluster.store.put('job/1', 'done'));`;
  writeFileSync(join(folder, 'test.mjs'), source(hanging));
  using run = await replay(failureFile, { runs: 10 });
  expect([run.outcome, run.search?.text]).toEqual([
    'unknown',
    expect.stringMatching(/its clients end" was not decided\.$/),
  ]);
});
