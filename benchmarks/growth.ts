/**
 * Measures how the CPU time of some jobs grows when they are ten times as large. A factor of about 10 or less is
 * linear. The clusters are simulated. `npm run bench -- growth`.
 */
import { Cluster } from '../src/index.ts';
import { stress } from '../src/lab/index.ts';
import { type Figure, processorMsOf } from './statistics.ts';

interface Job {
  readonly usual: number;
  /** Resolves with the CPU time for a size. */
  readonly measure: (cluster: Cluster, size: number) => Promise<number>;
}

const jobs: Readonly<Record<string, Job>> = {
  'an update of a list of named items': { usual: 1_000, measure: updateOfList },
  '`why` for the pods of a Deployment': { usual: 100, measure: whyOfDeployment },
  'the operations of `stress` with their check': {
    usual: 1_000,
    measure: (cluster, size) =>
      processorMsOf(() =>
        stress(cluster, { seconds: size / 500, workloads: [{ run: 'registers', clients: 8, rate: 500 }] }),
      ),
  },
  'the faults of a plan': {
    usual: 100,
    measure: (cluster, size) => {
      const steps = Array.from({ length: size }, (_, index) => ({ at: `${index * 2}ms`, pause: 'node-0', for: '1ms' }));
      return processorMsOf(() => cluster.faults.run({ steps }));
    },
  },
};

export async function benchGrowth(): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const [name, { usual, measure }] of Object.entries(jobs)) {
    const times: number[] = [];
    // The first run only compiles the code.
    for (const size of [usual, usual, 10 * usual]) {
      await using cluster = await Cluster.start({ nodes: 10, simulated: { seed: 1 } });
      times.push(await measure(cluster, size));
    }
    const [, small = 0, large = 0] = times;
    const note = `${small.toFixed(0)} ms for ${usual}, ${large.toFixed(0)} ms for ${10 * usual}`;
    figures.push({ name, value: large / small, unit: 'times', note });
  }
  return figures;
}

function deployment(replicas: number, env: readonly object[]): never {
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web', env }] } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec } as never;
}

async function updateOfList(cluster: Cluster, size: number): Promise<number> {
  const env = (value: string): object[] => Array.from({ length: size }, (_, index) => ({ name: `V${index}`, value }));
  await cluster.api.create(deployment(0, env('first')));
  return processorMsOf(() => cluster.api.update(deployment(0, env('second'))));
}

async function whyOfDeployment(cluster: Cluster, size: number): Promise<number> {
  await cluster.apply(deployment(size, []));
  await cluster.settled({ timeoutMs: 600_000 });
  return processorMsOf(() => cluster.why('deployment/web'));
}
