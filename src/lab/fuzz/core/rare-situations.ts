/**
 * Recognizes rare situations in the messages of a simulated run, such as a refused vote, so that the report of `fuzz`
 * can list those that no run has reached.
 */

import { type Mark } from '../../../base/marks.ts';
import type { InputBody } from '../../../runtime/actor/input.ts';
import { type Envelope, operation } from '../../../runtime/host/delivery/envelope.ts';
import type { Message } from '../../../store/raft/message.ts';
import type { Place } from './places.ts';

export const rareSituations = [
  'a snapshot sent to a follower',
  'a refused vote',
  'a follower whose log differs from that of the leader',
  'a request whose receiver died',
  'a write refused by its condition',
  'a stream that lost an item',
] as const;

/** The situations above are recognized from messages. A mark is a recovery path that a component reports itself. */
export type RareSituation = (typeof rareSituations)[number] | Mark;

/** Returns the situations that the user's code can notice at a place. The cluster hides the others from its clients. */
export function noticedBy({ type, name, members, servers, repliesMs }: Place): readonly RareSituation[] {
  const situations: RareSituation[] = repliesMs.length > 0 ? ['a request whose receiver died'] : [];
  if (name.endsWith(' lease')) situations.push('leaseExpired');
  if (members.includes('every master/apiserver')) situations.push('nodeLost', 'podEvicted');
  if (type === 'watcher' && servers.includes('every master/apiserver')) situations.push('watchExpired');
  return situations;
}

/** `raft` is the message between replicas in the envelope, or null. */
export function rareMessage(envelope: Envelope, raft: Message | null): RareSituation | null {
  if (raft?.type === 'voteReply') return raft.granted ? null : 'a refused vote';
  if (raft?.type === 'appendReply' && raft.rejection !== null)
    return 'a follower whose log differs from that of the leader';
  if (envelope[0] === operation.tell) {
    const { type } = (envelope[4].message ?? {}) as { readonly type?: string };
    return type === 'snapshotChunk' ? 'a snapshot sent to a follower' : null;
  }
  if (envelope[0] !== operation.reply) return null;
  const { type, succeeded } = (envelope[2] ?? {}) as { readonly type?: string; readonly succeeded?: boolean };
  return type === 'transaction' && succeeded === false ? 'a write refused by its condition' : null;
}

/** Some situations are known only to the actor that is concerned. */
export function rareInput(input: InputBody): RareSituation | null {
  if (input.type === 'askFailed' && input.failure.code === 'peerFailed') return 'a request whose receiver died';
  return input.type === 'ended' && input.reason === 'gap' ? 'a stream that lost an item' : null;
}
