/**
 * Keeps one pod on each node where a DaemonSet may run, and updates the pods from one template to the next. First
 * missing pods are created and surplus pods deleted on all nodes. Only then does an update take its next step.
 * Models kubernetes pkg/controller/daemon/daemon_controller.go and update.go.
 */

import { nextBackoffMs } from '../../../base/backoff.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import { isBeingDeleted, labelsOf, nameOf, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { DaemonSet } from '../../../kubernetes/kinds/daemonset/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ReconcileContext } from '../controller.ts';
import { type NameSource, unusedNames } from '../generated-name.ts';
import { daemonBurst, failedDaemonBackoffMaxMs, failedDaemonBackoffMinMs } from '../limits.ts';
import { claimWrites } from '../ownership.ts';
import { type ApiCall, create, type EventRecord, nothingToDo, type Plan, plan, remove, update } from '../plan.ts';
import {
  createdEvent,
  deletedEvent,
  podFailure,
  podFailureEvent,
  podFromTemplate,
  slowlyStarted,
} from '../pod-control.ts';
import { isStopped, nextAvailableInMs } from '../pod-state.ts';
import { controllerRevisionResource, daemonSetResource, podResource } from '../resources.ts';
import { prunedRevisions, type RevisionHistory, revisionHistory } from '../revision-history.ts';
import { nodeJudge, templateForNode } from './eligibility.ts';
import type { DaemonSetObserved } from './observe.ts';
import { hashLabel, type NodeSlot, placeChange, slotsOf, strandedPods, targetNode } from './placement.ts';
import { allowsSurge, updateStep } from './rolling-update.ts';
import { daemonSetStatus, isSameStatus } from './status.ts';

/**
 * The back-off after failed pods, by `uid/node` of the DaemonSet and the node, so that pods are not replaced in a tight
 * loop.
 */
export type Backoffs = Map<string, { readonly delayMs: number; readonly untilMs: MonotonicMs }>;

interface Change {
  readonly creations: readonly string[];
  readonly deletions: readonly Pod[];
  readonly events: readonly EventRecord[];
  readonly waitMs: number;
}

export function reconcileDaemonSet(observed: DaemonSetObserved, context: ReconcileContext<Backoffs>): Plan {
  const { daemonSet } = observed;
  if (isBeingDeleted(daemonSet)) return nothingToDo;
  if (selectsAll(daemonSet)) {
    const message = 'This daemon set is selecting all pods. A non-empty selector is required.';
    return plan([], { events: [{ object: daemonSet, type: 'Warning', reason: 'SelectingAll', message }] });
  }
  const pods = [...observed.pods.owned, ...observed.pods.adopted];
  // A pod whose containers have stopped is replaced at once. Its object is deleted too, because its name is never used
  // again.
  const present = pods.filter((pod) => !isStopped(pod));
  const stopped = pods.filter(isStopped);
  const slots = slotsOf(observed.nodes, present, nodeJudge(daemonSet));
  const history = historyOf(observed);
  const hash = history.updateRevision === null ? '' : (labelsOf(history.updateRevision)[hashLabel] ?? '');
  const { wallMs } = context;
  const status = daemonSetStatus(daemonSet, slots, { hash, collisionCount: history.collisionCount, wallMs });
  const isSame = isSameStatus(daemonSet.status, status);
  const head: readonly ApiCall[] = [
    ...claimWrites(daemonSet, podResource, observed.pods),
    ...claimWrites(daemonSet, controllerRevisionResource, observed.revisions),
    ...history.writes,
    ...(isSame ? [] : [update(daemonSetResource, { ...daemonSet, status } as DaemonSet, 'status')]),
  ];
  if (history.updateRevision === null) return plan([head]);
  const change = changeOf(observed, slots, hash, context);
  const nameFrom = unusedNames(pods, context.random);
  const made = change.creations.slice(0, daemonBurst).map((name) => daemonPod(daemonSet, name, hash, nameFrom));
  const doomed = change.deletions.slice(0, daemonBurst);
  const failure = podFailure(context);
  const waitMs = Math.min(change.waitMs, nextAvailableInMs(pods, daemonSet.spec.minReadySeconds ?? 0, wallMs));
  const groups = [
    head,
    [
      ...stopped.map((pod) => remove(podResource, pod, { gracePeriodSeconds: 0 })),
      ...doomed.map((pod) => remove(podResource, pod)),
    ],
    ...slowlyStarted(made.map((pod) => create(podResource, pod))),
    made.length + doomed.length === 0 ? pruned(observed, history, pods) : [],
  ];
  return plan(groups, {
    events: [
      ...(failure === null ? [] : [podFailureEvent(daemonSet, failure)]),
      ...change.events,
      ...made.map((pod) => createdEvent(daemonSet, pod)),
      ...doomed.map((pod) => deletedEvent(daemonSet, pod)),
    ],
    ...(waitMs === Number.POSITIVE_INFINITY ? {} : { requeueAfterMs: waitMs }),
  });
}

function historyOf({ daemonSet, revisions, isRevisionNameTaken }: DaemonSetObserved): RevisionHistory {
  const source = {
    owner: daemonSet,
    template: daemonSet.spec.template,
    hashLabel,
    collisionCount: daemonSet.status?.collisionCount ?? 0,
  };
  return revisionHistory(source, [...revisions.owned, ...revisions.adopted], isRevisionNameTaken);
}

function changeOf(
  observed: DaemonSetObserved,
  slots: readonly NodeSlot[],
  hash: string,
  context: ReconcileContext<Backoffs>,
): Change {
  const { daemonSet, nodes, pods } = observed;
  const surges = allowsSurge(daemonSet);
  const creations: string[] = [];
  const deletions: Pod[] = [...strandedPods(nodes, pods.owned)];
  const events: EventRecord[] = [];
  let waitMs = Number.POSITIVE_INFINITY;
  for (const slot of slots) {
    const { isMissing, finished, excess } = placeChange(slot, daemonSet, hash, surges, context.wallMs);
    if (isMissing) creations.push(slot.name);
    deletions.push(...excess);
    for (const pod of finished) {
      const leftMs = finishedInMs(daemonSet, pod, context);
      waitMs = leftMs > 0 ? Math.min(waitMs, leftMs) : waitMs;
      if (leftMs > 0) continue;
      deletions.push(pod);
      events.push(finishedEvent(daemonSet, pod));
    }
  }
  if (creations.length + deletions.length > 0 || daemonSet.spec.updateStrategy?.type === 'OnDelete') {
    return { creations, deletions, events, waitMs };
  }
  return { ...updateStep(daemonSet, slots, hash, context.wallMs), events, waitMs };
}

/** Returns the milliseconds until a failed pod is replaced: 0 for the first, then a back-off that doubles each time. */
function finishedInMs(daemonSet: DaemonSet, pod: Pod, { memory, monotonicMs }: ReconcileContext<Backoffs>): number {
  if (pod.status?.phase !== 'Failed') return 0;
  const key = `${uidOf(daemonSet)}/${targetNode(pod)}`;
  const known = memory.get(key);
  if (known !== undefined && known.untilMs > monotonicMs) return known.untilMs - monotonicMs;
  const isForgotten = known === undefined || monotonicMs - known.untilMs > 2 * failedDaemonBackoffMaxMs;
  const delayMs = nextBackoffMs(isForgotten ? 0 : known.delayMs, failedDaemonBackoffMinMs, failedDaemonBackoffMaxMs);
  memory.set(key, { delayMs, untilMs: (monotonicMs + delayMs) as MonotonicMs });
  return 0;
}

function finishedEvent(daemonSet: DaemonSet, pod: Pod): EventRecord {
  const label = `${namespaceOf(pod)}/${nameOf(pod)} on node ${targetNode(pod)}`;
  return pod.status?.phase === 'Failed'
    ? {
        object: daemonSet,
        type: 'Warning',
        reason: 'FailedDaemonPod',
        message: `Found failed daemon pod ${label}, will try to kill it`,
      }
    : {
        object: daemonSet,
        type: 'Normal',
        reason: 'SucceededDaemonPod',
        message: `Found succeeded daemon pod ${label}, will try to delete it`,
      };
}

function daemonPod(daemonSet: DaemonSet, nodeName: string, hash: string, nameFrom: NameSource): Pod {
  const generateName = `${nameOf(daemonSet)}-`;
  const template = templateForNode(daemonSet.spec.template, nodeName);
  const pod = podFromTemplate(daemonSet, template, nameFrom(generateName), generateName);
  return { ...pod, metadata: { ...pod.metadata, labels: { ...pod.metadata.labels, [hashLabel]: hash } } };
}

/**
 * Deletes old revisions beyond the history limit. Revisions that pods still use are kept, but count toward the limit.
 */
function pruned({ daemonSet }: DaemonSetObserved, history: RevisionHistory, pods: readonly Pod[]): readonly ApiCall[] {
  const used = new Set(pods.map((pod) => labelsOf(pod)[hashLabel]));
  const limit = daemonSet.spec.revisionHistoryLimit ?? 10;
  const isUsed = (revision: RevisionHistory['others'][number]): boolean => used.has(labelsOf(revision)[hashLabel]);
  return prunedRevisions(history, isUsed, Math.max(0, limit - history.others.filter(isUsed).length));
}

function selectsAll({ spec }: DaemonSet): boolean {
  const { matchLabels = {}, matchExpressions = [] } = spec.selector ?? {};
  return Object.keys(matchLabels).length === 0 && matchExpressions.length === 0;
}
