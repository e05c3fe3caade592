/** A module of the user behaves as under tsx. Each project of projects.txt runs under real tsx and in our loader. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Files, linkPackages, writeFiles } from './projects.ts';

interface Project {
  readonly name: string;
  readonly folder: string;
  readonly files: Files;
}

const root = realpathSync(mkdtempSync(join(tmpdir(), 'like tsx ')));
const tsx = import.meta.resolve('tsx');
const projects = readProjects(readFileSync(new URL('projects.txt', import.meta.url), 'utf8'));
const reports = { tsx: new Map<Project, unknown>(), ours: new Map<Project, unknown>() };

const driver = `
  import { pathToFileURL } from 'node:url';
  const [mode, ...folders] = process.argv.slice(2);
  const loader = mode === 'ours' && (await import('./loader.mjs'));
  const load = loader ? async (url) => loader.instantiateModule(await loader.compileModule(url)) : (url) => import(url);
  const reports = [];
  for (const folder of folders) {
    const lines = [];
    globalThis.log = (line) => void lines.push(line);
    const report = load(pathToFileURL(folder + '/entry.ts').href).then(() => globalThis.probe());
    reports.push(await report.then((value) => ({ value, lines }), (error) => ({ failure: error.stack })));
  }
  console.log(JSON.stringify(reports));`;

beforeAll(async () => {
  for (const { folder, files } of projects) writeFiles(folder, files);
  // The sources of the loader, in a package that shares our dist/.
  writeFiles(root, { 'driver.mjs': driver, 'package.json': readFileSync('package.json', 'utf8') });
  symlinkSync(resolve('dist'), join(root, 'dist'), 'junction');
  linkPackages(root, 'esbuild');
  await build({
    stdin: {
      contents: `export * from './compile.ts'; export * from './instantiate.ts';`,
      resolveDir: 'src/platform/io/user-modules',
    },
    banner: { js: `import { createRequire as make } from 'node:module'; const require = make(import.meta.url);` },
    bundle: true,
    format: 'esm',
    platform: 'node',
    outfile: join(root, 'loader.mjs'),
  });
  // tsx reads only the tsconfig.json of its working directory, so a project that has one needs its own process.
  const configured = projects.filter(({ files }) => 'tsconfig.json' in files);
  for (const group of [projects.filter((each) => !configured.includes(each)), ...configured.map((each) => [each])])
    await Promise.all([run('tsx', group), run('ours', group)]);
});

afterAll(() => rmSync(root, { recursive: true }));

test.for(projects)('$name', (project) => {
  expect(reports.tsx.get(project)).toEqual(expect.objectContaining({ lines: expect.any(Array) }));
  expect(reports.ours.get(project)).toEqual(reports.tsx.get(project));
});

async function run(mode: keyof typeof reports, group: readonly Project[]): Promise<void> {
  const folders = group.map(({ folder }) => folder);
  const args = [...(mode === 'tsx' ? ['--import', tsx] : []), join(root, 'driver.mjs'), mode, ...folders];
  const options = { cwd: group.length === 1 ? folders[0] : root, env: { ...process.env, TSX_DISABLE_CACHE: '1' } };
  const results: unknown[] = JSON.parse((await promisify(execFile)(process.execPath, args, options)).stdout);
  for (const [index, project] of group.entries()) reports[mode].set(project, results[index]);
}

function readProjects(text: string): Project[] {
  const entry = `import { probe } from './main.js'; globalThis.probe = probe;`;
  return text
    .split(/^== /m)
    .slice(1)
    .flatMap((section, index) => {
      const [heading = '', ...parts] = section.split(/^-- /m);
      const [, title, only] = /^(.*?)(?: \((\w+)\))?\n/.exec(heading) ?? [];
      return (only === undefined ? ['module', 'commonjs'] : [only]).map((type) => {
        const listed = parts.map((part) => part.replace('"TYPE"', `"${type}"`).split(/\n(.*)/s));
        const files = { 'package.json': JSON.stringify({ type }), 'entry.ts': entry, ...Object.fromEntries(listed) };
        return { name: `${type}: ${title}`, folder: join(root, `${index}-${type}`), files };
      });
    });
}
