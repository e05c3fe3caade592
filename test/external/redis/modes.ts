/** Runs the same test in simulation and on threads. */
import { Cluster } from '../../../src/index.ts';
import { stress } from '../../../src/lab.ts';

type Work = (cluster: Cluster) => Promise<unknown>;

export const oneNode = { masters: 1, nodes: 1, runtime: 'worker' } as const;

/** Only the code of a test is on the simulated network. Resolves with the hash of the run, and its warning. */
export async function inSimulation(work: Work, options: object = {}): Promise<{ hash: string; warning: string }> {
  let hash = '';
  const setup = async (cluster: Cluster) => {
    await work(cluster);
    hash = cluster.traceHash();
  };
  const rest = { simulated: { seed: 1 }, seconds: 0.1, workloads: [{ run() {} }], setup, ...options };
  const { warning } = await stress({ ...oneNode, ...rest });
  return { hash, warning: warning ?? '' };
}

export async function onThreads(work: Work, options: object = {}): Promise<void> {
  await using cluster = await Cluster.start({ ...oneNode, ...options });
  await work(cluster);
}

export const modes = [
  ['in simulation', inSimulation],
  ['on threads', onThreads],
] as const;
