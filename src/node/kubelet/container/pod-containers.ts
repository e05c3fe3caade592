/**
 * Holds the kubelet's records of one pod's containers, grouped by role (init and sidecar, main, ephemeral). The pod's
 * worker uses it to query and update them as a whole.
 */
import { assert } from '../../../base/assert.ts';
import type { WallMs } from '../../../base/brand.ts';
import type { Container, Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { RuntimeContainer, RuntimeFailure } from '../../../kubernetes/protocol/runtime.ts';
import type { Allocation } from '../allocation/pod-allocation.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import type { KubeletLimits } from '../limits.ts';
import {
  type ContainerRecord,
  forgetInstance,
  hasSucceeded,
  isRunning,
  lostInstance,
  newContainerRecord,
  observeInstance,
  ruledAction,
} from './container-record.ts';
import { isResizing } from './container-resize.ts';
import { restoreStatus } from './restore-status.ts';

export class PodContainers {
  /** Init containers and sidecars, in the order of the spec. */
  readonly init: readonly ContainerRecord[];
  readonly main: readonly ContainerRecord[];
  readonly #limits: KubeletLimits;
  #ephemeral: readonly ContainerRecord[] = [];

  constructor(pod: Pod, limits: KubeletLimits) {
    const { initContainers = [], containers } = pod.spec;
    this.#limits = limits;
    this.init = initContainers.map((spec) =>
      newContainerRecord(spec, spec.restartPolicy === 'Always' ? 'sidecar' : 'init', limits),
    );
    this.main = containers.map((spec) => newContainerRecord(spec, 'main', limits));
    this.update(pod);
    restoreStatus(this.all, pod.status);
  }

  /** Containers that were added for debugging, and are never restarted. */
  get ephemeral(): readonly ContainerRecord[] {
    return this.#ephemeral;
  }

  get all(): readonly ContainerRecord[] {
    return [...this.init, ...this.main, ...this.#ephemeral];
  }

  get areBusy(): boolean {
    return this.all.some(({ operation }) => operation !== null);
  }

  get areRunning(): boolean {
    return this.all.some(isRunning);
  }

  /** Some container is being replaced by one with another image. */
  get areReplaced(): boolean {
    return this.main.some(({ isReplaced }) => isReplaced);
  }

  /** Some container does not have its allocated resources yet. */
  get areResizing(): boolean {
    return this.#resizable.some(isResizing);
  }

  /** The error with which the runtime last failed to resize a container; null when there is none. */
  get resizeFailure(): RuntimeFailure | null {
    return this.#resizable.find(({ resizeFailure }) => resizeFailure !== null)?.resizeFailure ?? null;
  }

  /** The resources that the containers have, as far as that is known. */
  get actuated(): Allocation {
    return new Map(
      this.#resizable.flatMap(({ spec, actuated }) => (actuated === null ? [] : [[spec.name, actuated] as const])),
    );
  }

  forgetFailures(): void {
    for (const record of this.#resizable) record.resizeFailure = null;
  }

  get #resizable(): readonly ContainerRecord[] {
    return [...this.init.filter(({ role }) => role === 'sidecar'), ...this.main];
  }

  /** All main containers have ended with exit code 0. */
  get haveSucceeded(): boolean {
    return this.main.every(hasSucceeded);
  }

  find(name: string): ContainerRecord | undefined {
    return this.all.find(({ spec }) => spec.name === name);
  }

  /** Takes a new version of the spec, which can have other images and resources, and more ephemeral containers. */
  update({ spec }: Pod): void {
    const { ephemeralContainers = [] } = spec;
    const added = ephemeralContainers.filter(({ name }) => this.find(name) === undefined);
    this.#ephemeral = [...this.#ephemeral, ...added.map((each) => newContainerRecord(each, 'ephemeral', this.#limits))];
    const specs: readonly Container[] = [...(spec.initContainers ?? []), ...spec.containers, ...ephemeralContainers];
    for (const record of this.all) record.spec = specs.find(({ name }) => name === record.spec.name) ?? record.spec;
  }

  /** Takes all containers that the runtime has of this pod. Those that it does not list have ended. */
  observe(containers: readonly RuntimeContainer[], pass: SyncPass): void {
    for (const record of this.all) {
      const own = containers.filter(({ config }) => config.name === record.spec.name);
      for (const seen of own.toSorted((left, right) => left.config.attempt - right.config.attempt)) {
        observeInstance(record, seen, pass.nowMs, pass.wallMs);
      }
      for (const { id, config } of own) if (config.attempt < record.restartCount - 1) record.outdated.push(id);
      const { instance } = record;
      if (instance !== null && !own.some(({ id }) => id === instance.id)) lostInstance(record, pass.nowMs, pass.wallMs);
    }
  }

  /** True if a container's exit code has matched a restart rule with the action `RestartAllContainers`. */
  get wantStartOver(): boolean {
    return [...this.init, ...this.main].some((record) => ruledAction(record) === 'RestartAllContainers');
  }

  /** Lets all containers start again in the same sandbox, after they have stopped. */
  startOver(): void {
    assert(!this.areRunning, 'containers stop before they start over');
    for (const record of [...this.init, ...this.main]) record.startsOver = record.instance !== null;
  }

  /** Lets the init containers run again, in another sandbox. */
  forgetInit(): void {
    for (const record of this.init) if (record.role === 'init') forgetInstance(record);
  }

  /**
   * Abandons the container starts in progress. If the pod has a sandbox, pending create and start calls are still
   * awaited, because the containers that they produce must be stopped.
   */
  abandon(hasSandbox: boolean): void {
    for (const record of this.all) {
      if (record.operation?.type === 'image' || record.operation?.type === 'pull') record.operation = null;
      if (!hasSandbox) record.operation = null;
    }
  }

  /**
   * Marks containers of a pod that has ended as lost, if they should have run and there is no trace of them. Containers
   * after an init container that failed stay in the state waiting.
   * Models kubernetes pkg/kubelet/status/status_manager.go TerminatePod.
   */
  terminateUnstarted(isInitialized: boolean, pass: Pick<SyncPass, 'nowMs' | 'wallMs'>): void {
    const hasBegun = ({ instance, lastExit }: ContainerRecord): boolean => instance !== null || lastExit !== null;
    const begun = this.init.slice(0, Math.max(1, this.init.findLastIndex(hasBegun) + 1));
    const areMainDue = isInitialized || this.init.length === 0;
    for (const record of [...begun, ...(areMainDue ? this.main : [])]) {
      if (isRunning(record) || record.instance?.state === 'exited' || record.operation !== null) continue;
      if (record.role === 'init' && isInitialized) continue;
      markLost(record, pass.wallMs, pass.nowMs);
    }
  }
}

function markLost(record: ContainerRecord, finishedAtMs: WallMs, sinceMs: SyncPass['nowMs']): void {
  const exit = {
    containerId: '',
    exitCode: 137,
    reason: 'ContainerStatusUnknown',
    message: 'The container could not be located when the pod was terminated',
    startedAtMs: null,
    finishedAtMs,
  };
  record.instance = { state: 'exited', id: record.instance?.id ?? '', exit, sinceMs };
}
