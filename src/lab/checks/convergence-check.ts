/**
 * The liveness check of a stress run. It polls the cluster until it has converged, and reports the work that is still
 * pending after a long time, such as a pod that does not start or a cache that lags.
 *
 * While faults last, it judges only the core: the masters and nodes that are healthy and connected, and so must work. A
 * claim is one invariant in the verdict.
 */

import type { ApiClient } from '../../cluster/api/api-client.ts';
import { buildRequest } from '../../cluster/api/build-request.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { hasDefaultScheduler, hasFakeContainers } from '../../cluster/options/default-parts.ts';
import { neededParts } from '../../cluster/options/master-options.ts';
import { storePath } from '../../cluster/topology/names.ts';
import { workingMasters } from '../../cluster/topology/working-masters.ts';
import { type KubeObject, nameOf, uidOf } from '../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import { builtInRegistry, type ResourceInfo } from '../../kubernetes/kinds/registry.ts';
import { runtimeOf } from '../../kubernetes/protocol/runtime.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import { exitBackoffMaxMs } from '../../runtime/actor/supervision.ts';
import { StoreRequestError } from '../../store/client/store-request-error.ts';
import { everyKey, type KeyRange, prefixRange, singleKey } from '../../store/mvcc/key-range.ts';
import type { KeyValue, LeaseId, Revision } from '../../store/mvcc/key-value.ts';
import { attempt } from '../common/attempt.ts';
import { lastSegment, namesInText } from '../stress/core/names.ts';
import { type CheckResult, findingOf, notApplied, type Stuck, unknownFinding } from '../stress/core/verdict.ts';
import { WorkloadInvariant } from '../stress/core/workload-invariant.ts';
import { admissionBlocker } from './core/admission-reach.ts';
import type { Skipped } from './core/claim.ts';
import { ClusterState } from './core/cluster-state.ts';
import {
  convergenceClaims,
  type ObjectWork,
  objectWork,
  type PendingWork,
  PendingWorkTracker,
} from './core/convergence.ts';
import { type Core, findCore } from './core/core.ts';
import { containerProblems } from './core/pod-rules.ts';
import { keyOf, prefixOf, StoredObjects, versionsOf, versionsProblem, viewOf } from './core/view.ts';
import { explainPendingWork } from './explain-pending-work.ts';
import type { ModelCheck } from './model-check.ts';
import { readAt } from './stored-state.ts';

export interface ConvergenceSources {
  readonly cluster: Cluster;
  /** Null on real threads. */
  readonly model: ModelCheck | null;
  /** The revision at the start of the run. */
  readonly startRevision: number;
  /** The time for a step of the cluster, in addition to its own timeouts. */
  readonly maxWaitMs: number;
  readonly isOver: () => boolean;
}

const liveness = 'a healthy majority converges while faults last';
const fullStore = { skipped: 'the store is full, and refuses the writes of components' };
const pauseMinMs = 100;
/** The pause between two inspections is this share of the time waited, so that a long wait is cheap. */
const pauseShare = 0.25;
/** Short faults may still be there when the clients end. */
const coreWithinMs = 5_000;
/** After this time without progress, informers are compared, too, because a wrong cache can be the cause. */
const suspiciousMs = 15_000;
/** How many items of pending work are explained for each invariant. */
const explainedMax = 3;
const replyWithinMs = 2_000;
/** Only the leader can respond that this lease does not exist. */
const absentLease = Number.MAX_SAFE_INTEGER as LeaseId;
/** Watch caches are compared for these resources, and for those that have changed. */
const usualResources: ReadonlySet<string> = new Set(['configmaps', 'pods']);

export class ConvergenceCheck {
  readonly #sources: ConvergenceSources;
  readonly #cluster: Cluster;
  readonly #objects: StoredObjects;
  readonly #servers = new Map<string, ApiClient>();
  /** The invariants that an inspection has tested. */
  readonly #tested = new Set<PendingWork['claim']>();
  /** What the last inspection could not judge. */
  #skipped: ObjectWork['skipped'][number][] = [];

  constructor(sources: ConvergenceSources) {
    this.#sources = sources;
    this.#cluster = sources.cluster;
    this.#objects = sources.model?.objects ?? new StoredObjects();
  }

  /** `duringFaults`: tests only a cluster that has faults and a core, and returns one result unless it fails. */
  async results(duringFaults: boolean): Promise<readonly CheckResult[]> {
    const cluster = this.#cluster;
    const { timing } = cluster.inspection.options;
    const backoffsMs = 4 * timing.jobBackoffMs + exitBackoffMaxMs(timing.restartBackoffMs ?? 0);
    const maxWaitMs = this.#sources.maxWaitMs + timing.nodeGraceMs + backoffsMs;
    let pending = new PendingWorkTracker();
    let startMs = cluster.nowMs();
    let fewest = Number.POSITIVE_INFINITY;
    let previousShape = '';
    const firstMs = startMs;
    for (let core = coreOf(cluster); !this.#sources.isOver(); core = coreOf(cluster)) {
      const hasCore = core.masters.length > 0;
      if (duringFaults && core.isWhole) return [notApplied('cluster', liveness, 'no fault lasted until the check')];
      if (!hasCore && (!duringFaults || cluster.nowMs() - firstMs > coreWithinMs))
        return [
          notApplied(
            'cluster',
            duringFaults ? liveness : 'it converges',
            'faults leave no majority of healthy masters',
          ),
        ];
      const shape = JSON.stringify([core.masters, [...core.nodes]]);
      if (shape !== previousShape) pending = new PendingWorkTracker();
      const found = hasCore ? await this.#inspect(core, pending.isBusy, cluster.nowMs() - startMs > suspiciousMs) : [];
      pending.take(found, cluster.nowMs());
      if (hasCore && pending.areSettled) break;
      // The cluster gets the whole time again after each change of its faults, and while it works off a backlog.
      if (shape !== previousShape || found.length < fewest)
        [startMs, fewest, previousShape] = [cluster.nowMs(), found.length, shape];
      const waitedMs = cluster.nowMs() - startMs;
      if (waitedMs >= maxWaitMs) break;
      await cluster.sleep(Math.max(pauseMinMs, waitedMs * pauseShare));
    }
    const lasting = this.#sources.isOver() ? [] : pending.since(cluster.nowMs() - maxWaitMs / 2);
    const results = await this.#judge(lasting, duringFaults);
    if (!duringFaults) return results;
    const failed = results.filter(({ outcome }) => outcome === 'violated' || outcome === 'unknown');
    return failed.length > 0 ? failed : [findingOf('cluster', liveness, [])];
  }

  /** Explains the object that a workload has waited for in vain. Null if its violation names no stored object. */
  async explain(violation: string): Promise<Stuck | null> {
    const { model } = this.#sources;
    const names = namesInText(violation).map(lastSegment);
    const stored = model?.log.range(prefixRange('/registry/'), model.log.revision) ?? [];
    const named = stored.find(({ key }) => lastSegment(key) === names[0]);
    if (named === undefined) return null;
    const object = this.#objects.of(named);
    // The names of dependents begin with that of their owner.
    const pending = await this.#inspect(coreOf(this.#cluster), false, false);
    const own = pending.find(({ key = '' }) => `${lastSegment(key)}-`.startsWith(`${nameOf(object)}-`));
    const stuck = await explainPendingWork(this.#cluster, own ?? { key: named.key, object, text: violation }, []);
    return own === undefined ? stuck : { ...stuck, notes: [`${own.text}.`, ...stuck.notes] };
  }

  async #judge(lasting: readonly PendingWork[], duringFaults: boolean): Promise<readonly CheckResult[]> {
    const cluster = this.#cluster;
    const { etcd } = cluster.inspection.options;
    const atMs = cluster.nowMs();
    const explained = new Map<PendingWork, { readonly stuck: Stuck }>();
    for (const own of Map.groupBy(lasting, ({ claim }) => claim).values())
      for (const work of own.slice(0, explainedMax))
        explained.set(work, { stuck: await explainPendingWork(cluster, work, lasting) });
    return Object.entries(convergenceClaims).flatMap(([name, text]) => {
      const claim = new WorkloadInvariant('cluster', text, () => atMs);
      const own = lasting.filter((work) => work.claim === name);
      if (etcd !== null && name === 'progress' && own[0]) return [unknownFinding('cluster', text, own[0].text)];
      for (const work of own)
        claim.note(
          duringFaults ? `${work.text}, while faults affect only a minority of the masters` : work.text,
          explained.get(work),
        );
      for (const { skipped } of this.#skipped.filter((each) => each.claim === name)) claim.skip(skipped);
      return own.length > 0 || this.#tested.has(name as PendingWork['claim']) ? claim.results() : [];
    });
  }

  /** Asks the members only when the objects are in order or will never be, because that takes many messages. */
  async #inspect(core: Core, isBusy: boolean, isSuspicious: boolean): Promise<readonly PendingWork[]> {
    const { model } = this.#sources;
    this.#tested.add('progress');
    const read = await attempt(async () => {
      const revision = model?.log.revision ?? (await this.#cluster.store.revision());
      return { revision: revision as Revision, keyValues: await this.#read(everyKey, revision) };
    });
    if (read.type !== 'done') return [work('progress', 'the store does not respond', read.error.message)];
    const { revision, keyValues } = read.value;
    const stored = keyValues.filter(({ key }) => key.startsWith('/registry/'));
    const state = this.#stateOf(stored, core);
    const isFull = await this.#isFull();
    const blockerOf = isFull ? () => fullStore : admissionBlocker(state);
    const keys = new Map(stored.map((each) => [this.#objects.of(each), each.key]));
    const ofObjects = objectWork(state, blockerOf);
    const pending = ofObjects.pending.map((each) => ({ key: each.object && keys.get(each.object), ...each }));
    this.#skipped = [...ofObjects.skipped];
    if (core.nodes.size > 0) this.#tested.add('pods');
    if (this.#cluster.inspection.options.controllers.length > 0) this.#tested.add('workloads').add('deletions');
    const live = [...core.nodes.keys()].filter((node) => core.nodes.get(node) === 'live');
    const members = new Set([...core.masters, ...live]);
    if (pending.length > 0 && !isBusy) return [...pending, ...(isSuspicious ? this.#pendingInformerWork(members) : [])];
    this.#tested.add('leases').add('caches');
    const found = await Promise.all([
      ...this.#withPart(core, 'apiserver').map((master) => this.#pendingMasterWork(master, stored)),
      ...(state.facts.components.has('kubelet') ? live : []).map((node) =>
        this.#pendingNodeWork(node, state, blockerOf),
      ),
      this.#pendingStoreWork(core, keyValues, revision),
    ]);
    return [...pending, ...found.flat(), ...this.#pendingInformerWork(members)];
  }

  /** A master may have left since the core was found. */
  #withPart({ masters }: Core, part: 'store' | 'apiserver'): readonly string[] {
    const { inspection } = this.#cluster;
    const all = part === 'store' ? inspection.roster.withPart(part) : workingMasters(inspection, part);
    return all.filter((master) => masters.includes(master));
  }

  #stateOf(stored: readonly KeyValue[], { nodes }: Core): ClusterState {
    const { options, clock } = this.#cluster.inspection;
    const components = [
      ...options.controllers,
      hasDefaultScheduler(options) ? 'scheduler' : '',
      options.stages.manifests.length > 0 ? '' : 'kubelet',
    ];
    const objects = stored.map((each) => this.#objects.of(each)).filter(({ metadata }) => metadata.uid !== undefined);
    return new ClusterState(objects, {
      components: new Set(components),
      nodes,
      hasFakeContainers: hasFakeContainers(options),
      wallMs: clock.wallMs(),
    });
  }

  /** A full store refuses the writes of controllers and kubelets. */
  async #isFull(): Promise<boolean> {
    const read = await attempt(() => this.#cluster.store.request({ type: 'status' }, 'status'));
    return read.type === 'done' && read.value.status.isFull;
  }

  /** The API server responds with the current state, which is that of the store. */
  async #pendingMasterWork(master: string, stored: readonly KeyValue[]): Promise<readonly PendingWork[]> {
    const api = this.#servers.get(master) ?? this.#cluster.apiOf(master);
    this.#servers.set(master, api);
    const changed = stored.filter(({ modRevision }) => modRevision > this.#sources.startRevision);
    const isCompared = (info: ResourceInfo): boolean =>
      usualResources.has(info.resource) || changed.some(({ key }) => key.startsWith(prefixOf(info)));
    const resources = ['', 'apps', 'batch'].flatMap((group) => builtInRegistry().resourcesOf({ group, version: 'v1' }));
    const compared = resources
      .filter((info) => info.resource !== 'events' && isCompared(info))
      .map(async (info) => {
        const read = await attempt(async () => {
          const list = await api.request(buildRequest('list', info, { namespace: '' }, { output: 'leanMetadata' }));
          const wanted = await this.#read(prefixRange(prefixOf(info)), Number(list.metadata.resourceVersion));
          return versionsProblem(versionsOf(prefixOf(info), list['items'] as readonly KubeObject[]), wanted);
        });
        if (read.type !== 'done')
          return [work('progress', `${master} does not list ${info.resource}`, read.error.message)];
        return read.value === null ? [] : [work('caches', `the cache of ${info.resource} at ${master}`, read.value)];
      });
    return (await Promise.all(compared)).flat();
  }

  async #pendingNodeWork(
    node: string,
    state: ClusterState,
    blockerOf: (pod: KubeObject) => Skipped | null,
  ): Promise<readonly PendingWork[]> {
    const { actors, clock } = this.#cluster.inspection;
    const outcome = await clock.drive(actors.ask(runtimeOf(node), { type: 'list', request: null }, replyWithinMs));
    if (outcome.type !== 'reply')
      return [work('pods', `the runtime of ${node} does not respond`, outcome.failure.code)];
    const changes = this.#sources.model?.log.between(0, Infinity, '/registry/pods/') ?? [];
    const deleted = changes.flatMap(({ type, previous }) =>
      type === 'delete' && previous ? [this.#objects.of(previous) as Pod] : [],
    );
    return [...containerProblems(node, outcome.reply.containers, state, deleted)].flatMap(([id, text]) => {
      const object = state.withUid(id) ?? deleted.find((pod) => uidOf(pod) === id);
      const blocker = object && blockerOf(object);
      if (blocker) this.#skipped.push({ claim: 'pods', ...blocker });
      const key = object && keyOf('/registry/pods/', object);
      return blocker ? [] : [{ claim: 'pods', id, text, object, key, component: 'kubelet' } as const];
    });
  }

  /** Each replica commits a write that changes nothing, passes on a renewal, and has the same keys and leases. */
  async #pendingStoreWork(
    core: Core,
    keyValues: readonly KeyValue[],
    revision: Revision,
  ): Promise<readonly PendingWork[]> {
    const { store } = this.#cluster;
    const hasReplicas = this.#cluster.inspection.options.etcd === null;
    const digests = new Set<string>();
    const asked = this.#withPart(core, 'store').map(async (master) => {
      const options = { replica: storePath(master), timeoutMs: replyWithinMs };
      const read = await attempt(async () => {
        const nothing = { type: 'deleteRange', range: singleKey('\0no such key'), previous: false } as const;
        await store.transaction({ compares: [], success: [nothing], failure: [] }, options);
        await store.request({ type: 'leaseKeepAlive', id: absentLease }, 'leaseKept', options).catch((error) => {
          if (!(error instanceof StoreRequestError && error.code === 'leaseNotFound')) throw error;
        });
        if (hasReplicas) digests.add((await store.request({ type: 'hash', revision }, 'hash', options)).digest);
        return new Set((await store.request({ type: 'leaseList' }, 'leases', options)).ids);
      });
      if (read.type !== 'done')
        return [work('progress', `${options.replica} does not serve requests`, read.error.message)];
      const stray = keyValues.filter(({ lease }) => lease !== 0 && !read.value.has(lease));
      return stray.map(({ key, lease }) => work('leases', key, `its lease ${lease} is gone at ${master}`));
    });
    const pending = (await Promise.all(asked)).flat();
    return digests.size > 1 ? [...pending, work('caches', 'the replicas differ', `at revision ${revision}`)] : pending;
  }

  /**
   * Checks that each informer has the objects of the store, and has passed them on to its subscriber. Only a simulation
   * can look into informers.
   */
  #pendingInformerWork(members: ReadonlySet<string>): readonly PendingWork[] {
    const { model } = this.#sources;
    if (model === null) return [];
    return model.informers().flatMap(({ path, informer, emitted }) => {
      const isDue = informer.revision > 0 && members.has(memberOf(path));
      const view = isDue ? viewOf(model.log, model.objects, informer.selection) : null;
      if (view === null) return [];
      const stored = view.at(model.log.revision);
      const problemOf = (objects: Iterable<KubeObject>): string | null =>
        versionsProblem(versionsOf(view.prefix, objects), stored);
      const cached = problemOf(informer.indexer.values());
      const known = problemOf(emitted.values());
      const text = `${cached === null ? 'the subscriber of ' : ''}an informer of ${path} ${cached ?? known}`;
      return known === null && cached === null
        ? []
        : [{ claim: 'caches', id: `${path} ${view.prefix}`, text, key: keyIn(text), actor: path } as const];
    });
  }

  async #read(range: KeyRange, revision: number): Promise<readonly KeyValue[]> {
    return this.#sources.model?.log.range(range, revision) ?? readAt(this.#cluster, range, revision);
  }
}

/** Returns the part of the cluster that must work with the current faults. */
function coreOf(cluster: Cluster): Core {
  const { faults, roster, options } = cluster.inspection;
  const masters = cluster.masters();
  const nodes = cluster.nodes();
  return findCore({
    masters,
    voters: roster.voters(),
    apiServers: workingMasters(cluster.inspection, 'apiserver'),
    needed: neededParts(options).map((part) => workingMasters(cluster.inspection, part)),
    // With an etcd, any master is enough.
    possibleVoters: options.etcd === null ? roster.replicas() : [],
    nodes,
    rules: faults.resolved(),
    isImpaired: (member) => faults.stopsClients || faults.refusesWrites || faults.isImpaired(member),
    isStopped: (path) => faults.isStopped(path),
    // A master that joins or leaves may have no actors.
    partsOf: (member) => (masters.includes(member) || nodes.includes(member) ? faults.partsOf(member) : [member]),
  });
}

function work(claim: PendingWork['claim'], id: string, detail: string): PendingWork {
  return { claim, id, key: keyIn(detail), text: `${id}: ${detail}` };
}

function keyIn(text: string): string | undefined {
  return /\/registry\/[^\s,]+/.exec(text)?.[0];
}
