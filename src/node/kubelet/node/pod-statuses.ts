/**
 * Finds the pods whose statuses have to be written to the API server: those whose status has changed, and those whose
 * status another client has overwritten. The node lifecycle controller does that, for example: it marks the pods of a
 * node as not ready when the node seems to be gone. The writing itself is in status/status-flow.ts.
 * Models kubernetes pkg/kubelet/status/status_manager.go SetPodStatus and needsReconcile.
 */

import { mark } from '../../../base/marks.ts';
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import { uidOf } from '../../../kubernetes/api/object-meta.ts';
import { type Condition, findCondition } from '../../../kubernetes/kinds/condition.ts';
import type { ContainerStatus, Pod, PodStatus } from '../../../kubernetes/kinds/pod/types.ts';
import { hasHistory } from '../admission/managed-pod.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import type { KubeletLimits } from '../limits.ts';
import type { PodWorker } from '../pod/pod-worker.ts';
import { startingReason } from '../status/pod-status.ts';

const startingReasons: ReadonlySet<string> = new Set(Object.values(startingReason));

interface StatusRecord {
  /** The status that was last found to need writing; at first the one that the API has. */
  latest: PodStatus | undefined;
  wasDeletable: boolean;
  /** When a status that is waiting has to be written. */
  dueAtMs?: number | undefined;
  /** The resourceVersion that the last write led to; infinite before the first write. */
  writtenRevision: number;
  /** The latest resourceVersion at which the API showed another status than the worker's; 0: never. */
  overwrittenRevision: number;
}

export class PodStatuses {
  readonly #records = new Map<string, StatusRecord>();
  readonly #settlingMs: number;
  readonly #replacementMs: number;
  #changed = new Set<string>();

  constructor({
    statusSettlingMs,
    replacementSettlingMs,
  }: Pick<KubeletLimits, 'statusSettlingMs' | 'replacementSettlingMs'>) {
    this.#settlingMs = statusSettlingMs;
    this.#replacementMs = replacementSettlingMs;
  }

  add(pod: Pod): void {
    this.#records.set(uidOf(pod), {
      latest: pod.status,
      wasDeletable: false,
      // After a kubelet restart, the stored status may be current, so no write may ever follow. Count it as our last
      // write, so that a later overwrite is still repaired.
      writtenRevision: hasHistory(pod) ? Number(pod.metadata.resourceVersion ?? 0) : Number.POSITIVE_INFINITY,
      overwrittenRevision: 0,
    });
  }

  delete(uid: string): void {
    this.#records.delete(uid);
  }

  /**
   * Compares a pod's status with the one before; to be called after each sync of the pod. The status of a pod that is
   * starting or changes its image is soon outdated, so it waits for a while.
   */
  update(worker: PodWorker, pass: SyncPass): void {
    const record = this.#records.get(worker.uid);
    if (record === undefined) return;
    const { status, isDeletable } = worker;
    const isNewlyDeletable = isDeletable && !record.wasDeletable;
    if (!isNewlyDeletable && equalJson(record.latest ?? null, status ?? null)) return;
    const settlingMs = isNewlyDeletable ? 0 : this.#settlingOf(worker, record.latest);
    if (settlingMs > 0) {
      record.dueAtMs ??= pass.nowMs + settlingMs;
      if (pass.nowMs < record.dueAtMs) {
        pass.wakeAt(record.dueAtMs);
        return;
      }
    }
    record.dueAtMs = undefined;
    record.latest = status;
    record.wasDeletable = isDeletable;
    if (!worker.isRemoved) this.#changed.add(worker.uid);
  }

  /** Returns how long the worker's status waits; 0 if it is written at once. */
  #settlingOf({ status, containers, isEnding }: PodWorker, latest: PodStatus | undefined): number {
    if (isStarting(latest) && isStarting(status)) return this.#settlingMs;
    return containers.areReplaced && !isEnding && isWithoutError(status) ? this.#replacementMs : 0;
  }

  /**
   * Checks a pod from the API server's watch. If its status is newer than the kubelet's last write and differs from the
   * worker's, another client has overwritten it, and it is written again.
   */
  compare(worker: PodWorker, shown: Pod): void {
    const record = this.#records.get(worker.uid);
    if (record === undefined || !isOverwritten(worker, shown)) return;
    record.overwrittenRevision = Number(shown.metadata.resourceVersion ?? 0);
    this.#rewrite(worker.uid, record);
  }

  /** The same for the mirror pod of a static pod. */
  compareMirror(worker: PodWorker, mirror: Pod): void {
    if (isOverwritten(worker, mirror)) this.#changed.add(worker.uid);
  }

  /** A write of the pod's status led to this resourceVersion. */
  written(uid: string, revision: number): void {
    const record = this.#records.get(uid);
    if (record === undefined) return;
    record.writtenRevision = revision;
    this.#rewrite(uid, record);
  }

  /** Returns the uids of the pods whose statuses came to need writing since the last call. */
  takeChanged(): ReadonlySet<string> {
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }

  #rewrite(uid: string, { overwrittenRevision, writtenRevision }: StatusRecord): void {
    if (overwrittenRevision <= writtenRevision) return;
    mark('podStatusRepaired');
    this.#changed.add(uid);
  }
}

/** Tells whether a status only shows that the pod has not started yet. An error is no such status. */
function isStarting(status: PodStatus = {}): boolean {
  return (status.phase ?? 'Pending') === 'Pending' && isWithoutError(status);
}

function isWithoutError({ initContainerStatuses = [], containerStatuses = [] }: PodStatus = {}): boolean {
  const isFine = ({ state }: ContainerStatus): boolean =>
    state?.waiting === undefined || startingReasons.has(state.waiting.reason ?? '');
  return initContainerStatuses.every(isFine) && containerStatuses.every(isFine);
}

/** Tells whether the API contradicts the worker. Conditions that the kubelet does not own are left to others. */
function isOverwritten({ status: own = {}, isRemoved }: PodWorker, { status: shown = {} }: Pod): boolean {
  if (isRemoved) return false;
  const differs = ({ type, status, reason }: Condition): boolean => {
    const other = findCondition(shown.conditions, type);
    return other?.status !== status || other.reason !== reason;
  };
  return (
    (['phase', 'podIP', 'hostIP'] as const).some((field) => own[field] !== undefined && own[field] !== shown[field]) ||
    (own.conditions ?? []).some(differs) ||
    !equalJson(containerStates(own), containerStates(shown))
  );
}

function containerStates({ initContainerStatuses = [], containerStatuses = [] }: PodStatus): string[] {
  return [...initContainerStatuses, ...containerStatuses].map(
    ({ name, ready, restartCount, state = {} }) => `${name} ${ready} ${restartCount} ${Object.keys(state).join()}`,
  );
}
