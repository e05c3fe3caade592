/**
 * Runs the shell commands of the manual and the `@example`s in a project with the installed package, and compares the
 * output that the pages show. Usage: npm run manual -- [--record] [--slow] [--jobs N] [PAGE... | examples]
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { isReadableByUser } from '../../test/external/kubectl/ordinary-user.ts';
import { examplesTest } from './examples.ts';
import { type Block, blocksOf, commandsOf, fileNameOf, outputsOf, recordedOutput, showsOutput } from './page.ts';

const flag = { type: 'boolean', default: false } as const;
const { values, positionals } = parseArgs({
  options: { record: flag, slow: flag, jobs: { type: 'string', default: '1' } },
  allowPositionals: true,
});
if (!/^[1-9]\d*$/.test(values.jobs)) throw new Error(`expected --jobs to be a number of pages, but got ${values.jobs}`);
const pages = [
  'README.md',
  ...['tutorials', 'guides', 'concepts', 'reference'].flatMap((folder) =>
    readdirSync(`docs/${folder}`).flatMap((name) => (name.endsWith('.md') ? [`docs/${folder}/${name}`] : [])),
  ),
];
/** first-hour.slow.test.ts types the commands of this page and compares their output, if its user can read the checkout. */
const walkedPage = 'docs/tutorials/first-cluster.md';
/** Ends what the commands of a page have started, and names the command that failed. */
const prelude = `set -eo pipefail
trap 'echo "failed: $BASH_COMMAND" >&2' ERR
trap 'set +e; trap - ERR; for name in $(ls ~/.threemaster); do threemaster delete --name $name; done; jobs -p | xargs -r kill; wait' EXIT`;

/** Runs a command where only this machine can be reached. */
const within = process.env['RUN_WITHIN'] ?? resolve('.ci/alone');
const project = mkdtempSync(join(tmpdir(), 'manual-'));
/** Has an `npx` that only runs its arguments. The real one takes a second each time, so only the README uses it. */
const quickNpxFolder = join(project, 'quick-npx');
try {
  install();
  const waiting = (positionals.length > 0 ? positionals : ['examples', ...pages.filter(runsByDefault)]).values();
  // Pages use the same ports, so several jobs need the network namespaces of `within`.
  const hasNamespaces = spawnSync('unshare', ['--net', 'true']).status === 0;
  const jobs = Array.from({ length: hasNamespaces ? Number(values.jobs) : 1 }, async () => {
    for (const name of waiting) await check(name);
  });
  // No job may lose its project because another one has thrown.
  await Promise.allSettled(jobs);
  await Promise.all(jobs);
} finally {
  rmSync(project, { recursive: true, force: true });
}

async function check(name: string): Promise<void> {
  const startedMs = performance.now();
  const problems = await (name === 'examples' ? runExamples() : runPage(name));
  if (problems === null) return;
  const seconds = ((performance.now() - startedMs) / 1_000).toFixed(0);
  process.stdout.write(
    [`${problems.length === 0 ? 'ok' : 'FAILED'} ${name}, ${seconds} s`, ...problems, ''].join('\n'),
  );
  if (problems.length > 0) process.exitCode = 1;
}

function install(): void {
  const npm = (cwd: string, ...args: string[]): string =>
    execFileSync('npm', ['--silent', ...args], { cwd, encoding: 'utf8' });
  const { devDependencies: versions } = JSON.parse(readFileSync('package.json', 'utf8'));
  const archive = npm('.', 'pack', '--pack-destination', project).trim();
  const tools = [
    `vitest@${versions.vitest}`,
    `@kubernetes/client-node@${versions['@kubernetes/client-node']}`,
    'tsx@4',
    'express@5',
    'pg@8',
  ];
  const fuzzed = ['redlock@5.0.0-beta.2', '@markwylde/liferaft@1.4.0', 'memdown@6.1.1'];
  writeFileSync(join(project, 'package.json'), '{ "private": true, "type": "module" }');
  npm(project, 'install', '--no-audit', '--prefer-offline', `./${archive}`, ...tools, ...(values.slow ? fuzzed : []));
  mkdirSync(quickNpxFolder);
  writeFileSync(join(quickNpxFolder, 'npx'), '#!/bin/sh\nexec "$@"\n', { mode: 0o755 });
}

/** Leaves out the pages that a test checks completely, or with `--slow` those that a run without it does. */
function runsByDefault(page: string): boolean {
  if (!values.slow) return page !== walkedPage || values.record || !isReadableByUser();
  return blocksOf(readFileSync(page, 'utf8')).some(({ marks }) => marks.has('slow'));
}

/** Returns what is wrong, or null if the page has nothing to run. */
async function runPage(page: string): Promise<readonly string[] | null> {
  let text = readFileSync(page, 'utf8');
  const blocks = blocksOf(text);
  const chosen = blocks.filter(
    ({ language, marks }) => language === 'sh' && !marks.has('not run') && (values.slow || !marks.has('slow')),
  );
  if (chosen.length === 0) return null;
  const earlier = blocks.flatMap(({ marks }) => marks.get('continues') ?? []);
  const folder = folderWith([...earlier.flatMap((each) => blocksOf(readFileSync(each, 'utf8'))), ...blocks]);
  const outputOf = ({ offset }: Block): string => join(folder, `.output-${offset}`);
  const script = chosen.map(
    (block) => `${block.marks.get('before') ?? ''}\n{\n${commandsOf(block)}} > '${outputOf(block)}'`,
  );
  const problems = await runScript(folder, script.join('\n'), page === 'README.md' ? [] : [quickNpxFolder]);
  const last = chosen.map(outputOf).findLast((file) => existsSync(file));
  if (problems.length > 0) return [last === undefined ? '' : readFileSync(last, 'utf8'), ...problems];
  for (const { code, offset, marks, commands } of outputsOf(blocks).toReversed()) {
    if (!chosen.includes(commands)) continue;
    const printed = readFileSync(outputOf(commands), 'utf8');
    const varying = marks.get('varies');
    if (showsOutput(code, printed, varying)) continue;
    const shown = values.record ? recordedOutput(code, printed) : code;
    text = text.slice(0, offset) + shown + text.slice(offset + code.length);
    if (!showsOutput(shown, printed, varying))
      problems.push(`The page shows:\n${shown}But this was printed (see --record):\n${printed}`);
  }
  if (values.record) writeFileSync(page, text);
  return problems;
}

function runExamples(): Promise<readonly string[]> {
  const folder = folderWith(pages.flatMap((page) => blocksOf(readFileSync(page, 'utf8'))));
  writeFileSync(join(folder, 'calls.test.ts'), examplesTest(values.slow));
  return runScript(folder, 'vitest run --silent=true calls.test.ts');
}

/** Makes a project that has the package, and the blocks that are files. */
function folderWith(blocks: readonly Block[]): string {
  const folder = mkdtempSync(join(project, 'page-'));
  mkdirSync(join(folder, 'node_modules'));
  for (const name of ['threemaster', '.bin']) {
    symlinkSync(join(project, 'node_modules', name), join(folder, 'node_modules', name));
  }
  for (const block of blocks) {
    const name = fileNameOf(block);
    if (name === undefined) continue;
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), block.code);
  }
  return folder;
}

/** Returns the output if the script fails. It has the folder as its home, and no variable that leads elsewhere. */
async function runScript(folder: string, script: string, searchFirst: readonly string[] = []): Promise<string[]> {
  const PATH = [...searchFirst, join(project, 'node_modules/.bin'), process.env['PATH']].join(delimiter);
  const KUBECONFIG = join(folder, '.threemaster/default/kubeconfig');
  const env = {
    PATH,
    KUBECONFIG,
    HOME: folder,
    NO_COLOR: '1',
    NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'],
    npm_config_offline: 'true',
    STEP_TIMEOUT: process.env['STEP_TIMEOUT'],
  };
  const command = ['bash', '-c', `${prelude}\n${script}`];
  const child = spawn(within, command, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const [stdout, stderr, [status]] = await Promise.all([
    textOf(child.stdout),
    textOf(child.stderr),
    once(child, 'exit'),
  ]);
  return status === 0 ? [] : [stdout, stderr];
}
