/**
 * Maintains the Node object and its Lease. The node registers itself and renews its Lease at short intervals. It writes
 * its status at long intervals, and also when the status has changed.
 */
import { exhaustMap, filter, type Observable, switchMap, tap, timer } from 'rxjs';
import { alignedDelayMs } from '../../src/base/aligned-timers.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import { silently } from '../../src/kubernetes/informers/operators.ts';
import { TaskGroup } from '../../src/kubernetes/informers/task-group.ts';
import { type KubeletWork } from '../../src/node/kubelet/context/kubelet-work.ts';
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
import { alignedInterval$ } from '../../src/runtime/actor/aligned-interval.ts';
import { type Flow, sleep } from '../../src/runtime/actor/flow.ts';
import type { RuntimeConnection } from './runtime-connection.ts';

export interface NodeRegistrationParts {
  readonly api: ApiConnection;
  readonly node: NodeSituation;
  readonly kubelet: Kubelet;
  readonly runtime: RuntimeConnection;
}

export class NodeRegistration {
  readonly #parts: NodeRegistrationParts;
  readonly #context: StreamContext;
  readonly #tasks = new TaskGroup();
  #isRegistered = false;
  #isStatusDue = false;
  #conditions: string | undefined;

  constructor(parts: NodeRegistrationParts, context: StreamContext) {
    this.#parts = parts;
    this.#context = context;
  }

  get kept$(): Observable<never> {
    const { api, node, runtime } = this.#parts;
    const { run$, scheduler } = this.#context;
    const { apiRetryMs, nodeStatusMs } = node.limits;
    const reachability$ = runtime.reachabilityChanges$.pipe(
      tap(() => {
        this.reportStatus();
        this.#checkImagesLater();
      }),
    );
    // The node waits a moment for its runtime. If it registers without it, it is tainted, and several writes are
    // necessary until it is Ready.
    const timeout$ = timer(apiRetryMs, scheduler).pipe(
      tap(() => {
        if (!runtime.health.isReachable) this.reportStatus();
      }),
    );
    const refreshes$ = alignedInterval$(nodeStatusMs, scheduler, this.#firstPeriodMs(nodeStatusMs)).pipe(
      tap(() => this.reportStatus()),
    );
    // A renewal that is under way fails together with its connection.
    const heartbeats$ = api.pinned$.pipe(switchMap(() => run$(() => this.#heartbeats())));
    return silently(this.#tasks.running$, heartbeats$, reachability$, timeout$, refreshes$);
  }

  /** Must be called when the state of the kubelet may have changed. */
  update({ hasPulled }: KubeletWork): void {
    const { kubelet } = this.#parts;
    const conditions = `${kubelet.isShuttingDown} ${kubelet.hasMemoryPressure} ${kubelet.volumesInUse().join()}`;
    if (conditions !== (this.#conditions ?? conditions)) this.reportStatus();
    this.#conditions = conditions;
    if (hasPulled) this.#checkImagesLater();
    if (kubelet.podCount > 0 || kubelet.hasMemoryPressure) this.#tasks.start('memory', () => this.#memory$());
    else this.#tasks.end('memory');
  }

  /** Writes the status, after a write that is under way. */
  reportStatus(): void {
    this.#isStatusDue = true;
    this.#tasks.start('status', () => this.#context.run$(() => this.#writeStatus()));
  }

  /** Registers the node at first, and again if its Node object has been deleted. */
  *#writeStatus(): Flow<void> {
    while (this.#isStatusDue) {
      this.#isStatusDue = false;
      if (!this.#isRegistered || !(yield* refreshStatus(this.#parts.node))) yield* registerNode(this.#parts.node);
      this.#isRegistered = true;
    }
  }

  *#heartbeats(): Flow<never> {
    const { node } = this.#parts;
    let pauseMs = this.#firstPeriodMs(yield* renewLease(node));
    for (;;) {
      yield* sleep(alignedDelayMs(pauseMs, this.#context.now().monotonicMs));
      pauseMs = yield* renewLease(node);
    }
  }

  #firstPeriodMs(periodMs: number): number {
    return this.#parts.node.limits.isStaggered === true ? periodMs * (0.5 + this.#context.random.fraction()) : periodMs;
  }

  /**
   * Checks the node's image list after a delay, so that pods that start together cause one status write, and none if
   * their images are already listed.
   */
  #checkImagesLater(): void {
    const { node } = this.#parts;
    const { run$, scheduler } = this.#context;
    const check = (): void => {
      const found$ = run$(() => findImages(node)).pipe(filter((areNew) => areNew));
      this.#tasks.end('images');
      this.#tasks.start('images', () => found$.pipe(tap(() => this.reportStatus())));
    };
    this.#tasks.start('image delay', () =>
      timer(this.#firstPeriodMs(node.limits.nodeImagesMs), scheduler).pipe(tap(check)),
    );
  }

  /** If the memory cannot be measured, there is never memory pressure. */
  #memory$(): Observable<unknown> {
    const { node, kubelet, runtime } = this.#parts;
    const { run$, scheduler, now } = this.#context;
    return alignedInterval$(node.limits.memoryIntervalMs, scheduler).pipe(
      exhaustMap(() => run$(() => summarize(runtime.path, (uid) => kubelet.find('', '', uid)?.pod))),
      tap((summary) => {
        if (summary.type === 'measured') kubelet.memoryMeasured(memoryByPod(summary), now());
      }),
    );
  }
}
