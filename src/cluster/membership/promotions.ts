/**
 * Updates the roster (the saved list of masters) when the store has promoted Raft learners to voters. masters.ts calls
 * it after each membership change.
 */
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import type { StatusReader } from '../reports/status.ts';
import type { MemberList } from '../topology/member-list.ts';
import { replicaIdOf } from '../topology/names.ts';

interface PromotionSources {
  readonly roster: MemberList;
  readonly launcher: Pick<Launcher, 'reconfigure'>;
  readonly status: Pick<StatusReader, 'storeStatuses'>;
}

/** Saves the promotions that a replica knows of, and lets pods connect to these masters. */
export async function notePromotions({ roster, launcher, status }: PromotionSources): Promise<void> {
  if (roster.learners().length === 0) return;
  const voters = new Set((await status.storeStatuses()).flatMap(({ membership }) => membership.voters));
  const promoted = roster.learners().filter((name) => voters.has(replicaIdOf(name)));
  for (const name of promoted) await roster.setPromoted(name);
  if (promoted.length > 0) await launcher.reconfigure('masters');
}
