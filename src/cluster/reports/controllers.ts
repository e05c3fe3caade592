/**
 * Finds the individual controllers that are killed, paused, blocked or partitioned, for the `problems` in the cluster's
 * status. Their masters still count as ready.
 */
import { isWithin, memberOf } from '../../runtime/actor/address.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { Topology } from '../../runtime/fabric/topology.ts';
import type { FaultRule } from '../../runtime/host/faults/link-faults.ts';
import type { Faults } from '../fabric/faults.ts';
import { controllersPath } from '../topology/names.ts';
import type { TroubledController } from './core/problems.ts';

export async function troubledControllers(
  fabric: Fabric,
  faults: Faults,
  { threads }: Topology,
): Promise<readonly TroubledController[]> {
  const isController = (path: string): boolean =>
    isWithin(path, controllersPath(memberOf(path))) && faults.children.isChild(path);
  const ownThreads = [...threads.keys()].filter(isController);
  const blocked = await Promise.all(ownThreads.map(async (path) => ((await fabric.isBlocked(path)) ? [path] : [])));
  const held = faults.hostFaults().actors.filter(({ type, path }) => type !== 'slow' && isController(path));
  const cut = faults.rules().flatMap(({ from, to, drop }) => (drop === 1 ? [from, to].filter(isController) : []));
  return [
    ...held.map(({ type, path }) => ({ path, state: type === 'kill' ? 'down' : 'paused' }) as const),
    ...blocked.flat().map((path) => ({ path, state: 'silent' }) as const),
    ...cut.map((path) => ({ path, state: 'cutOff' }) as const),
  ];
}

/** Returns the active rules, except for those that only concern children or pods. */
export function rulesOfMembers(faults: Faults): readonly FaultRule[] {
  const isMember = (name: string): boolean => !faults.children.isChild(name) && !faults.pods.isPod(name);
  return faults.rules().filter(({ from, to }) => isMember(from) && isMember(to));
}
