/**
 * Computes the `problems` in the status of a cluster: which members need the user's attention, and which CLI commands
 * bring them back. status.ts collects the findings.
 */
import { memberOf } from '../../../runtime/actor/address.ts';
import type { ClusterStatus, LifeState, MemberStatus } from './cluster-status.ts';

type Problem = NonNullable<ClusterStatus['problems']>[number];

export interface CrashLoop {
  /** The path of an actor, or the name of a thread. */
  readonly path: string;
  readonly crashes: number;
  /** The message of the last error. */
  readonly error: string;
}

/** Another machine, with its nodes that are not Ready. */
export interface AbsentMachine {
  readonly address: string;
  readonly nodes: readonly string[];
}

export interface TroubledController {
  readonly path: string;
  readonly state: Exclude<LifeState, 'running'> | 'cutOff';
}

export interface Findings {
  readonly controllers?: readonly TroubledController[];
  /** Masters, nodes, and what serves the machine, such as the balancer. */
  readonly members: readonly MemberStatus[];
  /** The name of each part's thread, by its path. */
  readonly threadOf: ReadonlyMap<string, string>;
  readonly crashLoops: readonly CrashLoop[];
  readonly machines: readonly AbsentMachine[];
  /** Masters whose stores a restart does not help. The notes of the status have their remedy. */
  readonly refused: readonly string[];
  /** Masters whose disks a fault has filled. */
  readonly fullDisks?: readonly string[];
  /** Why replicas refuse writes, for lack of space on their disks or in their quota. */
  readonly fullStores?: readonly { readonly name: string; readonly trouble: string | null }[];
}

const stateTexts = { down: 'is down', paused: 'is paused', silent: 'is not responding' } as const;

export function problemsOf(findings: Findings): readonly Problem[] {
  const { members, controllers = [], crashLoops, machines, fullDisks = [], fullStores = [] } = findings;
  const byName = new Map(members.map((member) => [member.name, member]));
  const loops = crashLoops.flatMap((loop) => {
    const member = byName.get(memberOf(loop.path));
    const isKnown =
      member !== undefined || members.some(({ threads }) => threads.some(({ name }) => name === loop.path));
    return isKnown ? [loopProblem(loop, member)] : [];
  });
  const looping = new Set(crashLoops.map(({ path }) => path));
  const all = [
    ...loops,
    ...fullDisks.map(diskProblem),
    ...fullStores.map(spaceProblem),
    ...members.flatMap((member) => memberProblems(member, findings)),
    ...controllers.map(({ path, state }) =>
      state === 'cutOff' ? cutProblem(`${path} is cut off`) : stateProblem(path, state),
    ),
    ...machines.map(machineProblem),
  ];
  // Members that share a thread report it each, and a crashing actor is down between its restarts.
  const once = new Map(all.map((problem) => [problem.description, problem]));
  for (const path of looping) once.delete(`${path} ${stateTexts.down}`);
  return [...once.values()];
}

function loopProblem({ path, crashes, error }: CrashLoop, member: MemberStatus | undefined): Problem {
  // A controller is a child of a part, and restarts with it.
  const part = member?.parts.find((each) => path.startsWith(`${each.path}/`))?.path ?? path;
  return {
    description: `${path} keeps crashing`,
    remedy: `It has crashed ${crashes} times in a row, last with ${JSON.stringify(error)}, and the log has the stack. Remove the cause, such as an object that it cannot handle, then restart it`,
    commands: [`restart ${part}`],
  };
}

function memberProblems(member: MemberStatus, { threadOf, refused }: Findings): readonly Problem[] {
  const { name, ready, trouble, parts, cutOffFrom = [], disturbedWith = [] } = member;
  if (ready) return [];
  if (refused.includes(name))
    return [{ description: `${name}/store does not start`, remedy: 'See the note below', commands: [] }];
  if (parts.some(({ state }) => state !== 'running')) {
    return (['down', 'paused', 'silent'] as const).flatMap((state) =>
      namesIn(member, state, threadOf).map((target) => stateProblem(target, state)),
    );
  }
  if (cutOffFrom.length + disturbedWith.length === 0) return [];
  const description = cutOffFrom.length > 0 ? `${name} is cut off` : `${name} has disturbed links (${trouble})`;
  return [cutProblem(description)];
}

function stateProblem(target: string, state: keyof typeof stateTexts): Problem {
  return {
    description: `${target} ${stateTexts[state]}`,
    remedy: state === 'paused' ? 'Resume it' : 'Restart it',
    commands: [`${state === 'paused' ? 'resume' : 'restart'} ${target}`],
  };
}

function diskProblem(master: string): Problem {
  return {
    description: `the disk of ${master} is full`,
    remedy: 'Its writes wait until the fault fullDisk ends',
    commands: [],
  };
}

function spaceProblem({ name, trouble }: NonNullable<Findings['fullStores']>[number]): Problem {
  // The reason of a replica ends with its remedy.
  const reason = trouble?.replace(/^.*?refuses writes: /, '') ?? 'free some space';
  return {
    description: `${name} refuses writes`,
    remedy: reason.charAt(0).toUpperCase() + reason.slice(1),
    commands: [],
  };
}

function cutProblem(description: string): Problem {
  return { description, remedy: 'Heal the network', commands: ['heal'] };
}

/** Returns the names that `restart` or `resume` needs for all parts of a member that are in a state. */
function namesIn(
  { name, parts, threads }: MemberStatus,
  state: LifeState,
  threadOf: Findings['threadOf'],
): readonly string[] {
  const hitThreads = threads.filter((thread) => thread.state === state).map((thread) => thread.name);
  const isShared = threads.some((thread) => memberOf(thread.name) !== name);
  if (hitThreads.length === threads.length && !isShared) return [name];
  const hit = parts
    .filter((part) => part.state === state && !hitThreads.includes(threadOf.get(part.path) ?? ''))
    .map(({ path }) => path);
  // Resuming a member that has its own threads resumes these, and not the parts that were paused one by one.
  return hit.length === parts.length && (isShared || state !== 'paused') ? [name] : [...hitThreads, ...hit];
}

function machineProblem({ address, nodes }: AbsentMachine): Problem {
  return {
    description: `the machine ${address} has nodes that are not Ready`,
    remedy:
      'Run `threemaster status` on it, or `threemaster start` if it is stopped. If it is gone for good, remove its nodes',
    commands: nodes.map((node) => `remove-node ${node}`),
  };
}
