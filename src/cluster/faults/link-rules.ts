/** Turns the network fault of a plan into rules for the links of members and of clients. */
import type { Random } from '../../base/random.ts';
import { isWithin } from '../../runtime/actor/address.ts';
import type { ClientLinkFault } from '../../runtime/fabric/client-links.ts';
import type { FaultRule } from '../../runtime/host/faults/link-faults.ts';
import { ownMember } from '../fabric/partitions.ts';
import type { LinkFault, PlannedAction } from './core/actions.ts';

export type LinksAction = Extract<PlannedAction, { type: 'links' }>;

/** Makes one rule for each link, also for links between two of the targets. */
export function linkRules(
  targets: readonly string[],
  others: readonly string[] | null,
  fault: LinkFault,
  oneWay: boolean,
): FaultRule[] {
  if (others === null) {
    const except = [ownMember];
    const out = targets.map((from): FaultRule => ({ from, to: '*', except, ...fault }));
    const back = targets.map((to): FaultRule => ({ from: '*', to, except: [...except, ...targets], ...fault }));
    return oneWay ? out : [...out, ...back];
  }
  const pairs = targets.flatMap((from) =>
    others.flatMap((to) => (oneWay ? [`${from}\n${to}`] : [`${from}\n${to}`, `${to}\n${from}`])),
  );
  return [...new Set(pairs)].map((pair) => {
    const [from = '', to = ''] = pair.split('\n');
    return { from, to, ...fault };
  });
}

export function clientLinkFault(
  action: LinksAction,
  others: readonly string[] | null,
  random: Random,
): ClientLinkFault {
  const { drop, delayMinMs = 0, delayMaxMs = 0 } = action.fault;
  return (server, isRequest) => {
    if ((action.oneWay && !isRequest) || others?.some((name) => isWithin(server, name)) === false) return 0;
    if (drop !== undefined) return random.chance(drop) ? Infinity : 0;
    return delayMinMs + (delayMaxMs - delayMinMs) * random.fraction();
  };
}
