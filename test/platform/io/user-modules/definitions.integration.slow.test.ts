/**
 * A definition is found again in a new instance of its module, whoever has evaluated the first one. Each `start`
 * returns a name, by which the test knows which definition it has got.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { runInThisContext } from 'node:vm';
import { type BuildOptions, build } from 'esbuild';
import { describe, expect, test, vi } from 'vitest';
import { compileModule } from '../../../../src/platform/io/user-modules/compile.ts';
import { instantiateModule } from '../../../../src/platform/io/user-modules/instantiate.ts';
import type { ActorDefinition } from '../../../../src/runtime/spawned/define-actor.ts';
import { addressOf, defineActor, findDefinition } from '../../../../src/runtime/spawned/definitions.ts';
import { type Position } from '../../../../src/runtime/spawned/native-definitions.ts';
import { type DefinitionAddress } from '../../../../src/runtime/spawned/spawned-args.ts';
import { type Files, linkPackages, temporaryProject } from './projects.ts';

type Exported = Readonly<Record<string, unknown>> & { readonly all: () => ActorDefinition[] };

const head = `import { defineActor } from 'threemaster';
  export const make = (name, url = import.meta.url) => defineActor(url, () => name);`;
const shapes: Readonly<Record<string, string>> = {
  'exports and constants': `${head}
    const hidden = defineActor(import.meta.url, () => 'a');
    export const named = defineActor(import.meta.url, () => 'b');
    const last = defineActor(import.meta.url, () => 'c');
    export default last;
    export const all = () => [hidden, named, last];`,
  'a factory in a loop': `${head} const made = ['a', 'b', 'c'].map((name) => make(name)); export const all = () => made;`,
  'a loop that awaits': `${head} const made = [];
    const later = async (name) => { await 0; return make(name); };
    for (const name of ['a', 'b', 'c']) made.push(await later(name));
    export const all = () => made;`,
};

const evaluators: Readonly<Record<string, (url: string) => Promise<unknown>>> = {
  'our loader': async (url) => (await instantiateModule(await compileModule(url))).exports,
  Vitest: (url) => {
    vi.resetModules();
    return import(/* @vite-ignore */ url);
  },
};

function project(files: Files): (file: string) => string {
  const folder = temporaryProject({ 'package.json': '{ "type": "module" }', ...files });
  linkPackages(folder, 'threemaster', 'tsx');
  return (file) => pathToFileURL(join(folder, file)).href;
}

async function nameAt(address: DefinitionAddress): Promise<unknown> {
  const imported = await instantiateModule(await compileModule(address.module));
  return findDefinition(imported, structuredClone(address)).start(undefined as never);
}

const namesOf = (definitions: readonly ActorDefinition[]) => Promise.all(definitions.map(addressOf).map(nameAt));

describe.for(Object.entries(evaluators))('a module that %s', ([, evaluate]) => {
  test.for(Object.entries(shapes))('evaluates repeatedly has %s', async ([, source]) => {
    const url = project({ 'actors.ts': source })('actors.ts');
    const instances = [await evaluate(url), await evaluate(url), await evaluate(url)] as Exported[];
    for (const { all } of instances) expect(await namesOf(all())).toEqual(['a', 'b', 'c']);
  });

  test('evaluates cannot define an actor later, or for another module', async () => {
    const urlOf = project({
      'actors.ts': `${head} export default make('own');`,
      'other.ts': `import { make } from './actors.ts'; export const early = make('early');
        export const foreign = make('foreign', new URL('./actors.ts', import.meta.url).href);`,
    });
    const { early, foreign } = (await evaluate(urlOf('other.ts'))) as Record<string, ActorDefinition>;
    const { make, default: own } = (await evaluate(urlOf('actors.ts'))) as {
      make: (name: string) => ActorDefinition;
      default: ActorDefinition;
    };
    for (const definition of [early, foreign, make('late'), { ...own, start: () => ({}) }])
      expect(() => addressOf(definition as ActorDefinition)).toThrow(/top-level code of that module/);
    expect(await namesOf([own, { ...own }])).toEqual(['own', 'own']);
  });

  test('evaluates is refused if a new instance leaves the definition out', async () => {
    const source = `${head} make('always'); export const all = () => made; const made = globalThis.isFirst ? [make('once')] : [];`;
    vi.stubGlobal('isFirst', true);
    const { all } = (await evaluate(project({ 'actors.ts': source })('actors.ts'))) as Exported;
    vi.unstubAllGlobals();
    await expect(namesOf(all())).rejects.toThrow('is definition 2 of');
  });
});

test.for(['module', 'commonjs'])('tsx evaluates a module of the type %s', async (type) => {
  const urlOf = project({
    'package.json': JSON.stringify({ type }),
    'actors.ts': shapes['exports and constants'] ?? '',
    'main.ts': `import { all, make } from './actors.ts';
      const positionOf = (definition) => definition[Symbol.for('threemaster.origin')].position;
      setTimeout(() => console.log(JSON.stringify([...all(), make('late')].map(positionOf))));`,
  });
  const { stdout } = await promisify(execFile)(process.execPath, ['--import', 'tsx', 'main.ts'], {
    cwd: new URL(urlOf('.')),
  });
  expect(JSON.parse(stdout)).toEqual([...[0, 1, 2].map((index) => ({ index, total: index })), null]);
});

const layouts: Readonly<Record<string, BuildOptions>> = {
  bundled: {},
  minified: { minify: true },
  wrapped: { minify: true, lineLimit: 20 },
  'with a banner': { banner: { js: '#!/usr/bin/env node\n// A licence.\n' } },
};

/** Returns the positions that Node.js gives the definitions of a module, and then that of a later call. */
async function positionsIn(source: string) {
  const urlOf = project({
    'actors.mjs': source,
    'main.mjs': `import { all, make } from './actors.mjs';
      console.log(JSON.stringify([...all(), make('late')].map((each) => each[Symbol.for('threemaster.origin')].position)));`,
  });
  const { stdout } = await promisify(execFile)(process.execPath, ['main.mjs'], { cwd: new URL(urlOf('.')) });
  const positions = JSON.parse(stdout) as (Position | null)[];
  return positions.map((position) => position && { module: urlOf('actors.mjs'), position });
}

test.for(Object.entries(layouts))('a module that is %s keeps its definitions', async ([, options]) => {
  for (const contents of Object.values(shapes)) {
    const built = await build({
      ...options,
      stdin: { contents },
      bundle: true,
      format: 'esm',
      external: ['threemaster'],
      write: false,
    });
    const addresses = await positionsIn(built.outputFiles[0]?.text ?? '');
    expect(await Promise.all(addresses.map((address) => address && nameAt(address)))).toEqual(['a', 'b', 'c', null]);
  }
});

test('a function at the very beginning of a module is not its top-level code', async () => {
  const start = `let make=Object(n=>defineActor(import.meta.url,()=>n));export{make};import{defineActor}from'threemaster';`;
  const addresses = await positionsIn(`${start}let made=['a','b'].map(make);export let all=()=>made`);
  expect(await Promise.all(addresses.map((address) => address && nameAt(address)))).toEqual(['a', 'b', null]);

  const [onlyLate] = await positionsIn(`${start}export let all=()=>[]`);
  await expect(nameAt(onlyLate as DefinitionAddress)).rejects.toThrow(/top-level code of that module/);
});

test('a loader can wrap a module in any function', async () => {
  const url = project({ 'actors.ts': shapes['a factory in a loop'] ?? '' })('actors.ts');
  const code = `${' '.repeat(200)}(define, url) => ['a', 'b', 'c'].map((name) => define(url, () => name))`;
  expect(await namesOf(runInThisContext(code, { filename: url })(defineActor, url))).toEqual(['a', 'b', 'c']);
});

test('a package has definitions', async () => {
  const urlOf = project({
    'node_modules/actors/package.json': '{ "type": "module", "exports": "./index.js" }',
    'node_modules/actors/index.js': shapes['exports and constants'] ?? '',
    'main.ts': `export { all } from 'actors';`,
  });
  const { exports } = await instantiateModule(await compileModule(urlOf('main.ts')));
  expect(await namesOf((exports as Exported).all())).toEqual(['a', 'b', 'c']);
});

test.for(['before', 'after'])('a file that defines an actor %s it starts a cluster is refused', async (when) => {
  const lines = [
    `const actor = defineActor(import.meta.url, () => ({ asks: { hi: () => 1 } }));`,
    `const cluster = await Cluster.start({ nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 } });`,
  ];
  const urlOf = project({
    'main.mjs': `import { Cluster, defineActor } from 'threemaster';
      ${(when === 'before' ? lines : lines.toReversed()).join('\n')}
      await cluster.spawn('a', actor);`,
  });
  const run = promisify(execFile)(process.execPath, ['main.mjs'], { cwd: new URL(urlOf('.')) });
  await expect(run).rejects.toMatchObject({
    stderr: expect.stringContaining('move the actors to a file of their own'),
  });
});
