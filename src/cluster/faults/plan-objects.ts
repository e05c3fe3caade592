/**
 * Runs the fault plans that clients create as FaultPlan objects in the Kubernetes API (the option `serveFaultPlans`).
 * Each plan runs once, from its creation, and its faults end if it is deleted. Its status and Events say what was done.
 */
import type { Subscription } from 'rxjs';
import { type KubeObject, nameOf, uidOf } from '../../kubernetes/api/object-meta.ts';
import { StatusError } from '../../kubernetes/api/status.ts';
import { isNotFound } from '../../kubernetes/api/status-errors.ts';
import type { CustomResourceDefinition } from '../../kubernetes/kinds/customresourcedefinition/types.ts';
import type { EventRecorder } from '../../kubernetes/kinds/event/event-recorder.ts';
import type { ApiClient } from '../api/api-client.ts';
import { waitForObject } from '../api/waits.ts';
import type { ClusterFabric } from '../fabric/cluster-fabric.ts';
import type { FaultPlan } from './core/plan.ts';
import { FaultPlanError } from './core/plan-error.ts';
import { faultPlanDefinition, faultPlanResource } from './core/plan-objects/definition.ts';
import { eventsOf } from './core/plan-objects/plan-events.ts';
import {
  type FaultPlanStatus,
  finishedStatus,
  refusedStatus,
  runningStatus,
  type ToWall,
} from './core/plan-objects/plan-status.ts';
import { type FaultProgress, faultProblem } from './core/report.ts';
import type { FaultPlans } from './fault-plans.ts';
import { StatusWriter } from './status-writer.ts';

export interface PlanObjectsSources {
  readonly api: ApiClient;
  readonly fabric: ClusterFabric;
  readonly plans: Pick<FaultPlans, 'run'>;
  readonly recorder: EventRecorder;
  readonly nodes: () => readonly string[];
  /** Called for errors that are not StatusErrors, which are bugs. */
  readonly onError: (error: Error) => void;
}

interface PlanObject extends KubeObject {
  readonly spec: FaultPlan;
  readonly status?: FaultPlanStatus;
}

const definitionName = `customresourcedefinition/${faultPlanResource}`;

export class PlanObjects {
  readonly #sources: PlanObjectsSources;
  /** The runs by the uid of their object. */
  readonly #running = new Map<string, AbortController>();
  #watch: Subscription | undefined;
  #isOver = false;

  constructor(sources: PlanObjectsSources) {
    this.#sources = sources;
  }

  /** Serves the kind FaultPlan, and runs new plans. Resolves when clients can create them. */
  async start(): Promise<void> {
    const { api, fabric } = this.#sources;
    await api.apply(faultPlanDefinition());
    await waitForObject(api, fabric, definitionName, 'Established');
    this.#watch = api.watch$<PlanObject>(faultPlanResource).subscribe((change) => {
      // After a gap in the watch, a plan that was deleted and created again can arrive as an update.
      const isReplaced = change.type === 'updated' && uidOf(change.old) !== uidOf(change.object);
      if (isReplaced || change.type === 'deleted')
        this.#running.get(uidOf(isReplaced ? change.old : change.object))?.abort();
      if (isReplaced || change.type === 'added') this.#take(change.object);
    });
  }

  /** Takes the kind out of the API, if an earlier start of the cluster served it. The plans are kept. */
  async withdraw(): Promise<void> {
    const { api } = this.#sources;
    try {
      const { spec } = await api.get<CustomResourceDefinition>(definitionName);
      if (!spec.versions.some(({ served }) => served)) return;
      await api.patch(definitionName, {
        spec: { versions: spec.versions.map((version) => ({ ...version, served: false })) },
      });
    } catch (error: unknown) {
      if (!isNotFound(error)) throw error;
    }
  }

  /** Starts no more plans. `FaultPlans.stop` ends those that run. */
  stop(): void {
    this.#isOver = true;
    this.#watch?.unsubscribe();
  }

  #take(plan: PlanObject): void {
    const { startTime, completionTime } = plan.status ?? {};
    if (completionTime !== undefined) return;
    const done = startTime === undefined ? this.#run(plan) : this.#interrupt(plan);
    void done.catch((error: Error) => {
      if (!this.#isOver) this.#sources.onError(error);
    });
  }

  /** The cluster was stopped while the plan ran. Faults do not outlive the cluster. */
  async #interrupt(plan: PlanObject): Promise<void> {
    const writer = this.#writerOf(plan);
    writer.write(finishedStatus({ faults: [], isAborted: true }, this.#sources.fabric.wallMs()));
    await writer.settled();
  }

  async #run(plan: PlanObject): Promise<void> {
    const { fabric, plans } = this.#sources;
    const abort = new AbortController();
    this.#running.set(uidOf(plan), abort);
    const startMs = fabric.wallMs();
    const offsetMs = startMs - fabric.trueMs();
    const toWall: ToWall = (clusterMs) => (clusterMs + offsetMs) as typeof startMs;
    const writer = this.#writerOf(plan);
    const faults: FaultProgress[] = [];
    const status = (): FaultPlanStatus => runningStatus(faults, startMs, toWall);
    writer.write(status());
    const onFault = (fault: FaultProgress): void => {
      faults[fault.number] = fault;
      writer.write(status());
      if (fault.untilMs === null || faultProblem(fault) !== null) void this.#tell(plan, fault);
    };
    try {
      const report = await plans.run(plan.spec, { signal: abort.signal, onFault });
      writer.write({ ...status(), ...finishedStatus(report, fabric.wallMs()) });
    } catch (error: unknown) {
      // Admission has checked the plan, but not whether its members exist.
      if (!(error instanceof FaultPlanError)) throw error;
      writer.write({ ...status(), ...refusedStatus(error.message, fabric.wallMs()) });
    } finally {
      this.#running.delete(uidOf(plan));
    }
    await writer.settled();
  }

  #writerOf(plan: PlanObject): StatusWriter {
    return new StatusWriter(this.#sources, `${faultPlanResource}/${nameOf(plan)}`, uidOf(plan), () => this.#isOver);
  }

  /** Events are lost if the cluster cannot write them. The status has the same facts. */
  async #tell(plan: PlanObject, fault: FaultProgress): Promise<void> {
    const { api, fabric, recorder, nodes } = this.#sources;
    try {
      for (const occurrence of eventsOf(plan, fault, nodes())) {
        const write = recorder.record(occurrence, fabric.wallMs());
        if (write === null) continue;
        const { namespace, name, event, patch } = write;
        const create = (): Promise<unknown> => api.create(event, { namespace });
        const recreate = (error: unknown): Promise<unknown> => (isNotFound(error) ? create() : Promise.reject(error));
        await (patch === null ? create() : api.patch(`event/${name}`, patch, { namespace }).catch(recreate));
      }
    } catch (error: unknown) {
      if (!(error instanceof StatusError) && !this.#isOver) this.#sources.onError(error as Error);
    }
  }
}
