/**
 * Records a cluster for the picture of its run. In simulation it only listens, so the run is the same as without it.
 * On real threads it asks the replicas for their roles, and knows no logs.
 */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Subscription } from 'rxjs';
import type { StoreLeadership } from '../../src/kubernetes/protocol/store.ts';
import type { SentMessage } from '../../src/runtime/host/inspector.ts';
import { Universe } from '../../src/runtime/sim/universe.ts';
import type { Replica } from '../../src/store/replica/replica.ts';
import { raftMessageOf } from '../../src/tools/lab/engine/flood.ts';
import { faultKinds } from '../../src/tools/lab/faults/kinds.ts';
import { operationOf } from '../../src/tools/lab/picture/operations.ts';
import { pictureHtml } from '../../src/tools/lab/picture/picture.ts';
import type { MasterRole, MasterState, Recording, StoreMessage } from '../../src/tools/lab/picture/recording.ts';
import { RecordingBuilder } from '../../src/tools/lab/picture/recording-builder.ts';
import { isStore, memberOf } from '../../src/tools/lab/replay/places.ts';
import { Cluster, partsOf, runningOf } from '../cluster/cluster.ts';
import type { ClusterEvent } from '../cluster/events.ts';
import type { AskListener } from '../cluster/fabric/bridge.ts';
import { SimulatedFabric } from '../cluster/fabric/simulated-fabric.ts';
import { replicaViews } from '../cluster/reports/leadership.ts';
import { storePath } from '../cluster/topology/names.ts';

const rolesOfEvents: Readonly<Partial<Record<ClusterEvent['type'], MasterRole | null>>> = {
  killed: 'down',
  paused: 'paused',
  resumed: null,
  restarted: 'follower',
  masterRemoved: 'absent',
};

export class RunRecorder {
  readonly #builder = new RecordingBuilder();
  readonly #subscription = new Subscription();
  readonly #cluster: Cluster;
  readonly #startMs: number;
  readonly #sites: ReadonlyMap<string, readonly string[]>;
  #endMs: number | null = null;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#startMs = cluster.nowMs();
    this.#sites = runningOf(cluster).faults.sites;
    const { fabric, bridge } = partsOf(cluster);
    for (const master of cluster.masters()) this.#builder.noteRole(master, 0, 'follower');
    this.#builder.noteRules(0, runningOf(cluster).faults.rules());
    if (fabric instanceof SimulatedFabric) this.#listenTo(fabric.universe);
    else
      this.#subscription.add(replicaViews(partsOf(cluster)).subscribe((view) => this.#noteReplica(view.master, view)));
    this.#subscription.add(runningOf(cluster).reports.events$.subscribe((event) => this.#noteEvent(event)));
    const onAsk: AskListener = (to, body) => {
      const atMs = this.#nowMs();
      return (outcome) => {
        const operation = operationOf(to, body, outcome);
        const client = bridge.senders.get(body.request as object) ?? `client at ${memberOf(to)}`;
        if (operation !== null) this.#builder.noteOperation(client, { atMs, untilMs: this.#nowMs(), ...operation });
      };
    };
    bridge.askListeners.add(onAsk);
    this.#subscription.add(() => bridge.askListeners.delete(onAsk));
  }

  /** Takes a message between any two actors. A simulation needs no such call. */
  noteMessage(from: string, to: string, carries: StoreMessage[3] = 0): void {
    if (isStore(from) && isStore(to)) this.#builder.noteMessage(this.#nowMs(), memberOf(from), memberOf(to), carries);
  }

  recording(): Recording {
    return this.#builder.recording(this.#endMs ?? this.#nowMs(), this.#sites);
  }

  close(): void {
    this.#endMs ??= this.#nowMs();
    this.#subscription.unsubscribe();
  }

  #nowMs(): number {
    return this.#cluster.nowMs() - this.#startMs;
  }

  #listenTo(universe: Universe): void {
    const look = (thread: string, path: string): void => {
      const exposed = universe.thread(thread)?.host.cellAt(path)?.context.exposed ?? [];
      for (const [replica, type] of exposed)
        if (type === 'replica') this.#noteReplica(memberOf(path), (replica as Replica).status());
    };
    for (const { name } of universe.threads())
      for (const master of this.#cluster.masters()) look(name, storePath(master));
    const listener = ({ thread, from, to, envelope }: SentMessage): void => {
      if (!isStore(from)) return;
      look(thread, from);
      const raft = raftMessageOf(envelope);
      const hasEntries = raft?.type === 'snapshot' || (raft?.type === 'append' && raft.entries.length > 0);
      if (raft !== null) this.noteMessage(from, to, hasEntries ? 1 : /vote/i.test(raft.type) ? 2 : 0);
    };
    universe.messages.listeners.add(listener);
    this.#subscription.add(() => universe.messages.listeners.delete(listener));
  }

  #noteReplica(
    master: string,
    { role, term, lastIndex, commit }: StoreLeadership & Pick<MasterState, 'lastIndex' | 'commit'>,
  ): void {
    const log = lastIndex === undefined || commit === undefined ? {} : { lastIndex, commit };
    this.#builder.noteReplica(master, {
      atMs: this.#nowMs(),
      role: role === 'preCandidate' ? 'candidate' : role,
      term,
      ...log,
    });
  }

  #noteEvent(event: ClusterEvent): void {
    const [builder, atMs] = [this.#builder, this.#nowMs()];
    if (event.type === 'stopped') return this.close();
    const role = rolesOfEvents[event.type];
    const [, master] = /^(master-\d+)(\/store)?$/.exec('name' in event ? event.name : '') ?? [];
    if (role !== undefined && master !== undefined) builder.noteRole(master, atMs, role);
    if (event.type === 'faultBegan' || event.type === 'faultHealed') {
      const text = [event.fault, event.fault === 'partition' ? '' : event.targets.join(', ')].join(' ').trim();
      if (event.type === 'faultBegan')
        builder.beginFault(
          atMs,
          text,
          event.targets.map((target) => target.replace(/\/.*/, '')),
        );
      if (event.type === 'faultHealed' || !('for' in faultKinds[event.fault].needs))
        builder.endFault(atMs, (its) => its === text);
    } else if (event.type === 'partitioned' || event.type === 'healed') {
      builder.endFault(atMs, (text) => text.startsWith('partition: '));
      const groups = event.type === 'healed' ? [] : event.groups.map((group) => group.join(', '));
      if (groups.length > 0) builder.beginFault(atMs, `partition: ${groups.join(' | ')}`, []);
    } else return;
    builder.noteRules(atMs, runningOf(this.#cluster).faults.rules());
  }
}

/** Returns the picture as a part of a page that needs no other file. */
export function pictureOnPage(recording: Recording, atMs?: number): string {
  const player = readFileSync(createRequire(import.meta.url).resolve('#dashboard/run-player.js'), 'utf8');
  return pictureHtml(recording, player, atMs);
}
