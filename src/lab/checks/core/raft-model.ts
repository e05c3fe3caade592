/**
 * Checks the messages between the store replicas of a simulated run against the rules of Raft (Ongaro's dissertation,
 * figure 3.1), for `ModelCheck`. A broken rule harms a client only after further faults, so it shows here long before.
 */

import type { Membership, Message } from '../../../store/raft/message.ts';
import type { StoreStatus } from '../../../store/replica/store-request.ts';
import { addTo } from '../../common/core/collections.ts';

/** What is known of the leader of a term. */
interface Leadership {
  readonly leader: number;
  /** The last index that each follower has acknowledged. */
  readonly matches: Map<number, number>;
  /** The last known entry of an earlier term. */
  inherited: number;
  commit: number;
  /** At its last commit. */
  membership: Membership | null;
}

export class RaftModel {
  readonly #leaderships = new Map<number, Leadership>();
  /** The candidate that each replica has chosen, by the replica and the term. */
  readonly #votes = new Map<string, number>();
  /** The ends of the logs in the requests for votes, by candidate and term. A restart can change them. */
  readonly #candidates = new Map<string, { readonly lastIndex: number; readonly lastTerm: number }[]>();
  /** The last term in which each replica has voted or acknowledged entries. It must be on its disk. */
  readonly #promised = new Map<number, number>();
  /** Commit indexes up to this one need no further proof. */
  #proven = 0;

  /** The newest term that has had a leader. */
  #term = 0;
  /** The number of replies to appends and heartbeats. */
  #replies = 0;

  /**
   * Takes a linearizable read or the renewal of a lease, and returns a function that checks the replica which responds
   * to it. A leader must first ask its followers (section 6.4). Otherwise it may have a successor, which only a rare
   * partition shows.
   */
  onRequest(): (status: StoreStatus) => string | null {
    const newest = this.#term;
    const replies = this.#replies;
    return ({ term, role, membership }) => {
      if (term < newest) return `replies in term ${term}, although term ${newest} had a leader before the request`;
      // One of two voters may have got its vote after the request.
      const mustAsk = role === 'leader' && membership.voters.length > 2;
      return mustAsk && replies === this.#replies ? 'replies without confirming that it is still the leader' : null;
    };
  }

  /** Returns how a message breaks a rule, or null. `statusOf` returns the state of its sender. */
  sent(message: Message, statusOf: () => StoreStatus): string | null {
    const { from, to, term } = message;
    if (message.type === 'append' || message.type === 'heartbeat') return this.#lead(message, statusOf);
    if (message.type === 'appendReply' || message.type === 'heartbeatReply') this.#replies += 1;
    if (message.type === 'vote') addTo(this.#candidates, `${from} ${term}`, message);
    if ('commit' in message) this.#proven = Math.max(this.#proven, message.commit);
    const isAcknowledgement = message.type === 'appendReply' && message.rejection === null;
    if (!isAcknowledgement && !(message.type === 'voteReply' && message.granted)) return null;
    const promised = this.#promised.get(from) ?? 0;
    if (term < promised) return `supports a replica of term ${term} after one of term ${promised}`;
    this.#promised.set(from, term);
    if (message.type !== 'appendReply') return this.#vote(from, to, term) ?? this.#choiceProblem(message);
    const matches = this.#leaderships.get(term)?.matches;
    matches?.set(from, Math.max(message.index, matches.get(from) ?? 0));
    return null;
  }

  /** Returns what a replica has forgotten in a restart, or null. */
  restarted({ id, term, lastIndex }: StoreStatus, votedFor: number): string | null {
    const promised = this.#promised.get(id) ?? 0;
    if (term < promised) return `is back in term ${term} after a restart, but has replied in term ${promised}`;
    if ((this.#votes.get(`${id} ${term}`) ?? votedFor) !== votedFor && term === promised)
      return `has forgotten its vote of term ${term} in a restart`;
    const leadership = this.#leaderships.get(promised);
    // Only a later leader can replace entries that are not committed.
    const held = Math.min(
      leadership?.matches.get(id) ?? 0,
      this.#term === promised ? Infinity : (leadership?.commit ?? 0),
    );
    return lastIndex < held ? `has ${lastIndex} entries after a restart, but has acknowledged ${held}` : null;
  }

  /** A leader must have all committed entries (section 3.6.1). */
  #choiceProblem({ to, term, commit, commitTerm }: Extract<Message, { granted: boolean }>): string | null {
    const lacks = this.#candidates
      .get(`${to} ${term}`)
      ?.every(({ lastIndex, lastTerm }) => lastTerm < commitTerm || (lastTerm === commitTerm && lastIndex < commit));
    return lacks ? `votes in term ${term} for a candidate that lacks the committed entry ${commit}` : null;
  }

  #vote(voter: number, candidate: number, term: number): string | null {
    const first = this.#votes.get(`${voter} ${term}`) ?? candidate;
    this.#votes.set(`${voter} ${term}`, first);
    return first === candidate ? null : `votes for two candidates in term ${term}`;
  }

  #lead(message: Message & { type: 'append' | 'heartbeat' }, statusOf: () => StoreStatus): string | null {
    const { from, term } = message;
    const known = this.#leaderships.get(term);
    const leadership = known ?? { leader: from, matches: new Map(), inherited: 0, commit: 0, membership: null };
    this.#leaderships.set(term, leadership);
    this.#term = Math.max(this.#term, term);
    if (leadership.leader !== from) return `is the second leader of term ${term}`;
    if (known === undefined && this.#vote(from, from, term) !== null) return `leads term ${term} without its own vote`;
    if (message.type === 'heartbeat') return null;
    const older = message.entries.findLast((entry) => entry.term < term)?.index;
    leadership.inherited = Math.max(
      leadership.inherited,
      older ?? (message.previousTerm < term ? message.previousIndex : 0),
    );
    if (message.commit <= leadership.commit) return null;
    leadership.commit = message.commit;
    return this.#commitProblem(leadership, statusOf());
  }

  #commitProblem(leadership: Leadership, status: StoreStatus): string | null {
    const { leader, matches, inherited, commit, membership: former } = leadership;
    const { voters } = status.membership;
    leadership.membership = status.membership;
    // It is unknown which members had to agree. At the first commit of all, acknowledgements may have been missed.
    if (this.#proven === 0) this.#proven = status.lastIndex;
    if (JSON.stringify(former) !== JSON.stringify(leadership.membership))
      this.#proven = Math.max(this.#proven, status.commit);
    if (commit <= this.#proven) return null;
    this.#proven = commit;
    if (commit <= inherited) return `commits entry ${commit} of an earlier term before one of its own`;
    const agreed = voters.filter((id) => id === leader || (matches.get(id) ?? 0) >= commit);
    return voters.length === 0 || 2 * agreed.length > voters.length
      ? null
      : `commits entry ${commit} without a majority`;
  }
}
