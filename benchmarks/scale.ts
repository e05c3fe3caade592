/**
 * Measures clusters with three masters and many nodes, each in its own process. BENCH_BASE names the folder of another
 * built release, which is measured after each cluster in the same way.
 */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { compareReleases } from './rounds.ts';
import type { ScaleScenario } from './scale-run.ts';
import type { Figure } from './statistics.ts';

const scenarios: readonly ScaleScenario[] = [
  { nodes: 500, idleSeconds: 10, pods: [1_000] },
  { nodes: 5_000, idleSeconds: 10, pods: [10_000], failsOver: true },
];

export async function benchScale(): Promise<Figure[]> {
  const figures = scenarios.flatMap((scenario) => besideBase(`${scenario.nodes} nodes`, scenario));
  return [...figures, ...growthOf(figures)];
}

/** Starts 50,000 pods on 5,000 nodes in five steps, which show whether a pod costs more later, and kills the leader. */
export async function benchManyPods(deployments: number): Promise<Figure[]> {
  const pods = [10_000, 20_000, 30_000, 40_000, 50_000];
  const title = deployments === 1 ? 'one Deployment' : `${deployments} Deployments`;
  return besideBase(title, { nodes: 5_000, pods, deployments, failsOver: true });
}

function besideBase(title: string, scenario: ScaleScenario): Figure[] {
  const base = process.env['BENCH_BASE'];
  const own = measure('.', scenario);
  const former = base === undefined ? null : measure(base, scenario);
  return own.map((figure) => {
    const other = former?.find(({ name }) => name === figure.name)?.value.toFixed(1) ?? 'not reached';
    return { ...figure, name: `${title}: ${figure.name}`, ...(former && { note: `base: ${other}` }) };
  });
}

/** Measures the CPU time of a pod with three masters, from the creation of its Deployment until all pods are ready. */
export async function benchPodCost(): Promise<Figure[]> {
  return compareReleases((root) => {
    const figures = measure(root, { nodes: 500, idleSeconds: 1, pods: [1_000] });
    const cost = figures.find(({ name }) => name.endsWith('processor time of each'));
    if (cost === undefined) throw new Error(`the pods did not start with the release in ${root}`);
    return [{ ...cost, name: '1,000 pods on 500 nodes, CPU time of each' }];
  });
}

/** Measures three idle masters with 4 nodes, and with 100, whose Leases take most of the CPU time. */
export async function benchIdleNodes(): Promise<Figure[]> {
  const idle = (nodes: number, idleSeconds: number): Figure[] =>
    compareReleases((root) => measure(root, { nodes, idleSeconds }))
      .filter(({ name }) => name.startsWith('idle'))
      .map((figure) => ({ ...figure, name: `${nodes} nodes: ${figure.name}` }));
  return [...idle(4, 2), ...idle(100, 15)];
}

/** Returns the cost of ten times the nodes with ten times the pods. */
function growthOf(figures: readonly Figure[]): Figure[] {
  const at = (name: string): number => figures.find((figure) => figure.name === name)?.value ?? Number.NaN;
  const ratio = (name: string): number =>
    at(`5000 nodes: pods 0 to 10000, ${name}`) / at(`500 nodes: pods 0 to 1000, ${name}`);
  const ratios = {
    start: at('5000 nodes: start') / at('500 nodes: start'),
    'processor time of all pods': 10 * ratio('processor time of each'),
    'time until all pods run': 10 / ratio('started'),
    'memory with all pods': ratio('memory afterwards'),
  };
  return Object.entries(ratios).map(([name, value]) => ({
    name: `5000 against 500 nodes: ${name}`,
    value,
    unit: 'times',
  }));
}

/** Returns the figures up to the step that failed, if one did. */
function measure(root: string, scenario: ScaleScenario): Figure[] {
  const args = ['benchmarks/scale-run.ts', resolve(root), JSON.stringify(scenario)];
  const { stdout, status } = spawnSync(process.execPath, args, {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const figures = stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Figure);
  return status === 0 ? figures : [...figures, { name: 'the next step failed', value: Number.NaN, unit: '' }];
}
