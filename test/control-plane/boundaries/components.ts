/**
 * The pure cores of all controllers, the scheduler and a kubelet, with caches that hold the objects of a cluster. They
 * decide about one changed object without writing anything, which is a hundred times faster than a cluster.
 */
import { EMPTY } from 'rxjs';
import { DeviceCaches } from '../../../actors/scheduler/devices.ts';
import { InformerListers, SurroundingCaches } from '../../../actors/scheduler/listers.ts';
import { assert } from '../../../src/base/assert.ts';
import type { MonotonicMs, WallMs } from '../../../src/base/brand.ts';
import { Random } from '../../../src/base/random.ts';
import type { AnyController } from '../../../src/control-plane/controllers/controller.ts';
import { controllerNames } from '../../../src/control-plane/controllers/names.ts';
import { type ControllerSettings, makeController } from '../../../src/control-plane/controllers/registry.ts';
import { compileProfiles } from '../../../src/control-plane/scheduler/compile-profiles.ts';
import { registryWith } from '../../../src/control-plane/scheduler/registry.ts';
import { Scheduler } from '../../../src/control-plane/scheduler/scheduler.ts';
import { ControllerCaches } from '../../../src/control-plane/work-loop/caches.ts';
import { objectKey } from '../../../src/kubernetes/api/object-meta.ts';
import { matchesFields, parseFieldSelector } from '../../../src/kubernetes/api/selectors/field-selector.ts';
import type { ApiOutcome, RequestSubject } from '../../../src/kubernetes/client/api-client.ts';
import type { ApiConnection } from '../../../src/kubernetes/informers/api-connection.ts';
import { Informer, type InformerOptions } from '../../../src/kubernetes/informers/informer.ts';
import { Memo } from '../../../src/runtime/actor/memo.ts';
import type { Tree } from '../../external/differential/request.ts';
import { NodeBench } from '../../node/kubelet/node-bench.ts';
import { namespace, type Subject } from './scene.ts';

const settings: ControllerSettings = {
  node: { graceMs: 4_000, startupGraceMs: 6_000, monitorMs: 500 },
  orphanQuarantineMs: 2_000,
  jobBackoffMs: 500,
  storage: { diskAttachMs: 200, diskDetachMs: 200, maxWaitForUnmountMs: 6_000 },
  autoscaler: { syncMs: 1_000, downscaleWindowMs: 10_000, cpuInitializationMs: 0, readinessDelayMs: 0 },
  serviceNetwork: '10.96',
  rootCertificate: 'certificate of the test',
};
const ofKubelet = /^(configmaps|secrets|services|persistentvolume(claim)?s|csidrivers|resourceclaims)$/;

/** Informers whose caches the test fills. */
class FilledInformers {
  readonly api = {
    informer: (options: InformerOptions) => this.#add(options),
    changes$: () => EMPTY,
    reselect: (informer: Informer, selection: InformerOptions) => informer.reselect(selection),
  } as unknown as ApiConnection;
  readonly #subjects: readonly Subject[];
  readonly #informers: Informer[] = [];

  constructor(subjects: readonly Subject[]) {
    this.#subjects = subjects;
  }

  /** Stores a version of an object. Returns whether any cache selects it. */
  set(subject: Subject): boolean {
    return this.#informers.map((informer) => store(informer, subject)).includes(true);
  }

  #add(options: InformerOptions): Informer {
    const informer = new Informer(options, new Memo());
    for (const subject of this.#subjects) store(informer, subject);
    this.#informers.push(informer);
    return informer;
  }
}

function store({ selection, indexer }: Informer, { info, object }: Subject): boolean {
  const { resource, namespace: only, fieldSelector = '', output, keep } = selection as InformerOptions;
  if (resource.resource !== info.resource || resource.version !== info.version) return false;
  const { metadata, type = '' } = object;
  const isSelected = matchesFields(parseFieldSelector(fieldSelector), { 'metadata.name': metadata.name, type });
  if (!isSelected || (only !== undefined && only !== metadata.namespace)) return false;
  const shown =
    output === 'metadata' ? { apiVersion: 'meta.k8s.io/v1', kind: 'PartialObjectMetadata', metadata } : object;
  indexer.set(keep === undefined ? shown : keep(shown));
  return true;
}

interface ControllerRig {
  readonly controller: AnyController;
  readonly informers: FilledInformers;
  readonly caches: ControllerCaches;
}

export class Components {
  /** The components that have made a decision because of a changed object. */
  readonly covered = new Set<string>();
  readonly #subjects: readonly Subject[];
  readonly #wallMs: number;
  readonly #read: (request: RequestSubject) => Promise<ApiOutcome>;
  readonly #controllers: readonly ControllerRig[];
  readonly #ofScheduler: FilledInformers;
  readonly #schedulerCaches: SurroundingCaches;
  readonly #profiles = compileProfiles(
    {},
    registryWith([], () => {}),
  );

  /** `read` answers the requests of controllers for what their caches lack. */
  constructor(subjects: readonly Subject[], wallMs: number, read: (request: RequestSubject) => Promise<ApiOutcome>) {
    this.#subjects = subjects;
    this.#wallMs = wallMs;
    this.#read = read;
    this.#ofScheduler = new FilledInformers(subjects);
    this.#schedulerCaches = new SurroundingCaches(this.#ofScheduler.api);
    this.#controllers = controllerNames.map((name) => {
      const controller = makeController(name, settings);
      const informers = new FilledInformers(subjects);
      return { controller, informers, caches: new ControllerCaches(controller, informers.api) };
    });
  }

  /** Lets each component decide about `changed`, and then restores `old`. Rejects with what a component throws. */
  async feed(old: Subject, changed: Subject): Promise<void> {
    const all = this.#subjects.map((subject) => (subject === old ? changed : subject));
    try {
      for (const rig of this.#controllers) await this.#reconcile(rig, changed);
      this.#schedule(all, changed);
      this.#runPods(all, old, changed);
    } finally {
      for (const { informers } of this.#controllers) informers.set(old);
      this.#ofScheduler.set(old);
    }
  }

  async #reconcile({ controller, informers, caches }: ControllerRig, changed: Subject): Promise<void> {
    const [cache = ''] =
      Object.entries(controller.watches).find(([, { resource }]) => resource.resource === changed.info.resource) ?? [];
    const cached = () => caches.byName[cache]?.get(objectKey(changed.object)) ?? null;
    const old = cached();
    const object = informers.set(changed) ? cached() : null;
    if (object === null) return;
    caches.assertIndexed(object);
    for (const group of controller.dynamic?.groupsOf(cache, object) ?? []) caches.choose(group);
    const changes = [
      { old, object },
      { old: null, object },
      { old: object, object: null },
    ];
    const keys = new Set(changes.flatMap((change) => controller.keys({ cache, ...change }, caches.byName)));
    const memory = controller.remember();
    for (const afterMs of [0, 3_600_000]) {
      const moment = { memory, monotonicMs: afterMs as MonotonicMs, wallMs: (this.#wallMs + afterMs) as WallMs };
      for (const key of keys) {
        const observed = controller.observe(key, caches.byName);
        if (observed === null) continue;
        const responses: ApiOutcome[] = [];
        for (const request of controller.reads?.(observed, moment) ?? []) responses.push(await this.#read(request));
        const certificate = controller.orders?.(observed, moment.wallMs) ? ({ type: 'keyMissing' } as const) : null;
        const context = { ...moment, responses, certificate, failure: null, random: new Random(1) };
        const { requeueAfterMs = 0 } = controller.reconcile(observed, context);
        assert(!Number.isNaN(requeueAfterMs), 'a delay is a number', { controller: controller.name, key });
        this.covered.add(controller.name);
      }
    }
  }

  /** A changed pod is scheduled itself. For another object, the pods of the scene are scheduled anew. */
  #schedule(all: readonly Subject[], changed: Subject): void {
    const { kind } = changed.object;
    if (!this.#ofScheduler.set(changed) && !/^(Pod|Node|Resource(Claim|Slice)|DeviceClass)$/.test(kind)) return;
    const surroundings = new InformerListers(this.#schedulerCaches, new DeviceCaches(new FilledInformers(all).api));
    const scheduler = new Scheduler({ profiles: this.#profiles, random: new Random(1), surroundings });
    const nowMs = 0 as MonotonicMs;
    for (const node of ofKind(all, 'Node')) scheduler.nodeSet(node, nowMs);
    const isTried = (pod: Tree): boolean => (kind === 'Pod' ? pod === changed.object : !pod.metadata.ownerReferences);
    for (const pod of ofKind(all, 'Pod')) scheduler.podSet(isTried(pod) ? unbound(pod) : pod, nowMs);
    for (let decision = scheduler.next(nowMs); decision !== null; decision = scheduler.next(nowMs)) {
      this.covered.add('scheduler');
      if (decision.type === 'bind') scheduler.bound(decision.pod.uid);
    }
    if (kind === 'Pod')
      scheduler.podSet({ ...changed.object, spec: { ...changed.object.spec, nodeName: 'node-0' } }, nowMs);
  }

  /** Runs pods from their start to their deletion, with a restart of the kubelet. */
  #runPods(all: readonly Subject[], old: Subject, changed: Subject): void {
    const { object, info } = changed;
    if (object.kind !== 'Pod' && object.kind !== 'Node' && !ofKubelet.test(info.resource)) return;
    const node = object.kind === 'Node' ? object : ofKind(all, 'Node').at(-1);
    const bench = new NodeBench({ podCidr: node.spec?.podCIDR });
    for (const {
      info: { resource },
      object: each,
    } of all) {
      if (ofKubelet.test(resource))
        bench.setObject(resource as never, each.metadata.name, each, each.metadata.namespace ?? '');
    }
    bench.setNode(node.status ?? {}, node.spec);
    const pods = object.kind === 'Pod' ? [object] : ofKind(all, 'Pod').filter(({ spec }) => spec.volumes !== undefined);
    for (const pod of pods) {
      const isNewStatus = pod === object && pod.status !== old.object.status;
      const metadata = { ...pod.metadata, namespace, uid: `uid-${pod.metadata.name}` };
      bench.set({ ...pod, metadata, status: isNewStatus ? pod.status : { phase: 'Pending' } });
    }
    bench.runFor(15_000);
    bench.restartKubelet();
    bench.runFor(2_000);
    for (const { metadata, spec } of pods) {
      if (bench.has(metadata.name)) bench.delete(metadata.name, spec.terminationGracePeriodSeconds);
    }
    bench.runFor(2_000);
    this.covered.add('kubelet');
  }
}

function ofKind(subjects: readonly Subject[], kind: string): Tree[] {
  return subjects.filter(({ info }) => info.kind === kind).map(({ object }) => object);
}

function unbound({ spec: { nodeName: _nodeName, ...spec }, ...pod }: Tree): Tree {
  return { ...pod, spec };
}
