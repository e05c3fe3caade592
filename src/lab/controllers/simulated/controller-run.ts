/**
 * Runs a user's controller through one test scenario in a simulated cluster, for `exploreCrashes` and `fuzz`. It
 * records the controller's requests, injects the planned faults (`CrashPoint`), and restarts the controller after a
 * crash or a failure.
 *
 * A crash is simulated by cutting the current incarnation off: its requests get no reply, and its watches deliver
 * nothing. Its code that still runs in this process is then as harmless as a killed process. A controller from
 * `defineController` runs as actors instead, which are killed and paused (replicas.ts).
 */

import { AsyncResource } from 'node:async_hooks';
import { Observable, Subscription, take } from 'rxjs';
import { must } from '../../../base/assert.ts';
import type { ApiClient } from '../../../cluster/api/api-client.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { errorResponse } from '../../../control-plane/apiserver/objects/calls/handler-result.ts';
import { conflict, internalError, timeout } from '../../../kubernetes/api/status-errors.ts';
import type { ApiRequest, ApiResponse } from '../../../kubernetes/protocol/apiserver.ts';
import { currentCallSite } from '../../../runtime/spawned/call-sites.ts';
import type { SubjectContext } from '../../engine/subject.ts';
import { describeRequestTo } from '../../replay/core/messages/describe.ts';
import { controllerPath } from '../../replay/core/participants.ts';
import { errorText } from '../../reports/core/format.ts';
import { asClient } from '../../user-code/test-scope.ts';
import { type CrashPoint, crashKinds, isOfWatch, usualDownMs } from '../core/crash-point.ts';
import { describeRequest, requestText } from '../core/injection-point.ts';
import { type Downtimes, type ReplicaOptions, Replicas } from './replicas.ts';
import { StaleReads } from './stale-reads.ts';

export interface ControllerContext {
  /** The same client as `cluster.api`. For @kubernetes/client-node, use `clientNodeConfig({ api }, KubeConfig)`. */
  readonly api: ApiClient;
  /** Sleeps in cluster time. */
  readonly sleep: (durationMs: number) => Promise<void>;
  /**
   * Aborted when this incarnation of the controller ends. Later requests have no effect. The controller should release
   * everything else that it holds.
   */
  readonly signal: AbortSignal;
}

/**
 * Starts a controller. If the returned promise rejects, or any other rejected promise is not caught, the controller has
 * failed and is restarted.
 */
export type Controller = (context: ControllerContext) => unknown;

/** A controller that fails this often is not restarted any more. */
const failuresMax = 10;
const readVerbs: ReadonlySet<string> = new Set(['get', 'list']);
const hotWritesPerSecond = 50;
/** The delay of a late watch. */
const watchLagMs = 1_000;

export class ControllerRun {
  readonly steps: string[] = [];
  readonly recorded = {
    requests: [] as string[],
    behind: [] as number[],
    watches: [] as string[],
    plainWatches: [] as number[],
    hasStandby: false,
    times: { requests: [] as number[], steps: [] as number[] },
  };
  readonly #cluster: Cluster;
  readonly #controller: Controller | Replicas;
  readonly #points: readonly CrashPoint[];
  readonly #staleReads: StaleReads;
  readonly #client: Cluster;
  readonly #addEvent: SubjectContext['addEvent'];
  readonly #scope = new AsyncResource('ControllerRun');
  /** Is closed at the end of the current incarnation. Null before the first one, and after the run. */
  #incarnation: Subscription | null = null;
  #activeMs = 0;
  #failures = 0;
  #isDown = false;
  #hits = 0;
  #lastWrite = '';
  /** The end of the last downtime that was longer than usual. */
  #lateUntilMs = Number.NEGATIVE_INFINITY;
  readonly #stopListening: () => void;

  constructor(
    cluster: Cluster,
    {
      controller,
      ...options
    }: Omit<ReplicaOptions, 'controller'> & { readonly controller: ReplicaOptions['controller'] | Controller },
    points: readonly CrashPoint[],
    addEvent: SubjectContext['addEvent'],
  ) {
    this.#addEvent = addEvent;
    this.#client = cluster.inspection.openClient({ name: 'controller' }).cluster;
    this.#cluster = cluster;
    this.#controller = typeof controller === 'function' ? controller : this.#replicasOf({ controller, ...options });
    this.#points = points;
    this.#staleReads = new StaleReads(cluster, this.#client.api);
    this.#stopListening = cluster.inspection.onAsk((to, body) => {
      const isStep = describeRequestTo(to, body)?.parts[0]?.type === 'write';
      if (isStep && cluster.inspection.senderOf(body.request as object) !== 'controller')
        this.recorded.times.steps.push(cluster.nowMs());
      return () => {};
    });
  }

  /** Whether all planned faults of the run have happened. */
  get isHit(): boolean {
    return this.#hits === this.#points.length;
  }

  /** The sum of the downtimes that the faults of the run name, and of the takeovers that they can cause. */
  get downtimeMs(): number {
    const takeoverMs = this.#controller instanceof Replicas ? this.#controller.takeoverMs : 0;
    return this.#points.reduce((sum, { downMs = 0 }) => sum + downMs + takeoverMs, 0);
  }

  /** Whether a fault of the run names a downtime in which the controller misses steps of the scenario. */
  get hasLongDowntime(): boolean {
    return this.#points.some(({ downMs = 0 }) => downMs > usualDownMs);
  }

  /** The time that remains until the controller has run for one second after a long downtime, or 0. */
  get lateMs(): number {
    return Math.max(0, this.#lateUntilMs + usualDownMs - this.#cluster.nowMs());
  }

  /** Describes a controller that writes without a pause, as one does whose own writes trigger it. Otherwise null. */
  get hotLoop(): string | null {
    const { requests, times } = this.recorded;
    const first = times.requests.findLastIndex((atMs) => atMs < this.#cluster.nowMs() - 1_000) + 1;
    const writes = requests.slice(first).filter((verb) => !readVerbs.has(verb)).length;
    return writes < hotWritesPerSecond
      ? null
      : `the controller never becomes idle: it sends ${writes} writes a second, such as ${this.#lastWrite}. Write only what has changed`;
  }

  /** How long the controller has run without a request. */
  get quietMs(): number {
    return this.#isDown ? 0 : this.#cluster.nowMs() - this.#activeMs;
  }

  async start(): Promise<void> {
    this.#activeMs = this.#cluster.nowMs();
    if (this.#controller instanceof Replicas) await this.#controller.start();
    else this.#startFunction(this.#controller);
  }

  #replicasOf(options: ReplicaOptions): Replicas {
    const replicas = new Replicas(this.#cluster, options, {
      reply: (request, send, down) => this.#reply(request, send, down),
      watchLagMs: (resource) => (this.#noteWatch(resource, false) === 'lateWatch' ? watchLagMs : 0),
      note: (text) => this.#note(text),
      sendLate: (request) => this.#client.api.send(request),
      onActive: () => (this.#activeMs = this.#cluster.nowMs()),
      onDown: (downMs) => {
        this.#activeMs = this.#cluster.nowMs();
        if (downMs > usualDownMs) this.#lateUntilMs = Math.max(this.#lateUntilMs, this.#activeMs + downMs);
      },
      after: (delayMs, run) => this.#cluster.inspection.clock.after(delayMs, () => this.#scope.runInAsyncScope(run)),
    });
    this.recorded.hasStandby = replicas.hasStandby;
    return replicas;
  }

  #startFunction(controller: Controller): void {
    this.#isDown = false;
    this.#activeMs = this.#cluster.nowMs();
    const incarnation = new Subscription();
    const ended = new AbortController();
    const { signal } = ended;
    incarnation.add(() => ended.abort());
    this.#incarnation = incarnation;
    const ifAlive = <T>(promise: Promise<T>): Promise<T> =>
      promise.then((value) => (incarnation.closed ? never() : value));
    const down: Downtimes = { crash: (downMs) => this.#restart(downMs) };
    const api = this.#client.api.behind({
      call: (request, send) => (incarnation.closed ? never() : ifAlive(this.#reply(request, send, down))),
      watch: (resource, items$, isPlain = false) => this.#watch(incarnation, resource, items$, isPlain),
    });
    const context: ControllerContext = {
      api,
      sleep: (durationMs) => ifAlive(this.#cluster.sleep(durationMs)),
      signal,
    };
    const onError = (error: unknown): void => (incarnation.closed ? undefined : this.fail(error));
    const owner = { whenRunning: () => this.#client.inspection.whenRunning(), onError, signal };
    asClient(owner, async () => controller(context)).catch(onError);
  }

  /** Takes an error that the controller did not catch. The error would have ended its process. */
  fail(error: unknown): void {
    if (this.#isDown || this.#incarnation === null) return;
    this.#failures += 1;
    this.#note(`failed: ${errorText(error)}`);
    if (this.#failures < failuresMax) return this.#restart();
    this.#note(`not restarted after ${failuresMax} failures`);
    this.#incarnation.unsubscribe();
  }

  end(): void {
    this.#incarnation?.unsubscribe();
    this.#incarnation = null;
    if (this.#controller instanceof Replicas) this.#controller.end();
    this.#staleReads.close();
    this.#stopListening();
  }

  #restart(downMs = usualDownMs): void {
    if (downMs > usualDownMs) this.#lateUntilMs = this.#cluster.nowMs() + downMs;
    this.#incarnation?.unsubscribe();
    this.#isDown = true;
    const start = (): void => {
      if (this.#incarnation === null) return;
      this.#note('started again');
      void this.start();
    };
    // Restart within the test's async scope, so that the next incarnation also gets the simulated clock.
    this.#cluster.inspection.clock.after(downMs, () => this.#scope.runInAsyncScope(start));
  }

  async #reply(request: ApiRequest, send: () => Promise<ApiResponse>, down: Downtimes): Promise<ApiResponse> {
    if (request.type !== 'resource') return send();
    this.#activeMs = this.#cluster.nowMs();
    const number = this.recorded.requests.push(request.verb);
    this.recorded.times.requests.push(this.#activeMs);
    const text = requestText(describeRequest(request));
    if (!readVerbs.has(request.verb)) this.#lastWrite = text;
    const revisions = this.#staleReads.revisionsFor(request);
    this.recorded.behind.push(revisions.length);
    const line = currentCallSite();
    const made = line === undefined ? '' : `  [${line}]`;
    this.steps.push(`${String(number).padStart(3)}  ${text}${made}`);
    const matches = (point: CrashPoint): boolean =>
      point.number === number &&
      !isOfWatch(point) &&
      (point.behind ?? 0) <= revisions.length &&
      (point.type !== 'pauseBefore' || this.recorded.hasStandby);
    const { type, behind = 0, downMs } = this.#faultAt(`request ${number} (${text}${made})`, matches) ?? {};
    if (type === 'staleRead') return this.#staleReads.respond(request, must(revisions.at(-behind), 'an old revision'));
    if (type === 'conflict') return errorResponse(conflict(request, request.name));
    if (type === 'refusal') return errorResponse(internalError('the lab refused this request'));
    if (type === 'pauseBefore') return must(down.pause, 'replicas can be paused')(request, downMs);
    const response = type === 'crashBefore' ? never() : await send();
    if ((type === 'crashAfter' || type === 'lostAnswer') && 'status' in response && response.status >= 400)
      this.#note(`the cluster had rejected the request with status ${response.status}`);
    if (type === 'crashBefore' || type === 'crashAfter') down.crash(downMs);
    return type === 'lostAnswer' ? errorResponse(timeout('the lab lost the response to this request')) : response;
  }

  #watch<Item extends { readonly type: string }>(
    incarnation: Subscription,
    resource: string,
    items$: Observable<Item>,
    isPlain: boolean,
  ) {
    return new Observable<Item>((subscriber) => {
      if (incarnation.closed) return;
      const fault = this.#noteWatch(resource, isPlain);
      const isLate = fault === 'lateWatch';
      // The end comes right after the head of the reply, so that the controller depends on its next watch.
      const served$ = fault === 'endedWatch' ? items$.pipe(take(1)) : items$;
      // The initial state is not delayed. It ends with the first bookmark, or for client-node, which lists first, with
      // the head of the reply.
      let isNew = false;
      const pass = (run: () => void): void => {
        if (isLate && isNew) this.#cluster.inspection.clock.after(watchLagMs, () => !incarnation.closed && run());
        else run();
      };
      const subscription = served$.subscribe({
        next: (item) => {
          pass(() => subscriber.next(item));
          isNew ||= item.type === 'BOOKMARK' || item.type === 'head';
        },
        error: (error: unknown) => pass(() => subscriber.error(error)),
        complete: () => pass(() => subscriber.complete()),
      });
      incarnation.add(subscription);
      return subscription;
    });
  }

  /** Records a watch that opens, and returns its fault. */
  #noteWatch(resource: string, isPlain: boolean): CrashPoint['type'] | undefined {
    const number = this.recorded.watches.push(resource);
    this.steps.push(`     watch ${resource}`);
    const matches = (point: CrashPoint): boolean =>
      point.number === number && (point.type === 'lateWatch' || (point.type === 'endedWatch' && isPlain));
    if (isPlain) this.recorded.plainWatches.push(number);
    return this.#faultAt(`watch ${number} (${resource})`, matches)?.type;
  }

  #faultAt(location: string, matches: (point: CrashPoint) => boolean): CrashPoint | null {
    const point = this.#points.find(matches);
    if (point === undefined) return null;
    this.#hits += 1;
    const [, , reported] = crashKinds[point.type];
    this.#note(reported, `fault at ${location}: `);
    return point;
  }

  /**
   * Adds a line to the report and to the trace. Only the trace gets `context`, because it does not list each request.
   */
  #note(text: string, context = ''): void {
    this.#addEvent(controllerPath, `${context}${text}`);
    this.steps.push(`     ${text}`);
  }
}

function never(): Promise<never> {
  return new Promise(() => {});
}
