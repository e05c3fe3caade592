/**
 * Runs a controller from `defineController` for a `ControllerRun`: spawns its replicas, passes their requests to the
 * run, and kills or pauses the replica whose request a fault has hit.
 */

import { Subscription } from 'rxjs';
import { must } from '../../../base/assert.ts';
import { type ControllerGate, controllerGates } from '../../../cluster/actor-api/controllers/controller-gate.ts';
import type { ControllerDefinition } from '../../../cluster/actor-api/controllers/controller-types.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { takeoverMsOf } from '../../../cluster/options/timing.ts';
import type { ApiResponse, ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import { usualDownMs } from '../core/crash-point.ts';

export interface ReplicaOptions {
  readonly controller: ControllerDefinition<never>;
  readonly replicas?: number;
  readonly args?: unknown;
}

/** The ways to take down the sender of a request. `downMs` is the downtime that the fault names. */
export interface Downtimes {
  readonly crash: (downMs: number | undefined) => void;
  /** Resolves with the response to the request, which is sent at the end of the pause. */
  readonly pause?: (request: ResourceRequest, downMs: number | undefined) => Promise<ApiResponse>;
}

interface Run extends Omit<ControllerGate, 'call'> {
  reply(request: ResourceRequest, send: () => Promise<ApiResponse>, down: Downtimes): Promise<ApiResponse>;
  /** Sends a request for a paused replica, which would drop it if it noticed first that it has been deposed. */
  sendLate(request: ResourceRequest): Promise<ApiResponse>;
  onActive(): void;
  /** Takes the time for which the controller may not be working. */
  onDown(downMs: number): void;
  /** Calls a function later in the scope of the test, and not in that of the actor that has caused it. */
  after(delayMs: number, run: () => void): void;
}

export class Replicas {
  readonly #cluster: Cluster;
  readonly #options: ReplicaOptions;
  readonly #run: Run;
  readonly #names: readonly string[];
  /** A crash takes effect at once, although the kill takes a moment. */
  readonly #crashed = new Set<string>();
  readonly #running = new Subscription();

  constructor(cluster: Cluster, options: ReplicaOptions, run: Run) {
    const { controller, replicas = controller.leaderElection ? 3 : 1 } = options;
    this.#cluster = cluster;
    this.#options = options;
    this.#run = run;
    this.#names = Array.from({ length: replicas }, (_, index) => `${controller.name.slice(0, 61)}-${index}`);
  }

  get hasStandby(): boolean {
    return this.#options.controller.leaderElection && this.#names.length > 1;
  }

  /** The time after which another replica has taken over from a leader that has become silent. */
  get takeoverMs(): number {
    const { timing } = this.#cluster.inspection.options;
    return Math.max(takeoverMsOf(timing), timing.roleLeaseSeconds * 1_000 + usualDownMs);
  }

  async start(): Promise<void> {
    const { universe, events$ } = this.#cluster.inspection;
    controllerGates.set(must(universe, 'controllers are tested in simulation'), (path) =>
      this.#names.includes(path) ? this.#gateOf(path) : undefined,
    );
    this.#running.add(
      events$.subscribe((event) => {
        if (event.type !== 'actorFailed' || !this.#names.includes(event.fault.path)) return;
        const { path, error } = event.fault;
        this.#run.note(`${path} failed: ${error.name}: ${error.message}`);
      }),
    );
    const { controller, args } = this.#options;
    for (const name of this.#names) await this.#cluster.spawn(name, controller as ControllerDefinition, { args });
  }

  end(): void {
    this.#running.unsubscribe();
  }

  #gateOf(name: string): ControllerGate {
    const run = this.#run;
    const isCutOff = (): boolean => this.#running.closed || this.#crashed.has(name);
    const down: Downtimes = {
      crash: (downMs) => this.#crash(name, downMs),
      pause: (request, downMs) => this.#pause(name, request, downMs),
    };
    return {
      async call(request, send) {
        const response = isCutOff() ? null : await run.reply(request, send, down);
        return response === null || isCutOff() ? new Promise(() => {}) : response;
      },
      watchLagMs: (resource) => (isCutOff() ? 0 : run.watchLagMs(resource)),
      note(text) {
        if (isCutOff()) return;
        run.onActive();
        run.note(`${name} ${text}`);
      },
    };
  }

  /** A standby would end a downtime at once, so a fault that names one takes all replicas down. */
  #crash(name: string, downMs: number | undefined): void {
    const names = (downMs === undefined ? [name] : this.#names).filter((each) => !this.#crashed.has(each));
    const leaseMs = takeoverMsOf(this.#cluster.inspection.options.timing);
    this.#run.onDown((downMs ?? usualDownMs) + (this.#options.controller.leaderElection ? leaseMs : 0));
    if (names.length > 1) this.#run.note(`all replicas are down for ${downMs} ms`);
    for (const each of names) {
      this.#crashed.add(each);
      this.#later(0, async () => {
        await this.#cluster.kill(each);
        this.#later(downMs ?? usualDownMs, () => {
          this.#crashed.delete(each);
          this.#run.onActive();
          return this.#cluster.restart(each);
        });
      });
    }
  }

  #pause(name: string, request: ResourceRequest, downMs = 0): Promise<ApiResponse> {
    const pauseMs = Math.max(downMs, this.takeoverMs + usualDownMs);
    this.#run.onDown(pauseMs);
    return new Promise((resolve) =>
      this.#later(0, async () => {
        await this.#cluster.pause(name);
        this.#later(pauseMs, async () => {
          const response = await this.#run.sendLate(request);
          const outcome = response.status < 400 ? 'accepted' : `refused with status ${response.status}`;
          this.#run.note(`${name} continues, and its late request is ${outcome}`);
          this.#run.onActive();
          await this.#cluster.resume(name);
          resolve(response);
        });
      }),
    );
  }

  /** A step that fails is reported, because its fault may then be incomplete. The stop of the cluster also ends it. */
  #later(delayMs: number, step: () => Promise<unknown>): void {
    const report = (error: unknown): void => {
      if (!this.#running.closed) this.#run.note(`the lab could not complete the fault: ${String(error)}`);
    };
    this.#run.after(delayMs, () => this.#running.closed || void step().catch(report));
  }
}
