/**
 * Maintains the Node object and its Lease. The node registers itself and renews its Lease at short intervals. It writes
 * its status at long intervals, and also when the status has changed.
 */
import {
  auditTime,
  concat,
  defer,
  distinctUntilChanged,
  EMPTY,
  exhaustMap,
  filter,
  ignoreElements,
  map,
  merge,
  type Observable,
  of,
  race,
  repeat,
  skip,
  switchMap,
  take,
  takeWhile,
  tap,
  timer,
} from 'rxjs';
import { untilBeat } from '../../src/base/beats.ts';
import { AutoResetEvent } from '../../src/kubernetes/informers/auto-reset-event.ts';
import type { Kubelet } from '../../src/node/kubelet/kubelet.ts';
import {
  findImages,
  type NodeSituation,
  refreshStatus,
  registerNode,
  renewLease,
} from '../../src/node/kubelet/node/node-flows.ts';
import { memoryByPod, summarize } from '../../src/node/kubelet/node/usage-flow.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import { beats$ } from '../../src/runtime/actor/beats.ts';
import type { RuntimeConnection } from './runtime-connection.ts';

export interface NodeRegistrationParts {
  readonly node: NodeSituation;
  readonly kubelet: Kubelet;
  readonly runtime: RuntimeConnection;
  /** Emits when the state of the kubelet may have changed. */
  readonly synced$: Observable<unknown>;
  /** Emits when an image was pulled. */
  readonly pulls$: Observable<unknown>;
  /** Emits when the control plane considers this node dead. */
  readonly takenForDead$: Observable<unknown>;
}

export function keepNode$(parts: NodeRegistrationParts, context: StreamContext): Observable<never> {
  const { node, kubelet, runtime, synced$, pulls$, takenForDead$ } = parts;
  const { limits } = node;
  const { run$, scheduler, now } = context;
  const statusIsDue = new AutoResetEvent();

  const heartbeats$ = run$(() => renewLease(node)).pipe(
    switchMap((pauseMs) => timer(untilBeat(pauseMs, now().monotonicMs), scheduler)),
    repeat(),
  );

  /** Completes when the Node object has been deleted. The node then registers again. */
  const statuses$ = statusIsDue.next$.pipe(
    switchMap(() => run$(() => refreshStatus(node))),
    repeat(),
    takeWhile((isKnown) => isKnown),
  );
  /**
   * Waits for the runtime. If a node registers without it, the node is tainted, and several writes are necessary until
   * it is Ready.
   */
  const runtimeIsKnown$ = defer(() =>
    runtime.health.isReachable ? of(true) : race(runtime.reachabilityChanges$, timer(limits.apiRetryMs, scheduler)),
  ).pipe(take(1), ignoreElements());
  const registered$ = concat(
    runtimeIsKnown$,
    run$(() => registerNode(node)),
    statuses$,
  ).pipe(repeat());

  /**
   * Emits some time after a pull if there are new images. So pods that start together lead to one write, and pods with
   * known images lead to none.
   */
  const imageChanges$ = merge(pulls$, runtime.reachabilityChanges$).pipe(
    auditTime(limits.nodeImagesMs, scheduler),
    switchMap(() => run$(() => findImages(node))),
    filter((areNew) => areNew),
  );
  const conditionChanges$ = synced$.pipe(
    map(() => `${kubelet.isShuttingDown} ${kubelet.hasMemoryPressure} ${kubelet.volumesInUse().join()}`),
    distinctUntilChanged(),
    skip(1),
  );
  const statusCauses$ = merge(
    beats$(limits.nodeStatusMs, scheduler),
    runtime.reachabilityChanges$,
    conditionChanges$,
    imageChanges$,
    takenForDead$,
  ).pipe(tap(() => statusIsDue.set()));

  /** Measures the memory while there are pods. If the memory cannot be measured, there is never memory pressure. */
  const memory$ = synced$.pipe(
    map(() => kubelet.podCount > 0 || kubelet.hasMemoryPressure),
    distinctUntilChanged(),
    switchMap((isUsed) => (isUsed ? beats$(limits.memoryIntervalMs, scheduler) : EMPTY)),
    exhaustMap(() => run$(() => summarize(runtime.path, (uid) => kubelet.find('', '', uid)?.pod))),
    tap((summary) => {
      if (summary.type === 'measured') kubelet.memoryMeasured(memoryByPod(summary), now());
    }),
  );
  return merge(registered$, heartbeats$, statusCauses$, memory$).pipe(ignoreElements());
}
