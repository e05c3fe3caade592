/**
 * Records the roles, locks, faults, messages and client calls of a cluster for the timeline chart (the "picture") in
 * the lab's reports. In simulation it only listens, so the run is the same as without it. On real threads it asks the
 * replicas for their roles, and knows their logs only from `noteLog`.
 */

import { Subscription } from 'rxjs';
import type { ClusterEvent, LogEntry } from '../../cluster/events.ts';
import type { CallListener } from '../../cluster/fabric/bridge.ts';
import type { ClusterView } from '../../cluster/inspection.ts';
import { masterParts } from '../../cluster/options/core/control-plane.ts';
import { apiServerPath, balancerPath, storePath } from '../../cluster/topology/names.ts';
import { backendMessages } from '../../kubernetes/protocol/balancer.ts';
import type { SentMessage } from '../../runtime/host/inspector.ts';
import { Universe } from '../../runtime/sim/universe.ts';
import type { StoreLeadership } from '../../store/protocol/store.ts';
import type { Replica } from '../../store/replica/replica.ts';
import { raftMessageOf } from '../engine/core/flood.ts';
import { isStore, memberOf } from '../replay/core/participants.ts';
import { operationOf } from '../reports/core/picture/operations.ts';
import type {
  ClientOperation,
  MasterState,
  Recording,
  ReplicaRole,
  StoreMessage,
} from '../reports/core/picture/recording.ts';
import { RecordingBuilder } from '../reports/core/picture/recording-builder.ts';
import { FaultTargets } from './fault-targets.ts';
import { MasterOutages } from './master-outages.ts';
import { joinSlowCalls } from './slow-calls.ts';
import { FactReader, type StoredFact, storedFacts$ } from './stored-facts.ts';

/** The master that has the key of an elected role. If its actor has died since, a restart does not make it lead. */
interface Holder {
  readonly master: string | null;
  hasDied: boolean;
}

interface RecorderOptions {
  /** False leaves out the requests of the program. */
  readonly clients?: boolean;
  /** True adds a lane for each pod and node that a fault hits. */
  readonly targets?: boolean;
  /** The time of the cluster that is 0 in the picture. Default: now. */
  readonly startMs?: number;
}

export class RunRecorder {
  readonly #builder = new RecordingBuilder();
  readonly #subscription = new Subscription();
  readonly #cluster: ClusterView;
  readonly #startMs: number;
  readonly #outages: MasterOutages;
  readonly #targets: FaultTargets | null;
  /** The actor whose state the lane of each master shows: its store, if it has one. */
  readonly #masters = new Map<string, string>();
  readonly #roles = new Map<string, ReplicaRole>();
  readonly #holders = new Map<string, Holder>();
  /** The masters that have failed the health checks of the load balancer. */
  readonly #unhealthy = new Set<string>();
  #endMs: number | null = null;

  constructor(
    cluster: ClusterView,
    { clients = true, targets = false, startMs = cluster.clock.trueMs() }: RecorderOptions = {},
  ) {
    const { faults, universe, replicaViews$, events$, logs$ } = cluster;
    this.#cluster = cluster;
    this.#startMs = startMs;
    this.#outages = new MasterOutages(cluster);
    this.#targets = targets
      ? new FaultTargets((name, its) => this.#builder.lanes.noteTarget(name, this.#nowMs(), its))
      : null;
    const withPods = targets && cluster.options.runtime !== 'simulated';
    this.#noteMasters(0);
    this.#builder.noteRules(0, faults.rules());
    if (universe !== null) this.#listenTo(universe, new FactReader(withPods));
    else {
      this.#subscription.add(replicaViews$.subscribe((view) => this.noteReplica(view.master, view)));
      this.#subscription.add(storedFacts$(cluster, withPods).subscribe((fact) => this.#noteFact(fact)));
    }
    this.#subscription.add(logs$.subscribe((entry) => this.#noteHealthCheck(entry)));
    this.#subscription.add(events$.subscribe((event) => this.#noteEvent(event)));
    this.#subscription.add(
      cluster.holders$.subscribe(({ title, holders }) =>
        this.#builder.lanes.noteHolders(title, this.#nowMs(), holders),
      ),
    );
    if (clients) this.#listenToClients();
  }

  /** Takes an operation of a workload that has just ended. */
  noteOperation(client: string, lastedMs: number, end: Pick<ClientOperation, 'text' | 'result'>): void {
    const untilMs = this.#nowMs();
    this.#builder.noteWorkloadCall(client, { atMs: untilMs - lastedMs, untilMs, ...end });
  }

  /** Takes the ends of the log of a master. A simulation needs no such call. */
  noteLog(master: string, lastIndex: number, commit: number): void {
    this.#builder.noteLog(master, this.#nowMs(), lastIndex, commit);
  }

  /** Takes a message between any two actors. A simulation needs no such call. */
  noteMessage(from: string, to: string, carries: StoreMessage[3] = 0): void {
    if (isStore(from) && isStore(to)) this.#builder.noteMessage(this.#nowMs(), memberOf(from), memberOf(to), carries);
  }

  /** The role that each replica has last reported. */
  get roles(): ReadonlyMap<string, ReplicaRole> {
    return this.#roles;
  }

  recording(): Recording {
    return this.#builder.recording(this.#endMs ?? this.#nowMs(), this.#cluster.sites());
  }

  /** Forgets all but the last `spanMs`. */
  keepLast(spanMs: number): void {
    this.#builder.forgetBefore(this.#nowMs() - spanMs);
  }

  close(): void {
    this.#endMs ??= this.#nowMs();
    this.#subscription.unsubscribe();
  }

  #nowMs(): number {
    return this.#cluster.clock.trueMs() - this.#startMs;
  }

  #listenToClients(): void {
    const record = joinSlowCalls((to, body, client = `client at ${memberOf(to)}`) => {
      const atMs = this.#nowMs();
      return (outcome) => {
        const operation = operationOf(to, body, outcome);
        if (operation !== null) this.#builder.noteOperation(client, { atMs, untilMs: this.#nowMs(), ...operation });
      };
    });
    const ofClients = new WeakSet<object>();
    const onCall: CallListener = (to, body, client) => {
      ofClients.add(body);
      return record(to, body, client);
    };
    const onUnserved = (client = 'client'): void => {
      const atMs = this.#nowMs();
      this.#builder.noteOperation(client, { atMs, untilMs: atMs, text: 'no API server is running', result: 'failed' });
    };
    this.#subscription.add(this.#cluster.unserved$.subscribe(onUnserved));
    this.#subscription.add(this.#cluster.onCall(onCall));
    this.#subscription.add(
      this.#cluster.onAsk((to, body) => (ofClients.has(body) ? () => {} : record(to, body, undefined))),
    );
  }

  #listenTo(universe: Universe, facts: FactReader): void {
    const readReplica = (thread: string, path: string): void => {
      const exposed = universe.thread(thread)?.host.cellAt(path)?.context.exposed ?? [];
      for (const [replica, type] of exposed) {
        if (type !== 'replica') continue;
        this.noteReplica(memberOf(path), (replica as Replica).status());
        for (const fact of facts.read((replica as Replica).keyspace)) this.#noteFact(fact);
      }
    };
    for (const { name } of universe.threads())
      for (const master of this.#cluster.roster.members()) readReplica(name, storePath(master));
    const listener = ({ thread, from, to, envelope }: SentMessage): void => {
      if (!isStore(from)) return;
      readReplica(thread, from);
      const raft = raftMessageOf(envelope);
      const hasEntries = raft?.type === 'snapshot' || (raft?.type === 'append' && raft.entries.length > 0);
      if (raft !== null) this.noteMessage(from, to, hasEntries ? 1 : /vote/i.test(raft.type) ? 2 : 0);
    };
    universe.messages.listeners.add(listener);
    this.#subscription.add(() => universe.messages.listeners.delete(listener));
  }

  /** Takes the state of a replica. Without this call, a simulation notices a change with its next message. */
  noteReplica(
    master: string,
    { role, term, lastIndex, commit }: StoreLeadership & Pick<MasterState, 'lastIndex' | 'commit'>,
  ): void {
    const log = lastIndex === undefined || commit === undefined ? {} : { lastIndex, commit };
    const shown = role === 'preCandidate' ? 'candidate' : role;
    this.#roles.set(master, shown);
    this.#builder.noteReplica(master, { atMs: this.#nowMs(), role: shown, term, ...log });
  }

  #noteFact(fact: StoredFact): void {
    if (fact.type === 'lease') return this.#builder.lanes.noteHolders(fact.title, this.#nowMs(), fact.holders);
    if (fact.type === 'workload' && fact.object.kind === 'Pod')
      return this.#targets?.place(fact.object, fact.isDeleted);
    if (fact.type === 'workload') return this.#builder.lanes.noteWorkload(this.#nowMs(), fact.object, fact.isDeleted);
    this.#holders.set(fact.role, { master: fact.master, hasDied: false });
    this.#noteHolders(this.#nowMs());
  }

  #noteHolders(atMs: number): void {
    for (const [role, holder] of this.#holders) {
      // The holder can be a master of another machine.
      const outage = this.#masters.has(holder.master ?? '') ? this.#outages.of(`${holder.master}/${role}`) : null;
      holder.hasDied ||= outage === 'down';
      this.#builder.lanes.noteRole(role, atMs, holder.master, holder.hasDied ? 'down' : outage);
    }
  }

  #noteHealthCheck({ actor, message, fields }: LogEntry): void {
    if (actor !== balancerPath) return;
    if (message === backendMessages.down) this.#unhealthy.add(String(fields['master']));
    if (message === backendMessages.up) this.#unhealthy.delete(String(fields['master']));
    this.#noteMasters(this.#nowMs());
  }

  #noteMasters(atMs: number): void {
    const { roster, options } = this.#cluster;
    const { lanes } = this.#builder;
    for (const master of roster.present())
      this.#masters.set(master, `${master}/${masterParts.find((part) => roster.has(master, part))}`);
    for (const [master, path] of this.#masters) {
      const outage = this.#outages.of(path);
      this.#builder.noteOutage(master, atMs, outage, isStore(path) ? 'follower' : 'running');
      const ofApi = this.#outages.of(apiServerPath(master));
      const { emulatedVersion } = roster.optionsOf(master);
      if (emulatedVersion !== undefined) lanes.showApiServers();
      lanes.noteApiServer(master, atMs, ofApi, emulatedVersion ?? options.emulatedVersion);
    }
    const servers = roster.withPart('apiserver');
    const unused = servers.filter((master) => this.#unhealthy.has(master));
    if (options.loadBalancer !== null) lanes.noteBalancer(atMs, unused, servers.length);
    this.#noteHolders(atMs);
  }

  #noteEvent(event: ClusterEvent): void {
    const builder = this.#builder;
    const atMs = this.#nowMs();
    if (event.type === 'stopped') return this.close();
    this.#targets?.take(event);
    const [, hitInPart] = /^(master-\d+)\/(?:store|api|apiserver)$/.exec('name' in event ? event.name : '') ?? [];
    if (hitInPart && this.#cluster.roster.has(hitInPart, 'apiserver')) builder.lanes.showApiServers();
    if (this.#outages.take(event)) this.#noteMasters(atMs);
    if (event.type === 'faultBegan' || event.type === 'faultHealed') {
      const text = [event.fault, event.fault === 'partition' ? '' : event.targets.join(', ')].join(' ').trim();
      if (event.type === 'faultBegan')
        builder.beginFault(
          atMs,
          text,
          event.targets.map((target) => (target.startsWith('pod/') ? target : target.replace(/\/.*/, ''))),
        );
      if (event.type === 'faultHealed' || event.isInstant) builder.endFault(atMs, (its) => its === text);
    } else if (event.type === 'partitioned' || event.type === 'healed') {
      builder.endFault(atMs, (text) => text.startsWith('partition: '));
      const groups = event.type === 'healed' ? [] : event.groups.map((group) => group.join(', '));
      if (groups.length > 0) builder.beginFault(atMs, `partition: ${groups.join(' | ')}`, []);
    } else return;
    builder.noteRules(atMs, this.#cluster.faults.rules());
  }
}
