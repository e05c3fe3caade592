/**
 * Builds the views of the dashboard for the simulated cluster of the playground. They are read without sending a
 * message to an actor, so they do not change the deterministic run.
 */

import { must } from '../../../base/assert.ts';
import { rolloutsIn } from '../../../cluster/api/rollouts.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { describeKinds } from '../../../cluster/faults/core/entered-fault.ts';
import { eventFeed } from '../../../cluster/reports/event-feed.ts';
import type { CacheEntry } from '../../../control-plane/apiserver/objects/cache/cache-entry.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import { RunRecorder } from '../../../lab/recorder/run-recorder.ts';
import type { SentMessage } from '../../../runtime/host/inspector.ts';
import { actorsView } from '../dashboard/core/actors-view.ts';
import { Board, type ObjectEvent } from '../dashboard/core/board.ts';
import { faultViews } from '../dashboard/core/fault-views.ts';
import { ratePairsMax, recordingKeptMs } from '../dashboard/core/limits.ts';
import type { BoardView, MessageRate } from '../dashboard/core/messages.ts';
import { MessageRates } from '../dashboard/core/rates.ts';
import type { Query, Views } from '../dashboard/core/source.ts';
import { TimelineRows } from '../dashboard/core/timeline-rows.ts';
import { nodeOutages } from '../dashboard/node-outages.ts';
import { ActorStates } from './actor-states.ts';
import { CachedObjects } from './cached-objects.ts';
import { withoutCommands } from './core/advice.ts';
import type { Performed } from './core/calls.ts';
import type { Facts } from './core/guide.ts';
import type { MessagesView } from './core/message-history.ts';
import { outagesOf } from './core/outages.ts';
import type { RaftView } from './core/raft-view.ts';
import { RaftObserver } from './raft-observer.ts';

const ratesMs = 1_000;

export class SimulationViews {
  readonly #cluster: Cluster;
  readonly #states: ActorStates;
  readonly #objects: CachedObjects;
  readonly #recorder: RunRecorder;
  readonly #raft: RaftObserver;
  readonly #board: Board;
  readonly #timeline = new TimelineRows();
  readonly #rates = new MessageRates();
  /** The objects that the board has, by resource and key. */
  readonly #shown = new Map<string, ReadonlyMap<string, CacheEntry>>();
  #counting: { fromMs: number; rates: readonly MessageRate[] } | null = null;

  constructor(cluster: Cluster) {
    const { inspection } = cluster;
    this.#cluster = cluster;
    const universe = must(inspection.universe, 'the cluster is simulated');
    this.#states = new ActorStates(inspection, universe);
    this.#raft = new RaftObserver(inspection, universe, this.#states);
    this.#objects = new CachedObjects(this.#states);
    this.#recorder = new RunRecorder(inspection, { startMs: 0 });
    this.#board = new Board(cluster.name);
    const { events$, logs$, clock } = inspection;
    eventFeed({ events$, logs$, storeLeader$: this.#raft.leadership$ }).subscribe((entry) =>
      this.#timeline.add(entry, clock.wallMs()),
    );
  }

  /** Rejects with the reason if there is no such view now. */
  async read(query: Query): Promise<Views[Query['type']]> {
    switch (query.type) {
      case 'board':
        return this.#boardView();
      case 'timeline':
        return this.#timeline.after(0).map((row) => ({ ...row, text: withoutCommands(row.text) }));
      case 'recording':
        this.#recorder.keepLast(recordingKeptMs);
        return this.#recorder.recording();
      case 'rates':
        return this.#ratesView();
      case 'faultKinds':
        return describeKinds();
      case 'faults':
        return faultViews(this.#cluster.faults.inEffect(), this.#cluster.nowMs());
      case 'actors':
        return actorsView(await this.#cluster.actors(), query.find);
      case 'kinds':
        return this.#objects.kinds();
      case 'table':
        return this.#objects.table(query);
      case 'yaml':
      case 'why':
        return this.#objects[query.type](query);
      case 'log':
        return { containers: [], container: '', text: 'Pods in the playground run no programs, so they have no log.' };
    }
  }

  /** Returns a function that names those of the objects that a manifest has created or changed since this call. */
  followApplied(objects: readonly AnyObject[]): () => readonly string[] {
    const before = objects.map((object) => this.#objects.appliedVersionOf(object));
    const hasChanged = (object: AnyObject, index: number): boolean => {
      const version = this.#objects.appliedVersionOf(object);
      return Boolean(version) && before[index] !== null && version !== before[index];
    };
    return () => objects.filter(hasChanged).map(({ kind, metadata }) => `${kind} ${metadata.name}`);
  }

  messages(stepped: readonly SentMessage[]): MessagesView {
    return this.#raft.messages.view(stepped);
  }

  /** Returns whether enough replicas run to exchange Raft messages. */
  hasRaftTraffic(): boolean {
    return this.#states.stores().length > 1;
  }

  /** Resolves with the state of Raft, and with what the guide needs to know. */
  async observe(performed: readonly Performed[]): Promise<Facts & { readonly raft: RaftView }> {
    const board = await this.#boardView();
    const { cluster } = board;
    const raft = this.#raft.view(board.masters);
    const leaders = this.#states.stores().filter(({ role }) => role === 'leader');
    return {
      leaders: leaders.toSorted((one, other) => other.term - one.term),
      raft,
      elected: this.#raft.elected,
      masters: raft.replicas.map(({ name }) => name),
      outages: outagesOf(board, raft),
      isReady: cluster.ready,
      readyPods: cluster.pods?.ready ?? 0,
      isProgramPaused: this.#cluster.inspection.isClientPaused(),
      performed,
      stored: (key) => this.#states.stored(key) ?? '',
    };
  }

  async #boardView(): Promise<BoardView> {
    const { inspection } = this.#cluster;
    const status = await inspection.status.status(this.#states.observation());
    const rollouts = rolloutsIn(
      (resource) => this.#states.entries('apps', resource)?.map(({ object }) => object) ?? [],
    );
    const outages = nodeOutages(this.#cluster.nodes(), inspection);
    const notes = status.notes.map(withoutCommands);
    for (const store of this.#states.stores()) this.#recorder.noteReplica(store.name, store);
    this.#board.takeStatus({ ...status, notes, rollouts }, inspection.clock.wallMs(), outages, this.#recorder.roles);
    for (const event of this.#changesOf('nodes')) this.#board.takeNode(event);
    for (const event of this.#changesOf('pods')) this.#board.takePod(event);
    const board = must(this.#board.view(), 'the board has a status');
    // A log can grow between the last status and an outage of its replica.
    const masters = board.masters.map((master) => ({ ...master, log: this.#raft.logOf(master.name) }));
    for (const { name, log } of masters) if (log !== null) this.#recorder.noteLog(name, log.last, log.committed);
    return { ...board, masters };
  }

  /** Returns the events of a watch since the last call. */
  #changesOf(resource: string): readonly ObjectEvent[] {
    const entries = this.#states.entries('', resource);
    if (entries === null) return [];
    const former = this.#shown.get(resource) ?? new Map<string, CacheEntry>();
    const present = new Map(entries.map((entry) => [entry.key, entry]));
    this.#shown.set(resource, present);
    const gone = [...former.values()].filter(({ key }) => !present.has(key));
    const changed = entries.filter(({ key, revision }) => former.get(key)?.revision !== revision);
    return [
      ...gone.map(({ object }) => ({ type: 'DELETED', object })),
      ...changed.map(({ object }) => ({ type: 'MODIFIED', object })),
      { type: 'BOOKMARK', object: { apiVersion: '', kind: '', metadata: {} } },
    ];
  }

  /** Counting begins with the first call. */
  #ratesView(): readonly MessageRate[] {
    const nowMs = this.#cluster.nowMs();
    if (this.#counting === null) this.#cluster.messages$.subscribe((message) => this.#rates.take(message));
    this.#counting ??= { fromMs: nowMs, rates: [] };
    const counting = this.#counting;
    if (nowMs - counting.fromMs >= ratesMs) {
      counting.rates = this.#rates.read(nowMs - counting.fromMs, ratePairsMax);
      counting.fromMs = nowMs;
    }
    return counting.rates;
  }
}
