/**
 * The work of a scheduler while it leads. Its caches pass changes to the pure Scheduler, whose decisions become writes.
 * The results of the writes are returned to the Scheduler. When the leadership is lost, all this state is removed.
 */
import {
  catchError,
  defer,
  EMPTY,
  filter,
  finalize,
  ignoreElements,
  merge,
  mergeMap,
  type Observable,
  of,
  type Subject,
  tap,
} from 'rxjs';
import { bindingOf } from '../../src/control-plane/scheduler/binding.ts';
import type { SchedulerLimits } from '../../src/control-plane/scheduler/limits.ts';
import type { BindOutcome, Profile } from '../../src/control-plane/scheduler/plugin.ts';
import type { PodInfo } from '../../src/control-plane/scheduler/pod-info.ts';
import {
  type BindDecision,
  type Decision,
  type RejectDecision,
  Scheduler,
} from '../../src/control-plane/scheduler/scheduler.ts';
import type { Writer } from '../../src/control-plane/scheduler/writer.ts';
import {
  clearNomination,
  displacePod,
  recordEvent,
  reportRejection,
} from '../../src/control-plane/scheduler/writes.ts';
import { nameOf, objectKey } from '../../src/kubernetes/api/object-meta.ts';
import { Alarm } from '../../src/kubernetes/informers/alarm.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import { eachOf } from '../../src/kubernetes/informers/operators.ts';
import { type Occurrence } from '../../src/kubernetes/kinds/event/event-correlator.ts';
import { EventRecorder } from '../../src/kubernetes/kinds/event/event-recorder.ts';
import type { Node } from '../../src/kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../src/kubernetes/kinds/pod/types.ts';
import type { Fence, WriteCause } from '../../src/kubernetes/protocol/apiserver.ts';
import { exceptionEvent, exceptionLog } from '../../src/kubernetes/protocol/contained-exception.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Flow } from '../../src/runtime/actor/flow.ts';
import { Containment, type Thrown } from './containment.ts';
import { DeviceCaches } from './devices.ts';
import { InformerListers, SurroundingCaches } from './listers.ts';

export interface SchedulingOptions {
  readonly api: ApiConnection;
  readonly fence: Fence;
  readonly limits: SchedulerLimits;
  readonly profiles: readonly Profile[];
  /** Receives a reason when the store refuses a write, because another scheduler has been elected. */
  readonly refusals$: Subject<string>;
}

const core = { group: '', version: 'v1' };
/** Pods that have finished use no resources of a node. The Kubernetes scheduler does not watch them either. */
const unfinished = 'status.phase!=Succeeded,status.phase!=Failed';

export function schedule$(options: SchedulingOptions, context: StreamContext): Observable<Effect> {
  const { api, limits, profiles } = options;
  const { now, random, turnEnds$ } = context;
  const nowMs = (): ReturnType<typeof now>['monotonicMs'] => now().monotonicMs;
  const nodes = api.informer<Node>({ resource: { ...core, resource: 'nodes' } });
  const pods = api.informer<Pod>({ resource: { ...core, resource: 'pods' }, fieldSelector: unfinished });
  const others = new SurroundingCaches(api);
  const devices = new DeviceCaches(api);
  const surroundings = new InformerListers(others, devices);
  const containment = new Containment(context);
  const onException = (pod: Pod, error: unknown): void => containment.report('Pod', pod, error);
  const scheduler = new Scheduler({ profiles, random: random.fork('choice'), limits, surroundings, onException });
  const decisions = new Decisions(scheduler, containment, options, context);
  const alarm = new Alarm(context.scheduler);

  const nodeChanges$ = api.changes$(nodes).pipe(
    eachOf((changes) => changes),
    tap(({ type, object }) =>
      containment.apply('Node', object, () => {
        if (type === 'deleted') scheduler.nodeDeleted(nameOf(object), nowMs());
        else scheduler.nodeSet(object, nowMs());
      }),
    ),
  );
  const podChanges$ = api.changes$(pods).pipe(
    eachOf((changes) => changes),
    tap(({ type, object }) =>
      containment.apply('Pod', object, () => {
        if (type === 'deleted') return scheduler.podDeleted(object, nowMs());
        devices.watchIfNeeded(object);
        scheduler.podSet(object, nowMs());
      }),
    ),
  );
  const otherChanges$ = merge(others.events$, devices.events$).pipe(tap((event) => scheduler.happened(event, nowMs())));

  function* decide(): Generator<Decision> {
    if (!nodes.hasSynced || !pods.hasSynced || !others.haveSynced || !devices.areReady) return;
    for (let cycle = 0; cycle < limits.cyclesPerTurnMax; cycle += 1) {
      const decision = scheduler.next(nowMs());
      if (decision === null) break;
      yield decision;
    }
    alarm.set(scheduler.isIdle ? scheduler.nextAtMs() : nowMs());
  }
  /** Once in each turn, so that pods that arrive together are considered together. */
  const decided$ = turnEnds$.pipe(
    eachOf(decide),
    mergeMap((decision) => decisions.carryOut$(decision)),
  );
  const reported$ = containment.thrown$.pipe(mergeMap((thrown) => decisions.reportException$(thrown)));
  const worked$ = merge(nodeChanges$, podChanges$, otherChanges$, decided$).pipe(ignoreElements());
  return merge(reported$, worked$).pipe(finalize(() => alarm.set(undefined)));
}

/** Writes the decisions of the scheduler, and reports the results to the scheduler. */
class Decisions {
  readonly #scheduler: Scheduler;
  readonly #containment: Containment;
  readonly #context: StreamContext;
  readonly #refusals$: Subject<string>;
  readonly #writer: Writer;
  readonly #recorder: EventRecorder;

  constructor(
    scheduler: Scheduler,
    containment: Containment,
    { api, fence, refusals$ }: SchedulingOptions,
    context: StreamContext,
  ) {
    this.#scheduler = scheduler;
    this.#containment = containment;
    this.#context = context;
    this.#refusals$ = refusals$;
    this.#writer = { api: api.client, fence, now: context.now };
    this.#recorder = new EventRecorder({ component: 'default-scheduler', host: '' }, context.random.fork('events'));
  }

  carryOut$(decision: Decision): Observable<unknown> {
    return defer(() => this.#write$(decision)).pipe(
      catchError((error: unknown) => {
        const { uid, pod } = decision.pod;
        const nowMs = this.#context.now().monotonicMs;
        this.#containment.report('Pod', pod, error);
        if (decision.type === 'bind') this.#scheduler.bindFailed(uid, nowMs);
        else this.#scheduler.tryAgain(uid, nowMs);
        return EMPTY;
      }),
    );
  }

  /** Logs an exception, and records it as an event of its pod or node. */
  reportException$({ object, error }: Thrown): Observable<Effect> {
    const recorded$ = this.#occurred$({ object, ...exceptionEvent('scheduler', error) });
    return merge(of(exceptionLog(objectKey(object), error)), recorded$.pipe(ignoreElements()));
  }

  #write$(decision: Decision): Observable<unknown> {
    if (decision.type === 'bind') return this.#bind$(decision);
    const { pod, message } = decision;
    return merge(this.#reject$(decision), this.#record$(pod.pod, 'Warning', 'FailedScheduling', message));
  }

  #bind$(decision: BindDecision): Observable<unknown> {
    const { pod, nodeName, because } = decision;
    const { flow, mustPrepare } = bindingOf(decision, this.#scheduler.snapshot, { ...this.#writer, because });
    if (mustPrepare) this.#scheduler.preparing(pod.uid);
    return this.#run$(flow).pipe(mergeMap((outcome) => this.#bound$(pod, nodeName, outcome)));
  }

  #bound$({ uid, pod }: PodInfo, nodeName: string, outcome: BindOutcome): Observable<unknown> {
    if (outcome.type === 'bound') {
      this.#scheduler.bound(uid);
      return this.#record$(pod, 'Normal', 'Scheduled', `Successfully assigned ${objectKey(pod)} to ${nodeName}`);
    }
    this.#scheduler.bindFailed(uid, this.#context.now().monotonicMs);
    if (outcome.type === 'failed') return this.#record$(pod, 'Warning', 'FailedScheduling', outcome.message);
    this.#refusals$.next('a write was refused by the store');
    return EMPTY;
  }

  #reject$({ pod, reason, message, nomination, because }: RejectDecision): Observable<unknown> {
    const writer = { ...this.#writer, because };
    const { wallMs } = this.#context.now();
    const nominatedNodeName =
      nomination.type === 'keep' ? undefined : nomination.type === 'set' ? nomination.nodeName : '';
    const report = { reason, message, nominatedNodeName };
    const written$ = this.#run$(reportRejection(writer, pod.pod, report, wallMs)).pipe(
      filter((isSettled) => !isSettled),
      tap(() => this.#scheduler.tryAgain(pod.uid, this.#context.now().monotonicMs)),
    );
    const reported$ = merge(written$, this.#giveUp$(pod, reason));
    if (nomination.type !== 'set') return reported$;
    const cleared$ = nomination.displaced.map((other) => this.#run$(clearNomination(writer, other.pod)));
    const displaced$ = nomination.victims
      .filter(({ isTerminating }) => !isTerminating)
      .map((victim) => this.#displace$(victim, pod, nomination.nodeName, because));
    return merge(reported$, ...cleared$, ...displaced$);
  }

  /** Releases the reservations of a pod that fits nowhere, because they may be the reason. */
  #giveUp$(pod: PodInfo, reason: RejectDecision['reason']): Observable<unknown> {
    if (reason !== 'Unschedulable') return EMPTY;
    const { reserve } = this.#scheduler.profileOf(pod);
    const flows = reserve.flatMap((plugin) => plugin.giveUp?.(pod, this.#scheduler.snapshot, this.#writer) ?? []);
    return merge(...flows.map((flow) => this.#run$(flow)));
  }

  #displace$(victim: PodInfo, pod: PodInfo, nodeName: string, because: WriteCause): Observable<unknown> {
    const { wallMs } = this.#context.now();
    const writer = { ...this.#writer, because };
    const isDisplaced$ = this.#run$(displacePod(writer, victim.pod, pod.pod.spec.schedulerName ?? '', wallMs));
    return isDisplaced$.pipe(
      mergeMap((isDisplaced) => {
        const message = `Preempted by pod ${pod.uid} on node ${nodeName}`;
        if (isDisplaced) return this.#record$(victim.pod, 'Normal', 'Preempted', message);
        this.#scheduler.tryAgain(pod.uid, this.#context.now().monotonicMs);
        return EMPTY;
      }),
    );
  }

  #record$(pod: Pod, type: Occurrence['type'], reason: string, message: string): Observable<unknown> {
    return this.#occurred$({ object: podReference(pod), fieldPath: '', type, reason, message });
  }

  #occurred$(occurrence: Occurrence): Observable<unknown> {
    const write = this.#recorder.record(occurrence, this.#context.now().wallMs);
    return write === null ? EMPTY : this.#run$(recordEvent(this.#writer, write));
  }

  #run$<Result>(flow: Flow<Result>): Observable<Result> {
    return this.#context.run$(() => flow);
  }
}

/** Returns the pod with its kind. Objects of a watch do not always contain their kind, but events need it. */
function podReference(pod: Pod): Pod {
  return pod.kind === 'Pod' ? pod : { ...pod, apiVersion: 'v1', kind: 'Pod' };
}
