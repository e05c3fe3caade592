/**
 * Goal: programs that import the package compile and run.
 * Method: each file of test/support/programs runs in its own process with the built package, and checks its results itself.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { apiPages } from '../../../../scripts/api-reference/main.ts';
import { docExamples } from '../../../../scripts/manual/examples.ts';
import { repositoryText } from '../../../../scripts/repository-text.ts';
import { writeTypes } from '../../../../scripts/types.ts';
import { unexportedTypes } from '../../../repository/unexported-types.ts';

const programs = readdirSync('test/support/programs').filter((name) => name.endsWith('.ts'));
/** Some of them start the command two dozen times. */
const timeoutMs = 240_000;
let folder: string;

beforeAll(async () => {
  // In the repository, where the package is found by its own name.
  folder = mkdtempSync('.run-programs-');
  const entryPoints = programs.map((name) => join('test/support/programs', name));
  const ownFiles = { bundle: true, packages: 'external', tsconfigRaw: {}, platform: 'node' } as const;
  await build({
    entryPoints,
    ...ownFiles,
    outdir: folder,
    format: 'esm',
    target: 'node26',
    outExtension: { '.js': '.mjs' },
  });
  await writeTypes(join(folder, 'types'));
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.each(programs)(
  '%s',
  async (name) => {
    const file = join(folder, name.replace(/ts$/, 'mjs'));
    const { stderr } = await promisify(execFile)(process.execPath, [file], { timeout: timeoutMs });
    expect(stderr).toBe('');
  },
  2 * timeoutMs,
);

test('the examples in the documentation of public calls pass the compiler', async () => {
  const examples = docExamples();
  expect(examples.length).toBeGreaterThan(90);
  const entries = ['index', 'lab', 'vitest'];
  const [library, lab] = [
    Object.keys(await import('../../../../src/index.ts')),
    Object.keys(await import('../../../../src/lab.ts')),
  ];
  const imports = [library, lab.filter((name) => !library.includes(name)), ['clusterTest', 'fuzzTest']].map(
    (names, index) => `import { ${names.join(', ')} } from './types/src/${entries[index]}.js';`,
  );
  const program = [
    "import { readFileSync } from 'node:fs';",
    "import { KubeConfig } from '@kubernetes/client-node';",
    ...imports,
    'declare const cluster: Cluster, seed: number, plan: Parameters<typeof shrink>[0];',
    ...examples.map((code) => `{ ${code} }`),
  ];
  writeFileSync(join(folder, 'examples.ts'), program.join('\n'));
  const config = { extends: '../tsconfig.json', compilerOptions: { noUnusedLocals: false }, include: ['examples.ts'] };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config));
  const compiled = promisify(execFile)(process.execPath, ['node_modules/typescript/bin/tsc', '-p', folder]);
  expect((await compiled.catch((error) => error)).stdout).toBe('');
});

test('the API reference has the current doc comments; otherwise run npm run docs', () => {
  const pages = [...apiPages(join(folder, 'types'))];
  expect(pages.length).toBeGreaterThan(0);
  expect(pages.filter(([path, text]) => repositoryText(path) !== text).map(([path]) => path)).toEqual([]);
});

test('every type in a signature can be imported, and none needs a package that is not installed with ours', async () => {
  const types = join(folder, 'types');
  expect(unexportedTypes(join(types, 'src/index.d.ts'))).toEqual([]);
  // Users of `threemaster/vitest` have Vitest.
  const { dependencies, peerDependencies } = JSON.parse(readFileSync('package.json', 'utf8')) as {
    readonly dependencies: object;
    readonly peerDependencies: object;
  };
  const installed = { ...dependencies, ...peerDependencies };
  const imported = readdirSync(types, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.d.ts'))
    .flatMap((name) => [
      ...readFileSync(join(types, name), 'utf8').matchAll(/(?:\bfrom |\bimport\(|^import )'([^.][^']*)'/gm),
    ])
    .map(([, name]) => name ?? '');
  expect(imported.filter((name) => !name.startsWith('node:') && !(name in installed))).toEqual([]);
});
