import { readFileSync } from 'node:fs';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const fast = ['unit', 'script', 'paper', 'property', 'tidy'];

const threads = ['test/integration/threads/**/*.test.ts', 'test/external/kubectl/**/*.test.ts'];
/** Whole clusters, one after another, for a minute a file. */
const long = [
  'test/external/clients/*.test.ts',
  'test/external/kubectl/autoscaling.test.ts',
  'test/external/containers/cni.test.ts',
  'test/external/kubectl/commands.test.ts',
  'test/external/containers/containers.test.ts',
  'test/external/containers/containment.test.ts',
  'test/external/kubectl/inputs.test.ts',
  'test/external/kubectl/proxy.test.ts',
  'test/external/containers/rootless.test.ts',
  'test/external/kubectl/shop.test.ts',
  'test/external/kubectl/storage.test.ts',
  'test/external/kubectl/streams.test.ts',
  'test/external/kubectl/workloads.test.ts',
  'test/integration/sim/controllers/volumes.test.ts',
  'test/integration/sim/devices.test.ts',
  'test/integration/sim/lab/again.test.ts',
  'test/integration/sim/lab/checks.test.ts',
  'test/integration/sim/lab/concurrency-examples.test.ts',
  'test/integration/sim/lab/crashes.test.ts',
  'test/integration/sim/lab/designs.test.ts',
  'test/integration/sim/lab/failover.test.ts',
  'test/integration/sim/lab/flood.test.ts',
  'test/integration/sim/lab/hunt.test.ts',
  'test/integration/sim/lab/lies.test.ts',
  'test/integration/sim/lab/stories.test.ts',
  'test/integration/sim/lab/stress.test.ts',
  'test/integration/sim/why.test.ts',
  'test/integration/threads/command.test.ts',
  'test/integration/threads/custom-actors.test.ts',
  'test/integration/threads/dashboard.test.ts',
  'test/integration/threads/data-directories.test.ts',
  'test/integration/threads/durability.test.ts',
  'test/external/etcd/etcd-cut-off.test.ts',
  'test/external/etcd/etcd-store.test.ts',
  'test/external/etcd/etcd.test.ts',
  'test/integration/threads/extensions.test.ts',
  'test/integration/threads/fault-plans.test.ts',
  'test/integration/platform/host-ports.test.ts',
  'test/integration/threads/image-archives.test.ts',
  'test/integration/threads/lab-operator.test.ts',
  'test/integration/examples/lab-programs.test.ts',
  'test/integration/threads/lock-command.test.ts',
  'test/external/etcd/machines.test.ts',
  'test/integration/threads/masters.test.ts',
  'test/integration/examples/programs.test.ts',
  'test/integration/threads/recovery.test.ts',
  'test/integration/threads/registry.test.ts',
  'test/integration/platform/runtime-agnhost.test.ts',
  'test/integration/threads/runtime-cluster.test.ts',
  'test/integration/platform/runtime-conformance.test.ts',
  'test/integration/threads/standby.test.ts',
  'test/external/containers/volume-parts.test.ts',
  'test/integration/threads/why.test.ts',
];

const onThreads = {
  globalSetup: ['test/build-workers.ts', 'test/etcd-for-all.ts'],
  setupFiles: ['test/on-etcd.ts'],
  // After the others, which leave no time: two clusters at once are load enough.
  maxWorkers: 2,
  sequence: { groupOrder: 1 },
  isolate: false,
  testTimeout: 120_000,
  hookTimeout: 120_000,
  // A busy machine needs more than the usual second.
  expect: { poll: { timeout: 20_000 } },
};

/**
 * Scenarios run for a minute or more, in files of a few lines: by size they would come last, and the other cores would
 * wait for them.
 */
class ScenariosFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const isScenario = ({ moduleId }: TestSpecification): boolean => /\/sim\/(cluster|store)\.test\.ts$/.test(moduleId);
    return [...sorted.filter(isScenario), ...sorted.filter((file) => !isScenario(file))];
  }
}

const pureFolders = (JSON.parse(readFileSync('src/tsconfig.json', 'utf8')) as { include: string[] }).include;

export default defineConfig({
  test: {
    pool: 'forks',
    sequence: { sequencer: ScenariosFirst },
    // Vitest leaves a core to itself, which would be half of a machine that has two.
    maxWorkers: '100%',
    reporters: ['default'],
    coverage: { include: pureFolders.map((folder) => `src/${folder}/**/*.ts`), reporter: ['text-summary', 'html'] },
    projects: [
      // What decides is pure and has no global state, so files can share a process: nothing is imported twice, and
      // compiled code stays hot.
      {
        extends: true,
        test: {
          name: 'fast',
          include: fast.map((folder) => `test/${folder}/**/*.test.ts`),
          globalSetup: ['test/build-workers.ts'],
          testTimeout: 120_000,
          isolate: false,
        },
      },
      {
        extends: true,
        // Seeds take minutes of a core that others may want too.
        test: {
          name: 'sim',
          include: ['test/integration/sim/**/*.test.ts'],
          exclude: long,
          globalSetup: ['test/build-workers.ts'],
          testTimeout: 1_200_000,
          isolate: false,
        },
      },
      { extends: true, test: { ...onThreads, name: 'threads', include: threads, exclude: long } },
      // CI runs these after the others: `npm test` has to be worth waiting for.
      { extends: true, test: { ...onThreads, name: 'long', include: long } },
    ],
  },
});
