/**
 * Links a call to the acquisitions and renewals of the locks, elections and leases that it depends on. These links are
 * edges of the graph (`graph.ts`) that is searched for the causes of a violation, where a smaller distance means a more
 * likely cause. A call's `hold` is the lock, election or lease that it acquires or renews.
 */

import { acquires, type Call, isLeaseUpkeep, leaseOf } from './calls.ts';
import { type Graph, type Link, ranked } from './graph.ts';

/** Links a call to the acquisition of its sender's lock, and an acquisition to its renewals and the other holders. */
export function holdLinks(call: Call, graph: Graph): readonly Link[] {
  const own = (graph.ofParty.get(call.party) ?? []).filter((other) => other.number < call.number && acquires(other));
  if (isLeaseUpkeep(call))
    return ranked(own.filter((other) => leaseOf(other) === call.hold).slice(-1), 0.2, graph, true);
  if (call.hold === undefined) {
    const troubled = own.filter((other) => graph.suspicions.has(other)).toReversed();
    return [
      ...ranked(own.slice(-1), troubled.at(0) === own.at(-1) ? 0.2 : 0.9, graph),
      ...ranked(troubled, 0.9, graph),
    ];
  }
  const isLost = graph.suspicions.get(call) === 'suspect' && acquires(call);
  const others = graph.all.filter((other) => other.hold === call.hold && acquires(other));
  const last = others.findLast(({ number }) => number < call.number);
  const next = isLost ? others.find(({ number }) => number > call.number) : undefined;
  return [
    ...(last === undefined ? [] : ranked([last], graph.suspicions.has(last) ? 0.3 : 1.5, graph, true)),
    // If the next holder lost the lock too, it gets some distance, or else a chain of such holders would fill the
    // trace.
    ...(next === undefined ? [] : ranked([next], graph.suspicions.get(next) === 'suspect' ? 0.6 : 0, graph, true)),
    ...(isLost ? ranked(lastRenewals(call, graph), 0, graph, true) : []),
  ];
}

/** Returns the last successful renewal of what a call has acquired, and a failed attempt after it. */
function lastRenewals(call: Call, { ofParty }: Graph): readonly Call[] {
  const lease = leaseOf(call);
  const renewals = (ofParty.get(call.party) ?? []).filter((other) => isLeaseUpkeep(other) && other.hold === lease);
  const last = renewals.findLastIndex(({ outcome, message }) => outcome === 'done' && message.type !== 'end');
  return renewals.slice(Math.max(0, last), last + 2).filter(({ outcome }) => outcome !== 'refused');
}
