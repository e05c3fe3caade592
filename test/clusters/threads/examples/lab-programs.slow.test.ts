/**
 * Experiments from the view of users: the examples, and all programs on the pages about them, in separate processes.
 */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { BugName } from '../../../../src/base/bugs.ts';

/** What the programs of each page print, in their order. */
const printed = {
  'docs/reference/workloads.md': [/^OK after/, /^OK after/, /^\[\]\n$/, /\nstale-api .* \d+\nnone +not detected/],
  'docs/reference/lab.md': [
    /VIOLATED +cluster: nobody has two seats/,
    /message \d+/,
    /^without master-0, master-[12] leads\n/,
    /killed/,
  ],
  'docs/guides/compare-designs.md': [/\n3 voters [^]*\n3 \+ learner /],
  'docs/reference/lab-operator.md': [/^The operator survives/],
  'docs/guides/operators.md': [/^The controller survives/, /^node-0\n$/],
  'docs/concepts/profiles.md': [/^etcdserver: request timed out\n$/],
  'docs/reference/control-planes.md': [/store: 'master-[0-4]',\s+controllers: 'master-[56]'/],
};
const pages = Object.keys(printed);
const programsOf = (page: string): string[] =>
  [...readFileSync(page, 'utf8').matchAll(/```ts\n(.*?)```/gs)].map(([, code = '']) => code);
const programs = pages.flatMap((page) =>
  programsOf(page).map((code, index) => [page, index + 1, code, printed[page][index]] as const),
);
let folder: string;

beforeAll(() => {
  // In the repository, where the package is found by its own name.
  folder = mkdtempSync('.run-lab-');
  for (const page of ['docs/guides/stress.md', ...pages]) writeNamedFiles(page);
  // The pages name the examples by their path in a project that has installed the package.
  const installed = join(folder, 'node_modules/threemaster');
  mkdirSync(installed, { recursive: true });
  symlinkSync(resolve('examples'), join(installed, 'examples'), 'junction');
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Writes the modules of a page that begin with the name of their file. */
function writeNamedFiles(page: string): void {
  const files = readFileSync(page, 'utf8').matchAll(/```js\n\/\/ (\S+)\n(.*?)```/gs);
  for (const [, name = '', code = ''] of files) writeFileSync(join(folder, name), code);
}

/** Runs a program with the folder as its own, and returns what it prints. */
async function run(source: string): Promise<string> {
  const program = resolve(folder, `${source.replace(/.*\/|\.ts$/g, '')}.mjs`);
  await build({
    entryPoints: [source],
    outfile: program,
    bundle: true,
    packages: 'external',
    tsconfigRaw: {},
    format: 'esm',
    target: 'node26',
  });
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [program], { cwd: folder });
  expect(stderr).toBe('');
  return stdout;
}

test('the example of stress prints a verdict', async () => {
  expect(await run('examples/stress.ts')).toMatch(/^OK after 5\.0 s, seed \d+\ncounters .* done/);
});

test('the example of a singleton moves it to another master after each kill', async () => {
  const move = 'office-(\\d) serves from ticket \\d+\\n';
  const printed = new RegExp(
    `^${move}killing master-\\1\\n${move}killing master-\\2\\n${move}no ticket was issued twice`,
  );
  // A bundle would put the actor into the file that starts the cluster.
  const args = ['--import', 'tsx', 'examples/singleton.ts', '--simulated'];
  // With the paths of our own configuration, tsx would compile all sources instead of importing the package.
  const env = { ...process.env, TSX_TSCONFIG_PATH: resolve(folder, 'empty.json') };
  writeFileSync(env.TSX_TSCONFIG_PATH, '{}');
  expect((await promisify(execFile)(process.execPath, args, { env })).stdout).toMatch(printed);
});

test('the example of locks lets one worker print at a time, also when the leading master dies', async () => {
  const lines = (await run('examples/locks.ts')).trim().split('\n').toSorted();
  expect(lines).toEqual(
    ['ann', 'bob', 'cho', 'dan'].map((name, n) => `${name} has printed ${10 * (n + 1)} pages: true`),
  );
});

test('the example of votes prints an election, and the handover of both roles', async () => {
  const [before = '', after = ''] = (await run('examples/masters/votes.mjs')).split('killing master-0\n');
  expect(after).toMatch(/^term \d+: master-[12]\/store votes for master-[12]\/store$/m);
  for (const role of ['controllers', 'scheduler']) {
    const tokenIn = (text: string, master: string) =>
      Number(new RegExp(`${role}: ${master} .* (\\d+)`).exec(text)?.[1]);
    expect(tokenIn(after, 'master-[12]')).toBeGreaterThan(tokenIn(before, 'master-0'));
  }
});

test('the example of a recovery keeps the data', async () => {
  expect(await run('examples/masters/recover.mjs')).toMatch(
    /^master-3 replaces master-0, master-1, master-2\. [^]*\nmaster-3, master-4, master-5: the lamp is bright\n$/,
  );
});

test('each known bug has an effect that its witness shows', async () => {
  const lines = (await run('examples/known-bugs/main.ts')).trim().split(/\n(?! )/);
  const seen = lines.map((text) => text.split(/\n +with(?: the bug|out it): +/));
  const effects: Record<BugName, readonly [RegExp, RegExp]> = {
    'stale-follower': [/is red$/, /is green$/],
    'stuck-lease': [/exists$/, /is missing$/],
    'early-lease': [/is missing$/, /exists$/],
    'no-fence': [/is accepted$/, /is not accepted$/],
    'two-leaders': [/votes once in a term$/, /no replica stops$/],
    'lost-event': [/ 9\d of 100/, /100 of 100/],
    'early-answer': [/is accepted, and its key is missing$/, /is not accepted/],
    'stale-api': [/is red$/, /is green$/],
    'own-writes': [/gets ([6-9]|\d\d) pods$/, /gets 5 pods$/],
    'unseen-deletion': [/ 1\d of 20/, /20 of 20/],
    'lost-update': [/accepts 2$/, /accepts 1$/],
    'old-owner': [/kept$/, /deleted$/],
  };
  expect(seen).toEqual(
    Object.entries(effects).map(([bug, both]) => [bug, ...both.map((text) => expect.stringMatching(text))]),
  );
});

test('the example of failovers prints a table and draws a page', async () => {
  expect(await run('examples/failover.ts')).toMatch(/\nFAULT +SETUP +NOTICED[^]*\nkill +3 masters +\d+ \(\d+\)/);
  expect(readFileSync(join(folder, 'failover.html'), 'utf8')).toContain('<title>How soon do writes succeed again');
});

test.for([
  ['split-brain', /^OK after.*\n.* indeterminate/],
  ['replace-all', /^OK after.*\nrun +\d+ done, [\d.]+\/s[^]*removeMasters master-2/],
  ['pre-vote', /true: the leader stays\n.*false: the leader is deposed/],
  ['partial-partition', /true: 0 elections\n.*false: ([5-9]|\d\d) elections/],
  ['lease-reads', /readIndex: no stale read\nlease: .* was committed before/],
  ['sites', /\none site .* none\ntwo sites .* us\nthree sites .* eu or us or asia/],
  ['external-etcd', /\nstacked .*\narbiter .*\nexternal +0\.\d\d (\[\S+\] )?s[^]*\nstacked .* 1 master down/],
  ['rolling-upgrade', /master-0:(?=.*200).*404.*404.*\n.*\nafter master-2: 200 200 200/],
  ['load-balancer', /\nonly a ping .* [345]\d \(.*\nreadyz, 3.* [12]\d \(.*\nreadyz, 2.* 1?\d \(/],
  ['election-timeout', /=50 +at least 6\d\..*\n.*=300 +0\.\d\d .*\n.*=2000 +[23]\.\d\d /],
] as const)('the example masters/%s shows its effect', async ([name, effect]) => {
  expect(await run(`examples/masters/${name}.mjs`)).toMatch(effect);
});

test('the example of a test passes', async () => {
  const config = resolve(folder, 'vitest.config.mjs');
  // Users have the package in node_modules, from where Vitest takes it as it is.
  const server = `{ deps: { external: [/\\/dist\\//] } }`;
  writeFileSync(
    config,
    `export default { test: { include: ['examples/*.test.ts'], testTimeout: 60_000, server: ${server} } };`,
  );
  const vitest = join(dirname(createRequire(import.meta.url).resolve('vitest/package.json')), 'vitest.mjs');
  const { stdout } = await promisify(execFile)(process.execPath, [vitest, 'run', '--config', config, '--root', '.']);
  expect(stdout).toMatch(/Tests .*1 passed/);
});

test('simulated time stands still while a subscribed program does other work', async () => {
  expect(await run('test/support/programs/observed-time.ts')).toBe('');
});

// One of the programs gives its search five minutes.
test.each(programs)('%s: program %i runs', { timeout: 360_000 }, async (page, index, code, expected) => {
  const source = join(folder, `${page.replace(/\W/g, '-')}-${index}.ts`);
  writeFileSync(source, code);
  expect(await run(source)).toMatch(expected as RegExp);
});

test('the scheduler plugin of docs/reference/library.md chooses its node', async () => {
  writeNamedFiles('docs/reference/library.md');
  const source = join(folder, 'scheduled.ts');
  writeFileSync(source, programsOf('docs/reference/library.md').find((code) => code.includes('plugins.mjs')) ?? '');
  expect(await run(source)).toBe('node-2\n');
});

test('the actor of README.md passes its lock on when it is paused', async () => {
  writeNamedFiles('README.md');
  const source = join(folder, 'printers.ts');
  writeFileSync(
    source,
    `import { Cluster, textOf } from 'threemaster';
    await using cluster = await Cluster.start({ kubernetes: false, simulated: { seed: 1 } });
    const printUser = () => cluster.sleep(5_000).then(async () => console.log(textOf(await cluster.store.get('printer/user'))));
    const ann = await cluster.spawn('ann', './printer.mjs');
    await printUser();
    await cluster.spawn('bob', './printer.mjs');
    await printUser();
    await ann.pause();
    await printUser();`,
  );
  expect(await run(source)).toBe('ann\nann\nbob\n');
});
