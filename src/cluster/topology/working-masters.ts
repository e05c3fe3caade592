/** Says which masters of a running cluster can do the work of a part. */
import { dependsOnOwnReplica, type MasterPart, needsVote } from '../options/core/control-plane.ts';
import type { CheckedOptions } from '../options/options.ts';
import type { MemberList } from './member-list.ts';

interface Sources {
  readonly options: Pick<CheckedOptions, 'timing'>;
  readonly roster: Pick<MemberList, 'withPart' | 'learners' | 'optionsOf'>;
}

export function usesOwnReplica({ options, roster }: Sources, master: string): boolean {
  return dependsOnOwnReplica(options.timing, roster.optionsOf(master));
}

/** Returns whether a part of a master is of no use until its replica has been promoted. */
export function awaitsPromotion({ options, roster }: Sources, master: string, part: MasterPart): boolean {
  return roster.learners().includes(master) && needsVote(options.timing, roster.optionsOf(master), part);
}

/** Returns the masters that have a part, without those at which it awaits a promotion. */
export function workingMasters(sources: Sources, part: MasterPart): string[] {
  const all = sources.roster.withPart(part);
  // Each request of a program asks this.
  return sources.roster.learners().length === 0 ? all : all.filter((master) => !awaitsPromotion(sources, master, part));
}
