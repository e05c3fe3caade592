/**
 * Installs the packed archive as users do, in an empty project outside of the checkout. Then checks the examples of the
 * README: the program compiles and runs, and so does the command. With `SECOND_RUNS=yes`, it also installs the last
 * commit from a git URL.
 */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { blocksOf } from './manual/page.ts';

const { devDependencies, exports } = JSON.parse(readFileSync('package.json', 'utf8')) as {
  readonly devDependencies: Readonly<Record<string, string>>;
  readonly exports: object;
};
/** The TypeScript versions of users: the current one, and the last one that was written in TypeScript. */
const compilers = [`typescript@${devDependencies['typescript']}`, 'typescript@5'];
/** The strictest options, including checks of the type declarations of packages. */
const compilerOptions = [
  '--noEmit',
  '--strict',
  '--exactOptionalPropertyTypes',
  '--noUncheckedIndexedAccess',
  '--noImplicitOverride',
  '--target',
  'es2024',
  '--lib',
  'es2024,esnext.disposable',
];
const resolutions = [
  ['--module', 'nodenext'],
  ['--module', 'preserve', '--moduleResolution', 'bundler'],
];

const root = resolve('.');
const scratch = mkdtempSync(join(tmpdir(), 'threemaster-package-'));
try {
  const [packed] = JSON.parse(await run(root, 'npm', 'pack', '--json', '--pack-destination', scratch)) as readonly [
    { readonly filename: string; readonly size: number; readonly unpackedSize: number },
  ];
  say(`the archive has ${megabytes(packed.size)}, and ${megabytes(packed.unpackedSize)} when it is unpacked`);
  const project = await tryOut('archive', join(scratch, packed.filename), compilers);
  await runDemo(project);
  await compileEntryPoints(project);
  if (process.env['SECOND_RUNS'] === 'yes') {
    const commit = (await run(root, 'git', 'rev-parse', 'HEAD')).trim();
    await tryOut('git', `git+file://${root}#${commit}`, compilers.slice(0, 1));
  }
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

/** Returns the folder of the project. */
async function tryOut(name: string, source: string, typescripts: readonly string[]): Promise<string> {
  const project = join(scratch, name);
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), JSON.stringify({ name, private: true, type: 'module' }));
  const startedMs = performance.now();
  await run(project, 'npm', 'install', '--no-audit', '--no-fund', source);
  say(`${name}: installed after ${((performance.now() - startedMs) / 1000).toFixed(0)} s`);
  writeFileSync(join(project, 'readme.ts'), fileOfReadme('ts'));
  writeFileSync(join(project, 'readme.mjs'), fileOfReadme('ts'));
  writeFileSync(join(project, 'web.yaml'), fileOfReadme('yaml'));
  cpSync('test/support/programs/typed.ts', join(project, 'typed.ts'));
  for (const compiler of typescripts) {
    await run(project, 'npm', 'install', '--no-audit', '--no-fund', '--save-dev', compiler);
    const tsc = ['node_modules/typescript/bin/tsc', ...compilerOptions, 'readme.ts', 'typed.ts'];
    await Promise.all(resolutions.map((resolution) => run(project, process.execPath, ...tsc, ...resolution)));
  }
  say(`${name}: the programs pass the compiler`);
  await run(project, process.execPath, 'readme.mjs');
  say(`${name}: the README's program runs`);
  const help = await run(project, 'npx', 'threemaster');
  if (!help.includes('Usage: threemaster')) throw new Error(`threemaster without a command printed ${help}`);
  say(`${name}: the command runs`);
  return project;
}

/** Compiles the declarations of all entry points, with the oldest and the newest types of Node.js that users can have. */
async function compileEntryPoints(project: string): Promise<void> {
  const lines = Object.keys(exports).map(
    (path, index) => `export * as entry${index} from 'threemaster${path.slice(1)}';`,
  );
  writeFileSync(join(project, 'entry-points.ts'), lines.join('\n'));
  const tools = ['typescript', 'vitest'].map((name) => `${name}@${devDependencies[name]}`);
  for (const types of ['@types/node@26.0', '@types/node@latest']) {
    await run(project, 'npm', 'install', '--no-audit', '--no-fund', '--save-dev', ...tools, types);
    const options = ['--noEmit', '--strict', '--module', 'nodenext', '--target', 'esnext', '--types', 'node'];
    await run(project, process.execPath, 'node_modules/typescript/bin/tsc', ...options, 'entry-points.ts');
    say(`all entry points pass the compiler with ${types}`);
  }
}

async function runDemo(project: string): Promise<void> {
  const printed = await run(project, 'npx', 'threemaster', 'demo', '--once', '--nodes', '1');
  const summary = printed.trim().split('\n').at(-1) ?? '';
  if ((JSON.parse(summary) as { readonly ok: boolean }).ok !== true) throw new Error(`the demo failed: ${summary}`);
  say('the demo runs');
}

/** Returns the README's first block in a language: its opening script, or the manifest that it applies. */
function fileOfReadme(language: 'ts' | 'yaml'): string {
  const file = blocksOf(readFileSync('README.md', 'utf8')).find((block) => block.language === language)?.code;
  if (file === undefined) throw new Error(`README.md has no ${language} block`);
  return file;
}

/**
 * Returns the output of a program. If it fails, throws an error with the whole output. All programs except for npm run
 * inside of the command in `RUN_WITHIN`.
 */
async function run(folder: string, program: string, ...given: readonly string[]): Promise<string> {
  const { RUN_WITHIN: within = '' } = process.env;
  const [first = program, ...rest] =
    within === '' || program === 'npm' ? [program, ...given] : [within, program, ...given];
  try {
    const running = promisify(execFile)(first, rest, { cwd: folder });
    running.child.stdin?.end();
    return (await running).stdout;
  } catch (error: unknown) {
    const { stdout, stderr } = error as { readonly stdout: string; readonly stderr: string };
    throw new Error(`${program} ${given.join(' ')} failed in ${folder}:\n${stdout}${stderr}`, { cause: error });
  }
}

function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(1)} MB`;
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}
