/**
 * Observes the Raft group of the playground's simulated cluster, for its drawing of replicas, logs and messages. It
 * sends no message, so it does not change the deterministic run.
 */
import { Subject } from 'rxjs';
import type { Leadership } from '../../../cluster/events.ts';
import type { ClusterView } from '../../../cluster/inspection.ts';
import type { LogPositions } from '../../../cluster/reports/core/cluster-status.ts';
import { replicaIdOf, storePath } from '../../../cluster/topology/names.ts';
import { isStore } from '../../../lab/replay/core/participants.ts';
import { memberOf } from '../../../runtime/actor/address.ts';
import { isCut } from '../../../runtime/host/faults/link-faults.ts';
import type { Universe } from '../../../runtime/sim/universe.ts';
import type { Replica } from '../../../store/replica/replica.ts';
import type { MasterView } from '../dashboard/core/messages.ts';
import type { ActorStates } from './actor-states.ts';
import { MessageHistory } from './core/message-history.ts';
import { entryView, type RaftView, type ReplicaView, shownIndexes } from './core/raft-view.ts';

type Inspected = ReturnType<Replica['inspect']>;

export class RaftObserver {
  /** Emits when a replica first sends a message as the leader of a new term. */
  readonly leadership$ = new Subject<Leadership>();
  readonly messages: MessageHistory;
  /** The leaders so far, in the order of their terms. */
  readonly elected: string[];
  readonly #cluster: ClusterView;
  readonly #universe: Universe;
  readonly #states: ActorStates;
  /** The latest incarnation of each replica, which still has its log after a kill. */
  readonly #replicas = new Map<string, Replica>();
  #term = 0;

  constructor(cluster: ClusterView, universe: Universe, states: ActorStates) {
    this.#cluster = cluster;
    this.#universe = universe;
    this.#states = states;
    this.messages = new MessageHistory(() => cluster.faults.rules(), universe.messages.subscriptions);
    this.elected = cluster.roster.replicas().filter((name) => this.#replicaOf(name)?.status().role === 'leader');
    universe.messages.listeners.add((message) => {
      this.messages.take(message);
      if (isStore(message.from)) this.#noteSender(memberOf(message.from));
    });
  }

  view(masters: readonly MasterView[]): RaftView {
    const rules = this.#cluster.faults.rules();
    const found = masters.flatMap(({ name, parts }) => {
      const raft = this.#replicaOf(name)?.inspect();
      const state = parts.find(({ path }) => path === storePath(name))?.state;
      return raft === undefined ? [] : { name, raft, state };
    });
    const names = found.map(({ name }) => name);
    const indexes = shownIndexes(found.map(({ raft }) => raft));
    const isBlocked = (from: string, to: string): boolean => isCut(rules, storePath(from), storePath(to));
    const replicas = found.map(({ name, raft, state }): ReplicaView => {
      const outage = state === 'down' || state === 'paused' ? state : null;
      const { timeoutMs, dueMs } = raft;
      const leftMs = Math.min(timeoutMs, Math.max(0, dueMs - this.#universe.runningMs));
      const canCampaign = outage === null && raft.role !== 'leader' && raft.membership.voters.includes(raft.id);
      return {
        name,
        role: outage ?? (raft.role === 'preCandidate' ? 'candidate' : raft.role),
        term: raft.term,
        vote: outage === null ? voteText(raft, names) : '',
        timer: canCampaign ? { leftMs, timeoutMs } : null,
        cutFrom: names.filter((other) => other !== name && (isBlocked(name, other) || isBlocked(other, name))),
        entries: indexes.map((index) => entryView(raft, index)),
      };
    });
    return { indexes, replicas };
  }

  /** Returns the positions in the log that `view` shows, also for a replica that is down or paused. */
  logOf(master: string): LogPositions | null {
    const status = this.#replicaOf(master)?.status();
    return status === undefined ? null : { committed: status.commit, applied: status.applied, last: status.lastIndex };
  }

  #replicaOf(master: string): Replica | undefined {
    const running = this.#states.replicaAt(storePath(master));
    if (running !== undefined) this.#replicas.set(master, running);
    return this.#replicas.get(master);
  }

  #noteSender(master: string): void {
    const { role, term = 0 } = this.#replicaOf(master)?.status() ?? {};
    if (role !== 'leader' || term <= this.#term) return;
    const { clock } = this.#cluster;
    this.#term = term;
    if (this.elected.at(-1) !== master) this.elected.push(master);
    this.leadership$.next({ leader: master, term, wallMs: clock.wallMs(), atMs: clock.trueMs() });
  }
}

function voteText({ role, votes, votedFor, membership }: Inspected, masters: readonly string[]): string {
  if (role === 'leader') return '';
  const needed = Math.floor(membership.voters.length / 2) + 1;
  if (role !== 'follower') return `${role === 'candidate' ? 'votes' : 'pre-votes'}: ${votes} of ${needed} needed`;
  const candidate = masters.find((master) => replicaIdOf(master) === votedFor);
  return candidate === undefined ? '' : `voted for ${candidate}`;
}
