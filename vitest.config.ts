import { readFileSync } from 'node:fs';
import { defineConfig } from 'vitest/config';
import { skippedFiles, unfinishedFiles } from './test/support/setup/reporters.ts';

// The folder and the name of a file decide how it runs. See test/README.md.
const simulated = 'test/clusters/simulated/**/*.test.ts';
const threads = 'test/{clusters/threads,external}/**/*.test.ts';
const platform = 'test/**/*.integration{,.slow}.test.ts';
const slow = 'test/**/*.slow.test.ts';

const build = 'test/support/setup/build-workers.ts';
const setups = ['test/support/setup/equal-bytes.ts', 'test/support/setup/seed-properties.ts'];

const measuresCoverage = process.argv.some((argument) => argument.startsWith('--coverage'));

/** Vite turns each use of an import into the call of a getter, which slows tests down. Coverage needs it, though. */
const withoutVite = {
  experimental: { viteModuleRunner: measuresCoverage, nodeLoader: false },
  globalSetup: [build],
  setupFiles: setups,
};

const onThreads = {
  globalSetup: [build, 'test/support/setup/etcd-for-all.ts', 'test/support/setup/fixture-networks.ts'],
  // These tests run in real time, so they wait until the others have left the CPUs.
  sequence: { groupOrder: 1 },
  maxWorkers: 2,
};

const pureFolders = (JSON.parse(readFileSync('src/tsconfig.json', 'utf8')) as { include: string[] }).include;

export default defineConfig({
  test: {
    pool: 'forks',
    // Vitest leaves a core to itself, which would be half of a machine that has two.
    maxWorkers: '100%',
    reporters: ['default', unfinishedFiles, skippedFiles],
    coverage: { include: pureFolders.map((folder) => `src/${folder}/**/*.ts`), reporter: ['text-summary', 'html'] },
    // Files share a process: nothing is imported twice, and compiled code stays hot.
    isolate: false,
    // Transforming the sources takes longer than most test files run.
    fsModuleCache: true,
    testTimeout: 120_000,
    hookTimeout: 120_000,
    // A busy machine needs more than the usual second.
    expect: { poll: { timeout: 20_000 } },
    // Each project imports the sources again, so `npm test` is a single one.
    projects: [
      {
        ...withoutVite,
        name: 'fast',
        include: ['test/**/*.test.ts'],
        exclude: [simulated, threads, platform, slow],
      },
      {
        ...withoutVite,
        name: 'sim',
        include: [simulated, slow],
        exclude: [threads, platform],
        testTimeout: 1_200_000,
      },
      // Some of these load modules with Vite, as the tests of users do.
      { ...onThreads, name: 'platform', include: [platform], setupFiles: [...setups, 'test/support/setup/on-etcd.ts'] },
      {
        ...withoutVite,
        ...onThreads,
        name: 'threads',
        setupFiles: [...setups, 'test/support/setup/on-etcd.ts'],
        include: [threads],
      },
    ].map((test) => ({ extends: true, test })),
  },
});
