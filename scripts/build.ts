/**
 * Builds dist/: a bundle for each type of worker thread, the entry points of the package, the command, and the type
 * declarations. Arguments: additional folders with thread entries, and `--unless-fresh`, which skips the build if dist/
 * has the same entries and is newer than its sources.
 */

import { copyFile, cp, mkdir, rm, writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { build } from 'esbuild';
import { asModule, asScript, common, lineMax, msgpackrFiles, rxjsFolder } from './build-options.ts';
import { writeBundles } from './bundle-parts.ts';
import { compressedDescriptions } from './descriptions.ts';
import { completeMark, isFresh } from './fresh-build.ts';
import { writeBrowserBundles } from './page-bundles.ts';
import { reflectFirst } from './reflect-first.ts';
import { requiredBuiltins } from './required-builtins.ts';
import { sharedRxjs } from './shared-rxjs.ts';
import { threadEntries } from './thread-entries.ts';
import { writeTypes } from './types.ts';

/** This is a script. A thread that begins with a module has to start the module loader of Node.js first. */
const workerEntry = 'src/platform/threads/worker-entry.ts';
const compilerLibraries = 'src/platform/io/user-modules/libraries-entry.ts';
const containerEntry = 'src/additions/node-pods/container-thread.ts';
/** This is a script, because threads get it with `--require`. */
const furtherThread = 'src/additions/node-pods/further-thread.ts';
const labActor = 'src/lab/stress/workloads/holding-actor.ts';
/** The module that the workload `actors` spawns. */
const scriptedActor = 'src/lab/stress/workloads/actors/scripted-actor.ts';
/** Threads of pools. They share their code with the entry points of the package. */
const poolEntries = {
  'workers/certificates': 'src/platform/io/pools/certificates.ts',
  'workers/image': 'src/additions/containers/image-thread.ts',
  'workers/history': 'src/lab/checks/history-thread.ts',
  // A test imports the lab, and must get the classes with which this thread runs it.
  'workers/lab': 'src/lab-thread.ts',
};
/** Threads of tests and benchmarks without actors. They are started directly as modules. */
const moduleWorkers: ReadonlySet<string> = new Set(['run-seed', 'slow-task', 'rival-counter']);

// A thread compiles its bundle when it starts, and this takes a third less time without white space. Names are kept for
// stack traces.
const small = {
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: lineMax,
  outdir: 'dist/workers',
  entryNames: '[name]',
};

const { values, positionals: folders } = parseArgs({
  options: { 'unless-fresh': { type: 'boolean' } },
  allowPositionals: true,
});
// npm prepares a package from a git URL twice, and several scripts ask for a build.
if (values['unless-fresh'] && isFresh(folders)) process.exit();
// Only a dist/ without additional threads is extended, so that none remains whose source is gone.
if (folders.length > 0 && isFresh([])) await rm(completeMark);
else await writePackage();
await writeThreadsOf(folders);
await writeFile(completeMark, folders.join());

async function writePackage(): Promise<void> {
  await rm('dist', { recursive: true, force: true });
  await mkdir('dist');
  // A build with additional threads is for local use and needs no type declarations.
  const types = folders.length > 0 ? Promise.resolve() : writeTypes('dist/types');
  await Promise.all([types, writeThreads(), writeEntryPoints(), writeBrowserBundles()]);
}

async function writeThreadsOf(entryFolders: readonly string[]): Promise<void> {
  const entries = threadEntries(entryFolders, 'dist/workers');
  const modules = entries.filter((file) => moduleWorkers.has(basename(file, '.ts')));
  const bundles = entries.filter((file) => !modules.includes(file));
  await Promise.all([
    bundles.length > 0 && writeBundles(common, bundles, 'dist/workers', lineMax),
    modules.length > 0 && build({ ...asModule, ...small, entryPoints: modules }),
  ]);
}

async function writeThreads(): Promise<void> {
  await Promise.all([
    build({
      ...asScript,
      ...small,
      entryPoints: {
        'worker-entry': workerEntry,
        'compiler-libraries': compilerLibraries,
        'further-thread': furtherThread,
      },
    }),
    writeThreadsOf(['actors/entries']),
    build({ ...asModule, ...small, entryPoints: [scriptedActor] }),
    // Rarely used programs of containers are loaded when they are needed.
    build({
      ...asModule,
      ...small,
      splitting: true,
      chunkNames: 'container-[name]-[hash]',
      entryPoints: { container: containerEntry },
    }),
  ]);
  // The actor of the lab's workloads is loaded like one of a user.
  await build({ ...common, ...small, format: 'esm', alias: {}, external: ['rxjs'], entryPoints: [labActor] });
}

async function writeEntryPoints(): Promise<void> {
  // The programs that tests start again and again, and all that a command loads if a waiting process runs it.
  await build({
    ...asScript,
    ...small,
    outdir: 'dist',
    entryPoints: { envtest: 'src/additions/operators/envtest/program.ts', 'hand-over': 'src/cli/standby/hand-over.ts' },
  });
  // The machine of the user compiles these.
  await cp('src/additions/node-pods/servers/lockstep/library', 'dist/lockstep', { recursive: true });
  await copyFile('src/additions/node-pods/servers/postgres/postgres-hooks.c', 'dist/lockstep/postgres-hooks.c');
  await writeFile('dist/descriptions.json.br', compressedDescriptions());
  // Libraries are bundled, so that a program starts without resolving hundreds of files. RxJS is not, so that Observables
  // are instances of the class that the program imports.
  await build({
    ...asModule,
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: lineMax,
    entryPoints: {
      ...poolEntries,
      index: 'src/index.ts',
      lab: 'src/lab.ts',
      scheduler: 'src/scheduler.ts',
      vitest: 'src/vitest.ts',
      command: 'src/command.ts',
      standby: 'src/standby.ts',
      'envtest-cluster': 'src/additions/operators/envtest/cluster-process.ts',
    },
    outdir: 'dist',
    splitting: true,
    alias: { msgpackr: msgpackrFiles },
    plugins: [reflectFirst, requiredBuiltins, sharedRxjs(rxjsFolder)],
    external: [...(common.external ?? []), 'rxjs/*', 'vitest'],
  });
}
