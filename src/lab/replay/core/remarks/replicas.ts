/** Remarks about the agreement between the stores of masters. */

import { isStore, placeOf } from '../places.ts';
import type { RunMessage } from '../run-message.ts';
import { type Evidence, type Remark, type Said, said, whileAsked } from './remark.ts';

/**
 * Finds writes that a leader acknowledged before any follower had confirmed them. If some were never confirmed, returns
 * only those, because they can be lost.
 */
export function unconfirmedWrites(evidence: Evidence): readonly Remark[] {
  const { messages } = evidence;
  const confirmations = said({ messages }, 'confirmation');
  const found = said(evidence, 'written').flatMap(({ name, message }) => {
    const { number, from } = message;
    const during = isStore(from) ? whileAsked(messages, message).filter((other) => other.from === from) : [];
    const sent = said({ messages: during, matters: (part) => part.name === name }, 'entry');
    const [first] = sent;
    // The write can have gone to an earlier leader, which has passed it on.
    if (first === undefined || during.some(({ type }) => type === 'propose')) return [];
    const confirmed = confirmations.find(
      ({ index, message: reply }) => reply.number > first.message.number && reply.to === from && index >= first.index,
    );
    if (confirmed !== undefined && confirmed.message.number < number) return [];
    const isLost = confirmed === undefined || hasOtherLeader(messages.slice(number, confirmed.message.number), from);
    const early = `${placeOf(from)} acknowledged this write before any other master had confirmed that it has a copy.`;
    const text = isLost ? `${early} No confirmation arrived while it was the leader.` : early;
    return [{ about: number, cites: sent.map((entry) => entry.message.number), text, isLost }];
  });
  return found.some(({ isLost }) => isLost) ? found.filter(({ isLost }) => isLost) : found;
}

function hasOtherLeader(messages: readonly RunMessage[], leader: string): boolean {
  return messages.some(({ from, type }) => type === 'heartbeat' && from !== leader);
}

/** Finds masters that vote for two candidates in one term. A candidate votes for itself. */
export function secondVotes({ messages }: Evidence): readonly Remark[] {
  const candidacies = said({ messages }, 'candidacy');
  const votes = said({ messages }, 'vote');
  const chosen = ({ type, message }: Said<'candidacy' | 'vote'>): string =>
    type === 'vote' ? message.to : message.from;
  return votes.flatMap(({ term, message: { number, from, to } }) => {
    const ofTerm = [...candidacies, ...votes].filter((each) => each.term === term);
    const earlier = ofTerm.find(
      (each) => each.message.from === from && each.message.number < number && chosen(each) !== to,
    );
    if (earlier === undefined) return [];
    const first = chosen(earlier) === from ? 'itself, as a candidate' : placeOf(chosen(earlier));
    const text = `${placeOf(from)} had already voted in term ${term}, for ${first} (${earlier.message.number}).`;
    return [{ about: number, cites: ofTerm.map(({ message }) => message.number), text }];
  });
}
