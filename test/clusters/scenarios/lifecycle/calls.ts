/** Draws a cluster, and the life-cycle calls that are made on it. */
import type { Random } from '../../../../src/base/random.ts';
import type { Cluster, ClusterOptions, FaultStep } from '../../../../src/index.ts';

export interface Call {
  readonly method: (keyof Cluster & string) | 'plan';
  /** The arguments. That of `plan` is its only step, and that of `spawn` the member. */
  readonly args: readonly unknown[];
  /** The member, part or actor that is killed or paused. */
  readonly hits?: string;
}

export function drawOptions(random: Random): ClusterOptions {
  const threadsPerMaster = random.pick([1, 2, 3, 3] as const);
  return {
    masters: random.pick([1, 2, 3, 3, 3, 3, 4]),
    nodes: random.pick([1, 2, 2, 3]),
    threadsPerMaster,
    mastersPerThread: threadsPerMaster === 1 ? random.pick([1, 2]) : 1,
    nodesPerThread: random.pick([1, 1, 2]),
    apiServer: { shutdownDelayMs: random.pick([0, 0, 0, 500]) },
  };
}

/** Which members the calls of a run aim at. With the newest one alone, they collide. */
export type Focus = 'all' | 'newest node' | 'newest master';

/** `actors` are the names of the spawned actors. */
export function drawCall(cluster: Cluster, random: Random, focus: Focus, actors: readonly string[]): Call {
  const choose = (names: readonly string[], none: string): string =>
    (focus === 'all' ? random.pick([none, ...names, ...names, ...names]) : names.at(-1)) ?? none;
  // These include the masters that are joining or leaving.
  const master = choose(cluster.inspection.roster.present(), 'master-0');
  const node = choose(cluster.nodes(), 'node-0');
  const masterPart = `${master}/${random.pick(['store', 'apiserver', 'controllers'])}`;
  const nodePart = `${node}/${random.pick(['kubelet', 'runtime'])}`;
  const ofMaster = [...changesOfMaster(master, random), ...faultsOf(master, masterPart, random)];
  const ofNode = [...changesOfNode(node), ...faultsOf(node, nodePart, random)];
  if (focus !== 'all') return random.pick(focus === 'newest node' ? ofNode : ofMaster);
  const others: readonly Call[] = [
    { method: 'status', args: [] },
    { method: 'heal', args: [] },
    { method: 'pause', args: ['cluster', { forMs: 300 }] },
    { method: 'restart', args: [random.pick(actors), { graceful: random.chance(0.5) }] },
  ];
  return random.pick([...ofMaster, ...ofMaster, ...ofNode, ...others]);
}

function changesOfMaster(master: string, random: Random): readonly Call[] {
  const add: Call = { method: 'addMaster', args: [{ learner: random.chance(0.25) }] };
  const remove: Call = { method: 'removeMaster', args: [master] };
  return [
    add,
    add,
    remove,
    remove,
    { method: 'promoteMaster', args: [master] },
    { method: 'recover', args: [{ dryRun: random.chance(0.2) }] },
    { method: 'recover', args: [{ survivor: master }] },
    { method: 'restart', args: [master, { emulatedVersion: '1.35' }] },
    random.pick([
      plan({ addMasters: 1, for: '1s' }),
      plan({ removeMasters: master, for: '1s' }),
      plan({ failingDisk: master, chance: 1, for: '1s' }),
      plan({ upgrade: master, version: '1.35', graceful: random.chance(0.5), for: '200ms' }, master),
    ]),
  ];
}

function changesOfNode(node: string): readonly Call[] {
  const calls: readonly Call[] = [
    { method: 'addNode', args: [] },
    { method: 'removeNode', args: [node] },
  ];
  return [...calls, ...calls, ...calls, plan({ drain: node, for: '2s' }), plan({ drain: node, for: '200ms' })];
}

function faultsOf(member: string, part: string, random: Random): readonly Call[] {
  const name = random.pick([member, member, member, part]);
  const forMs = random.pick([50, 2_000]);
  return [
    { method: 'kill', args: [member], hits: member },
    { method: 'kill', args: [name], hits: name },
    { method: 'restart', args: [name] },
    { method: 'restart', args: [name, { graceful: true }] },
    { method: 'pause', args: [name], hits: name },
    { method: 'pause', args: [name, { forMs }], hits: name },
    { method: 'resume', args: [name] },
    random.pick<Call>([
      { method: 'slow', args: [name, { runMs: 10, ofMs: 40, forMs }] },
      { method: 'isolate', args: [member] },
      { method: 'spawn', args: [member] },
    ]),
    plan(random.chance(0.5) ? { kill: name, for: `${forMs}ms` } : { pause: name, for: `${forMs}ms` }, name),
  ];
}

function plan(step: FaultStep, hits?: string): Call {
  return { method: 'plan', args: [step], ...(hits !== undefined && { hits }) };
}

export function callText({ method, args }: Call): string {
  return `${method}(${args.map((each) => JSON.stringify(each)).join(', ')})`;
}
