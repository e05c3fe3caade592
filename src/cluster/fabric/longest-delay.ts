/** Bounds the time for which fault rules can delay one message, so that a test knows how long to wait for it. */
import { memberOf } from '../../runtime/actor/address.ts';
import type { FaultRule } from '../../runtime/host/faults/link-faults.ts';

/** The bound for rules of which at most one applies to a message, such as those of one fault of a plan. */
export function longestDelayMs(rules: readonly FaultRule[]): number {
  return rules.reduce((longest, rule) => Math.max(longest, delayOf(rule)), 0);
}

/**
 * The bound for rules that can overlap, so that their delays add up. Two names of the same depth, such as two members,
 * have no actor in common. So a message gets the rules of at most one pair of names for each pair of depths.
 * `homes` has the member of each spawned actor that lives on one, which puts that actor one level deeper.
 */
export function longestTotalDelayMs(rules: readonly FaultRule[], homes: ReadonlyMap<string, string>): number {
  const depthOf = (end: string): number => (end === '*' ? 0 : end.split('/').length + Number(homes.has(memberOf(end))));
  const levels = Map.groupBy(rules, ({ from, to }) => `${depthOf(from)} ${depthOf(to)}`);
  return levels.values().reduce((total, level) => {
    const links = Map.groupBy(level, ({ from, to }) => `${from}\n${to}`);
    const sums = links.values().map((link) => link.reduce((sum, rule) => sum + delayOf(rule), 0));
    return total + sums.reduce((longest, sum) => Math.max(longest, sum), 0);
  }, 0);
}

function delayOf({ delayMinMs = 0, delayMaxMs = delayMinMs }: FaultRule): number {
  return Math.max(delayMinMs, delayMaxMs);
}
