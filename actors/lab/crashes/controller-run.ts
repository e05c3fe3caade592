/**
 * Runs a controller through one scenario. Records its requests, crashes it at one point, and restarts it after a crash
 * or a failure.
 */

import { AsyncResource } from 'node:async_hooks';
import type { ResourceRequest } from '../../../src/kubernetes/protocol/apiserver.ts';
import type { CrashPoint, CrashType, RecordedRequests } from '../../../src/tools/lab/crashes/crash-point.ts';
import { describeRequest, requestText } from '../../../src/tools/lab/programs/injection-point.ts';
import { controllerPath } from '../../../src/tools/lab/replay/places.ts';
import type { ApiClient } from '../../cluster/api/api-client.ts';
import { ProgramClient } from '../../cluster/api/program-client.ts';
import { type Cluster, partsOf, runningOf } from '../../cluster/cluster.ts';
import { type ClientNodeConfig, kubeConfigFor } from '../client-node/kube-config.ts';
import type { SubjectContext } from '../subject.ts';
import { asTimerOwner } from '../timers/timer-scope.ts';
import { ControllerLife } from './controller-life.ts';
import { StaleReads } from './stale-reads.ts';

export interface ControllerContext {
  /** The same client as `cluster.api`. */
  readonly api: ApiClient;
  /** Returns a KubeConfig for controllers that use @kubernetes/client-node. Pass the class KubeConfig. */
  readonly kubeConfig: <Config extends ClientNodeConfig>(KubeConfig: new () => Config) => Config;
  /** Waits in the time of the cluster. */
  readonly sleep: (durationMs: number) => Promise<void>;
  /**
   * Aborted when this life of the controller ends. Later requests have no effect. The controller should release
   * everything else that it holds.
   */
  readonly signal: AbortSignal;
}

/**
 * Starts a controller. If the returned promise rejects, or any other rejected promise is not caught, the controller has
 * failed and is restarted.
 */
export type Controller = (context: ControllerContext) => unknown;

/** How long a controller is down after a crash. */
const downMs = 1_000;
/** A controller that fails this often is not restarted any more. */
const failuresMax = 10;

const troubles: Readonly<Record<CrashType, string>> = {
  crashBefore: 'crash: the request was not sent',
  crashAfter: 'crash: the request was done, its answer never seen',
  refusal: 'refused without an effect',
  conflict: 'refused, as if another client had changed the object',
  lostAnswer: 'done, but the answer was a timeout',
  staleRead: 'the answer is as things were before',
  lateWatch: 'each change arrives a second late',
};

export class ControllerRun {
  readonly steps: string[] = [];
  readonly #requests: string[] = [];
  readonly #behind: number[] = [];
  readonly #watches: string[] = [];
  readonly #cluster: Cluster;
  readonly #controller: Controller;
  readonly #points: readonly CrashPoint[];
  readonly #staleReads: StaleReads;
  readonly #client: ProgramClient;
  readonly #tell: SubjectContext['tell'];
  readonly #scope = new AsyncResource('ControllerRun');
  #life: ControllerLife | null = null;
  #activeMs = 0;
  #failures = 0;
  #isDown = false;
  #hits = 0;

  constructor(cluster: Cluster, controller: Controller, points: readonly CrashPoint[], tell: SubjectContext['tell']) {
    this.#tell = tell;
    this.#client = runningOf(cluster).openClient({ name: 'controller' }).client;
    this.#cluster = cluster;
    this.#controller = controller;
    this.#points = points;
    this.#staleReads = new StaleReads(cluster, this.#client.api);
  }

  get requests(): RecordedRequests {
    return { requests: this.#requests, behind: this.#behind, watches: this.#watches };
  }

  /** Whether all planned faults of the run have happened. */
  get isHit(): boolean {
    return this.#hits === this.#points.length;
  }

  /** How long the controller has run without a request. */
  get quietMs(): number {
    return this.#isDown ? 0 : this.#cluster.nowMs() - this.#activeMs;
  }

  start(): void {
    this.#isDown = false;
    this.#activeMs = this.#cluster.nowMs();
    const life: ControllerLife = new ControllerLife({
      fabric: partsOf(this.#cluster).fabric,
      onRequest: (request) => this.#noteRequest(request),
      onWatch: (resource) => this.#noteWatch(resource),
      onCrash: () => this.#startAgain(),
      staleReads: this.#staleReads,
    });
    this.#life = life;
    const api = this.#client.api.behind(life);
    const context: ControllerContext = {
      api,
      kubeConfig: (KubeConfig) => kubeConfigFor({ api }, KubeConfig),
      sleep: (durationMs) => life.ifAlive(this.#cluster.sleep(durationMs)),
      signal: life.signal,
    };
    const onError = (error: unknown): void => {
      if (!life.signal.aborted) this.fail(error);
    };
    const owner = { whenRunning: () => this.#client.whenRunning(), onError, signal: life.signal };
    asTimerOwner(owner, async () => this.#controller(context)).catch(onError);
  }

  /** Takes an error that the controller did not catch. The error would have ended its process. */
  fail(error: unknown): void {
    if (this.#isDown || this.#life === null) return;
    this.#failures += 1;
    this.#note(`failed: ${error instanceof Error ? error.message : String(error)}`);
    if (this.#failures < failuresMax) return this.#startAgain();
    this.#note(`left down after ${failuresMax} failures`);
    this.#life.end();
  }

  end(): void {
    this.#life?.end();
    this.#life = null;
    this.#staleReads.close();
  }

  #startAgain(): void {
    this.#life?.end();
    this.#isDown = true;
    const start = (): void => {
      if (this.#life === null) return;
      this.#note('started again');
      this.start();
    };
    // The next life has the clock of the test, too.
    partsOf(this.#cluster).fabric.after(downMs, () => this.#scope.runInAsyncScope(start));
  }

  #noteRequest(request: ResourceRequest): CrashPoint | null {
    this.#activeMs = this.#cluster.nowMs();
    this.#requests.push(request.verb);
    const behind = this.#staleReads.behind(request);
    this.#behind.push(behind);
    const number = this.#requests.length;
    const text = requestText(describeRequest(request, request.body));
    this.steps.push(`${String(number).padStart(3)}  ${text}`);
    return this.#troubleAt(`request ${number} (${text})`, (point) => {
      return point.number === number && point.type !== 'lateWatch' && (point.behind ?? 0) <= behind;
    });
  }

  #noteWatch(resource: string): CrashPoint | null {
    this.#watches.push(resource);
    this.steps.push(`     watch ${resource}`);
    const { length } = this.#watches;
    return this.#troubleAt(
      `watch ${length} (${resource})`,
      ({ type, number }) => type === 'lateWatch' && number === length,
    );
  }

  #troubleAt(place: string, isHere: (point: CrashPoint) => boolean): CrashPoint | null {
    const point = this.#points.find(isHere);
    if (point === undefined) return null;
    this.#hits += 1;
    this.#note(troubles[point.type], `fault at ${place}: `);
    return point;
  }

  /** `context` is for stories, which do not have a line for each request. */
  #note(text: string, context = ''): void {
    this.#tell(controllerPath, `${context}${text}`);
    this.steps.push(`     ${text}`);
  }
}
