/**
 * Pauses and resumes the threads or single actors that the name in a fault resolves to. member-faults.ts calls these
 * functions.
 */

import type { FabricFaults } from '../../runtime/fabric/fabric.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import type { ActorFaultRule } from '../../runtime/host/faults/actor-faults.ts';
import type { BalancerArgs } from '../actor-args/balancer.ts';
import { balancerPath } from '../topology/names.ts';
import { type MemberTarget, pathsOfTarget } from '../topology/targets.ts';

export async function pauseTargets(
  fabric: FabricFaults,
  launcher: Launcher,
  all: readonly MemberTarget[],
): Promise<void> {
  for (const target of all) {
    if (target.type === 'actors') await launcher.suspendActors(target.thread.name, target.paths);
    else for (const thread of target.threads) fabric.pauseThread(thread.name);
  }
}

/**
 * Returns the pauses that other threads must enforce: those of the target's `children` on other threads, and that of a
 * balancer that may have handed its port to a gateway.
 */
export function sharedPauses(
  { topology }: Launcher,
  target: MemberTarget,
  children: readonly string[],
): ActorFaultRule[] {
  const balancer = pathsOfTarget(target).includes(balancerPath) ? topology.actorAt(balancerPath) : undefined;
  const lendsPort = (balancer?.actor.args('first') as Partial<BalancerArgs> | undefined)?.lendsPort === true;
  return [...children, ...(lendsPort ? [balancerPath] : [])].map((path) => ({ type: 'pause', path }));
}

/** Returns the threads that `pauseTargets` pauses as a whole. */
export function wholeThreadsOf(all: readonly MemberTarget[]): readonly string[] {
  return all.flatMap((target) => (target.type === 'threads' ? target.threads.map(({ name }) => name) : []));
}

export async function resumeTargets(
  fabric: FabricFaults,
  launcher: Launcher,
  all: readonly MemberTarget[],
): Promise<void> {
  for (const target of all) {
    if (target.type === 'actors') await launcher.resumeActors(target.thread.name, target.paths);
    else for (const thread of target.threads) fabric.resumeThread(thread.name);
  }
}
