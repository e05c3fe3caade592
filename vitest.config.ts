import { readFileSync } from 'node:fs';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type Reporter, type TestSpecification } from 'vitest/node';
// The global setups run in this process.
import './test/load-typescript.mjs';
import { simulationFlags } from './test/sim/v8-flags.ts';

/** The folder of a test decides its stage. See "Stages" in CONTRIBUTING.md. */
function testsIn(...folders: readonly string[]): string[] {
  return folders.map((folder) => `test/${folder}/**/*.test.ts`);
}

const simulated = testsIn('integration/sim', 'integration/property');
const platform = testsIn('integration/platform');

const build = 'test/build-workers.ts';
const loader = 'test/load-typescript.mjs';
const setups = ['test/equal-bytes.ts', 'test/seed-properties.ts'];

const measuresCoverage = process.argv.some((argument) => argument.startsWith('--coverage'));

/** Vite turns each use of an import into the call of a getter, which slows tests down. Coverage needs it, though. */
const withoutVite = {
  experimental: { viteModuleRunner: measuresCoverage, nodeLoader: false },
  globalSetup: [build],
  setupFiles: [loader, ...setups],
};

/** Node.js 20 has no quick optimizing compiler, and would spend a fifth of the time on code that soon ends. */
const quickTestFlags = process.versions.node.startsWith('20.') ? ['--interrupt-budget=1500000'] : [];

const onThreads = {
  globalSetup: [build, 'test/etcd-for-all.ts', 'test/fixture-networks.ts'],
  // These tests run in real time, so they wait until the others have left the CPUs.
  sequence: { groupOrder: 1 },
  maxWorkers: 2,
};

/** Some files of a few lines run for long. By size they would come last, and the other CPUs would wait for them. */
const longFiles = [
  'test/smoke/',
  'sim/corpus',
  'faults/real-failovers',
  'faults/every-fault',
  'sim/lab/lies',
  'sim/lab/own-code',
  'sim/lab/traces',
  'sim/lab/user-bugs',
  'sim/pods/etcd',
  'sim/pods/collected',
  'examples/programs',
  'examples/lab-programs',
  '/pod-faults',
  'operators/lab-operator-ci',
  'operators/kubernetes',
  'etcd/runbooks',
  'browser/playground',
];

class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const isLong = ({ moduleId }: TestSpecification): boolean => longFiles.some((part) => moduleId.includes(part));
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))];
  }
}

/** Vitest does not say which file a process was running when it died. */
const unfinishedFiles: Reporter = {
  onTestRunEnd(modules, errors): void {
    if (errors.length === 0) return;
    for (const module of modules.filter((each) => ['queued', 'pending'].includes(each.state()))) {
      const [test] = module.children.allTests('pending');
      process.stderr.write(
        ` FAIL  ${module.relativeModuleId}\nIts process ended at or after: ${test?.fullName ?? 'its imports'}\n`,
      );
    }
  },
};

const pureFolders = (JSON.parse(readFileSync('src/tsconfig.json', 'utf8')) as { include: string[] }).include;

export default defineConfig({
  test: {
    pool: 'forks',
    sequence: { sequencer: LongFirst },
    // Vitest leaves a core to itself, which would be half of a machine that has two.
    maxWorkers: '100%',
    reporters: ['default', unfinishedFiles],
    coverage: { include: pureFolders.map((folder) => `src/${folder}/**/*.ts`), reporter: ['text-summary', 'html'] },
    // Files share a process: nothing is imported twice, and compiled code stays hot.
    isolate: false,
    // Transforming the sources takes longer than most test files run.
    experimental: { fsModuleCache: true },
    testTimeout: 120_000,
    hookTimeout: 120_000,
    // A busy machine needs more than the usual second.
    expect: { poll: { timeout: 20_000 } },
    // Each project imports the sources again, so `npm test` is a single one.
    projects: [
      {
        ...withoutVite,
        name: 'fast',
        execArgv: quickTestFlags,
        include: ['test/**/*.test.ts'],
        exclude: testsIn('integration', 'external'),
      },
      { ...withoutVite, name: 'sim', include: simulated, execArgv: simulationFlags, testTimeout: 1_200_000 },
      // Some of these load modules with Vite, as the tests of users do.
      { ...onThreads, name: 'platform', include: platform, setupFiles: [...setups, 'test/on-etcd.ts'] },
      {
        ...withoutVite,
        ...onThreads,
        name: 'threads',
        setupFiles: [loader, ...setups, 'test/on-etcd.ts'],
        include: testsIn('integration', 'external'),
        exclude: [...simulated, ...platform],
      },
    ].map((test) => ({ extends: true, test })),
  },
});
