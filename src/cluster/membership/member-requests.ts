/** Adds and removes masters on behalf of clients of etcd's API. */
import type { MemberChangeReply } from '../../kubernetes/protocol/membership.ts';
import type { MemberChange } from '../../store/replica/member-change.ts';
import type { MemberList } from '../topology/member-list.ts';
import { replicaIdOf } from '../topology/names.ts';
import type { Masters } from './masters.ts';
import { MembershipError } from './membership-error.ts';

/** Makes a change and resolves with the member or the reason why it was not made. Never rejects. */
export async function answerMemberChange(
  change: MemberChange,
  masters: Masters,
  roster: MemberList,
): Promise<MemberChangeReply> {
  try {
    if (change.type === 'add') return { replica: replicaIdOf(await masters.add({ isLearner: change.isLearner })) };
    const { type, replica } = change;
    const name = roster.members().find((master) => replicaIdOf(master) === replica);
    if (name === undefined) return { reason: 'unknownMember', message: `there is no member ${replica}` };
    await masters[type](name);
    return { replica };
  } catch (error) {
    const reason = error instanceof MembershipError ? error.code : 'failed';
    return { reason, message: (error as Error).message };
  }
}
