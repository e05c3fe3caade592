/**
 * Finds violations of Raft's rules in a recorded run: writes acknowledged before they were replicated, and second votes
 * in one term. Each finding is a remark: a line that the trace of a failure prints below the message concerned.
 */

import { displayNameOf } from '../participants.ts';
import type { RunMessage } from '../run-message.ts';
import { countBefore, type Evidence, messagesDuringRequest, type Remark, type SentPart, sentParts } from './remark.ts';

/** The messages that only a leader sends. */
const ofLeader: ReadonlySet<string> = new Set(['append', 'commit', 'heartbeat', 'snapshot']);

/**
 * Finds writes that a leader acknowledged before any follower had confirmed them. If some were never confirmed, returns
 * only those, because they can be lost.
 */
export function unconfirmedWrites(evidence: Evidence): readonly Remark[] {
  const { messages } = evidence;
  const confirmations = Map.groupBy(sentParts({ messages }, 'confirmation'), ({ message }) => message.to);
  // The only voter of a cluster needs no vote, and no confirmation of its learners.
  const elected = Map.groupBy(sentParts({ messages }, 'vote'), ({ message }) => message.to);
  const removal = messages.find(({ type }) => type === 'memberRemove')?.number ?? Infinity;
  const found = sentParts(evidence, 'written').flatMap(({ name, message }) => {
    const { number, from } = message;
    if (number > removal || countBefore(elected.get(from) ?? [], number) === 0) return [];
    const meanwhile = messagesDuringRequest(messages, message);
    const during = meanwhile.filter((other) => other.from === from);
    const sent = sentParts({ messages: during, matters: (part) => part.name === name }, 'entry');
    const [first] = sent;
    // The write can have gone to an earlier leader, which has passed it on, or a later leader has committed it.
    if (first === undefined || during.some(({ type }) => type === 'propose')) return [];
    if (meanwhile.some(({ to, type }) => to === from && ofLeader.has(type))) return [];
    const confirmed = confirmationOf(first, confirmations.get(from) ?? []);
    if (confirmed !== undefined && confirmed.message.number < number) return [];
    const isLost = confirmed === undefined || hasOtherLeader(messages.slice(number, confirmed.message.number), from);
    const early = `${displayNameOf(from)} acknowledged this write before any other master had confirmed that it has a copy.`;
    const text = isLost ? `${early} No confirmation arrived while it was the leader.` : early;
    return [{ about: number, cites: sent.map((entry) => entry.message.number), text, isLost }];
  });
  return found.some(({ isLost }) => isLost) ? found.filter(({ isLost }) => isLost) : found;
}

function confirmationOf(
  entry: SentPart<'entry'>,
  all: readonly SentPart<'confirmation'>[],
): SentPart<'confirmation'> | undefined {
  let index = countBefore(all, entry.message.number);
  while ((all[index]?.index ?? Infinity) < entry.index) index += 1;
  return all[index];
}

function hasOtherLeader(messages: readonly RunMessage[], leader: string): boolean {
  return messages.some(({ from, type }) => type === 'heartbeat' && from !== leader);
}

/** Finds masters that vote for two candidates in one term. A candidate votes for itself. */
export function secondVotes({ messages }: Evidence): readonly Remark[] {
  const votes = sentParts({ messages }, 'vote');
  const terms = Map.groupBy([...sentParts({ messages }, 'candidacy'), ...votes], ({ term }) => term);
  const chosen = ({ type, message }: SentPart<'candidacy' | 'vote'>): string =>
    type === 'vote' ? message.to : message.from;
  return votes.flatMap(({ term, message: { number, from, to } }) => {
    const ofTerm = terms.get(term) ?? [];
    const earlier = ofTerm.find(
      (each) => each.message.from === from && each.message.number < number && chosen(each) !== to,
    );
    if (earlier === undefined) return [];
    const first = chosen(earlier) === from ? 'itself, as a candidate' : displayNameOf(chosen(earlier));
    const text = `${displayNameOf(from)} had already voted in term ${term}, for ${first} (${earlier.message.number}).`;
    return [{ about: number, cites: ofTerm.map(({ message }) => message.number), text }];
  });
}
