import { readFileSync } from 'node:fs';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const fast = ['unit', 'script', 'paper', 'property', 'tidy'];

const threads = ['test/threads/**/*.test.ts', 'test/kubectl/**/*.test.ts'];
/** Whole clusters, one after another, for a minute a file. */
const long = [
  'test/clients/*.test.ts',
  'test/kubectl/autoscaling.test.ts',
  'test/kubectl/cni.test.ts',
  'test/kubectl/commands.test.ts',
  'test/kubectl/containers.test.ts',
  'test/kubectl/containment.test.ts',
  'test/kubectl/inputs.test.ts',
  'test/kubectl/proxy.test.ts',
  'test/kubectl/rootless.test.ts',
  'test/kubectl/shop.test.ts',
  'test/kubectl/storage.test.ts',
  'test/kubectl/streams.test.ts',
  'test/kubectl/workloads.test.ts',
  'test/sim/controllers/volumes.test.ts',
  'test/sim/devices.test.ts',
  'test/sim/lab/again.test.ts',
  'test/sim/lab/checks.test.ts',
  'test/sim/lab/concurrency-examples.test.ts',
  'test/sim/lab/crashes.test.ts',
  'test/sim/lab/designs.test.ts',
  'test/sim/lab/failover.test.ts',
  'test/sim/lab/flood.test.ts',
  'test/sim/lab/hunt.test.ts',
  'test/sim/lab/lies.test.ts',
  'test/sim/lab/stories.test.ts',
  'test/sim/lab/stress.test.ts',
  'test/sim/why.test.ts',
  'test/threads/command.test.ts',
  'test/threads/custom-actors.test.ts',
  'test/threads/dashboard.test.ts',
  'test/threads/data-directories.test.ts',
  'test/threads/durability.test.ts',
  'test/threads/etcd-cut-off.test.ts',
  'test/threads/etcd-store.test.ts',
  'test/threads/etcd.test.ts',
  'test/threads/extensions.test.ts',
  'test/threads/fault-plans.test.ts',
  'test/threads/host-ports.test.ts',
  'test/threads/image-archives.test.ts',
  'test/threads/lab-operator.test.ts',
  'test/threads/lab-programs.test.ts',
  'test/threads/lock-command.test.ts',
  'test/threads/machines.test.ts',
  'test/threads/masters.test.ts',
  'test/threads/programs.test.ts',
  'test/threads/recovery.test.ts',
  'test/threads/registry.test.ts',
  'test/threads/runtime-agnhost.test.ts',
  'test/threads/runtime-cluster.test.ts',
  'test/threads/runtime-conformance.test.ts',
  'test/threads/standby.test.ts',
  'test/threads/volume-parts.test.ts',
  'test/threads/why.test.ts',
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
          include: ['test/sim/**/*.test.ts'],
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
