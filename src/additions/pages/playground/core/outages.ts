/**
 * Finds the masters, components and nodes of the playground's cluster that are down, paused or cut off. The guide uses
 * them to tell the user what keeps a scenario from continuing.
 */
import type { BoardView, MasterView } from '../../dashboard/core/messages.ts';
import type { Outage } from './guide.ts';
import { isCutOff, type RaftView } from './raft-view.ts';

/** Pods move to other nodes, so the outages of nodes are included only if no node is left running. */
export function outagesOf({ masters, nodes }: BoardView, raft: RaftView): readonly Outage[] {
  const ofNodes = nodes.flatMap(({ name, outage }) => (outage === null ? [] : { member: name, type: outage }));
  const cutOff = raft.replicas.filter((replica) => isCutOff(replica, raft));
  return [
    ...masters.flatMap(ofMaster),
    ...cutOff.map(({ name }): Outage => ({ member: name, type: 'cut off' })),
    ...(ofNodes.length === nodes.length ? ofNodes : []),
  ];
}

function ofMaster({ name, isDown, isPaused, parts }: MasterView): readonly Outage[] {
  if (isDown || isPaused) return [{ member: name, type: isDown ? 'down' : 'paused' }];
  return parts.flatMap(({ path, state }) =>
    state === 'down' || state === 'paused' ? { member: path, type: state } : [],
  );
}
