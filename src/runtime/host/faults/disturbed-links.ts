/**
 * Summarizes the link fault rules for status reports: for each member (a machine of the cluster), it lists the others
 * from which the member is cut off, or to which its connection is slow or lossy.
 */
import { memberOf } from '../../actor/address.ts';
import type { FaultRule } from './link-faults.ts';

export interface DisturbedLinks {
  /** Names of members or parts. `*` stands for all others. A fault in one direction is enough. */
  readonly cutOffFrom: readonly string[];
  /** Also has both ends of each cut or disturbed link between two parts of the member itself. */
  readonly disturbedWith: readonly string[];
}

/** Returns the members with disturbed links. */
export function disturbedLinks(
  rules: readonly FaultRule[],
  members: readonly string[],
): ReadonlyMap<string, DisturbedLinks> {
  const found = new Map<string, { readonly cutOffFrom: Set<string>; readonly disturbedWith: Set<string> }>();
  const linksOf = (member: string) => {
    const links = found.get(member) ?? { cutOffFrom: new Set<string>(), disturbedWith: new Set<string>() };
    found.set(member, links);
    return links;
  };
  const note = (member: string, rule: FaultRule, other: string): void => {
    const links = linksOf(member);
    const noted = rule.drop === 1 ? links.cutOffFrom : links.disturbedWith;
    for (const name of othersOf(rule, other, member, members)) noted.add(name);
  };
  for (const rule of rules) {
    if (rule.from !== '*' && rule.from !== rule.to && memberOf(rule.from) === memberOf(rule.to)) {
      for (const end of [rule.from, rule.to]) linksOf(memberOf(end)).disturbedWith.add(end);
      continue;
    }
    for (const member of membersOf(rule, rule.from, members)) note(member, rule, rule.to);
    for (const member of membersOf(rule, rule.to, members)) note(member, rule, rule.from);
  }
  return new Map(
    [...found]
      .map(
        ([member, { cutOffFrom, disturbedWith }]) =>
          [member, { cutOffFrom: [...cutOffFrom], disturbedWith: [...disturbedWith] }] as const,
      )
      .filter(([, { cutOffFrom, disturbedWith }]) => cutOffFrom.length + disturbedWith.length > 0),
  );
}

function membersOf({ except = [] }: FaultRule, end: string, members: readonly string[]): readonly string[] {
  return end === '*' ? members.filter((member) => !except.includes(member)) : [memberOf(end)];
}

function othersOf(rule: FaultRule, end: string, self: string, members: readonly string[]): readonly string[] {
  if (end !== '*') return memberOf(end) === self ? [] : [end];
  const isWhole = !members.some((member) => member !== self && rule.except?.includes(member) === true);
  return isWhole ? ['*'] : membersOf(rule, end, members).filter((member) => member !== self);
}
