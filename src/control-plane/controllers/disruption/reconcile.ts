/**
 * Computes the status of a PodDisruptionBudget, above all how many pods may be evicted now. A pod whose eviction has
 * been granted counts as disrupted at once, even before its deletion is visible, for two minutes at most. Models
 * kubernetes pkg/controller/disruption/disruption.go.
 */

import { assert } from '../../../base/assert.ts';
import type { WallMs } from '../../../base/brand.ts';
import { parseTimestamp, timestampSeconds } from '../../../base/time.ts';
import { scaledValue } from '../../../kubernetes/api/int-or-string.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import {
  generationOf,
  isBeingDeleted,
  type KubeObject,
  nameOf,
  namespaceOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector, formatLabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { ApiOutcome, RequestSubject } from '../../../kubernetes/client/api-client.ts';
import { type Condition, withCondition } from '../../../kubernetes/kinds/condition.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type {
  PodDisruptionBudget,
  PodDisruptionBudgetStatus,
} from '../../../kubernetes/kinds/poddisruptionbudget/strategy.ts';
import type { ReconcileContext } from '../controller.ts';
import { evictionTimeoutMs, scaleRetryMs } from '../limits.ts';
import { type EventRecord, type Plan, plan, update } from '../plan.ts';
import { isReady } from '../pod-state.ts';
import { podDisruptionBudgetResource } from '../resources.ts';
import { type DisruptionObserved, type ExpectedScale, type ScaledOwner, scaleless } from './observe.ts';

interface Scale extends KubeObject {
  readonly spec?: { readonly replicas?: number };
}

interface Expectation {
  readonly expectedPods: number;
  readonly desiredHealthy: number;
}

/** Returns the requests for the scales of owners that are in no cache, if the budget depends on them. */
export function disruptionReads({ budget, scale }: DisruptionObserved): readonly RequestSubject[] {
  return needsScale(budget) && scale.type === 'known' ? scale.asked.map(({ subject }) => subject) : [];
}

export function reconcileDisruption({ budget, pods, scale }: DisruptionObserved, context: ReconcileContext): Plan {
  const { wallMs, responses } = context;
  const expectation = expectationOf(budget, pods, scale, responses);
  if (typeof expectation === 'string') return failSafe(budget, expectation, wallMs, responses.length > 0);
  const events: EventRecord[] = [];
  if (pods.length === 0) events.push(event(budget, 'Normal', 'NoPods', 'No matching pods found'));
  if (needsScale(budget) && scale.type === 'known' && scale.unmanaged.length > 0) {
    events.push(event(budget, 'Warning', 'UnmanagedPods', unmanagedMessage(budget)));
  }
  const disruptions = pendingDisruptions(budget, pods, wallMs, events);
  const currentHealthy = pods.filter(
    (pod) => !isBeingDeleted(pod) && !disruptions.has(nameOf(pod)) && isReady(pod),
  ).length;
  const { expectedPods, desiredHealthy } = expectation;
  const disruptionsAllowed = expectedPods <= 0 ? 0 : Math.max(0, currentHealthy - desiredHealthy);
  const isCount = Number.isSafeInteger(disruptionsAllowed) && disruptionsAllowed <= currentHealthy;
  assert(isCount, 'no more pods may be evicted than are healthy', { disruptionsAllowed, currentHealthy });
  const isAllowed = disruptionsAllowed > 0;
  const condition = allowedCondition(budget, isAllowed, isAllowed ? 'SufficientPods' : 'InsufficientPods', '', wallMs);
  const status: PodDisruptionBudgetStatus = {
    observedGeneration: generationOf(budget),
    ...(disruptions.size === 0 ? {} : { disruptedPods: Object.fromEntries(disruptions) }),
    disruptionsAllowed,
    currentHealthy,
    desiredHealthy,
    expectedPods,
    conditions: withCondition(budget.status?.conditions, condition),
  };
  const waits = [...disruptions.values()].map((time) => dueMs(time) - wallMs).filter((waitMs) => waitMs > 0);
  return statusPlan(budget, status, events, waits.length === 0 ? undefined : Math.min(...waits));
}

/** Returns how many pods are expected, and how many of them must stay healthy; an error message if that is unknown. */
function expectationOf(
  { spec }: PodDisruptionBudget,
  pods: readonly Pod[],
  scale: ExpectedScale,
  responses: readonly ApiOutcome[],
): Expectation | string {
  const { minAvailable, maxUnavailable } = spec;
  if (typeof minAvailable === 'number') return { expectedPods: pods.length, desiredHealthy: minAvailable };
  if (minAvailable === undefined && maxUnavailable === undefined) return { expectedPods: 0, desiredHealthy: 0 };
  if (scale.type === 'unknown') return scale.message;
  const asked = askedPods(scale.asked, responses);
  if (typeof asked === 'string') return asked;
  const expectedPods = scale.pods + asked;
  if (maxUnavailable !== undefined) {
    const unavailable = scaledValue(maxUnavailable, expectedPods, 'up') ?? 0;
    return { expectedPods, desiredHealthy: Math.max(0, expectedPods - unavailable) };
  }
  return { expectedPods, desiredHealthy: scaledValue(minAvailable ?? 0, expectedPods, 'up') ?? 0 };
}

/** Returns the sum of the replicas in the requested scales; an error message if one is missing. */
function askedPods(owners: readonly ScaledOwner[], responses: readonly ApiOutcome[]): number | string {
  let pods = 0;
  for (const [index, owner] of owners.entries()) {
    const replicas = replicasIn(owner, responses[index]);
    if (typeof replicas === 'string') return replicas;
    pods += replicas;
  }
  return pods;
}

function replicasIn({ uid, pod, subject }: ScaledOwner, response: ApiOutcome | undefined): number | string {
  const none = `found no controllers for pod ${JSON.stringify(pod)}`;
  if (response?.type === 'done')
    // The number of replicas of a custom resource may be a fraction.
    return uidOf(response.object) === uid ? Math.trunc((response.object as Scale).spec?.replicas ?? 0) : none;
  if (response?.type !== 'refused') return 'the API server did not respond';
  const { code, details, message = '' } = response.status;
  if (code !== 404) return message;
  const isObjectMissing = details?.name !== undefined;
  return isObjectMissing ? none : scaleless(subject.resource);
}

function needsScale({ spec }: PodDisruptionBudget): boolean {
  return spec.maxUnavailable !== undefined || typeof spec.minAvailable === 'string';
}

function unmanagedMessage({ spec }: PodDisruptionBudget): string {
  const selector = formatLabelSelector(compileLabelSelector(spec.selector));
  return (
    `Pods selected by this PodDisruptionBudget (selector: ${selector}) were found to be unmanaged. As a result, the status of the PDB ` +
    'cannot be calculated correctly, which may result in undefined behavior. To account for these pods please set ' +
    '".spec.minAvailable" field of the PDB to an integer value.'
  );
}

/**
 * Returns granted evictions of pods that are not being deleted yet, by name. Records an event for each that did not
 * happen in time.
 */
function pendingDisruptions(
  budget: PodDisruptionBudget,
  pods: readonly Pod[],
  nowMs: WallMs,
  events: EventRecord[],
): ReadonlyMap<string, string> {
  const pending = new Map<string, string>();
  const granted = budget.status?.disruptedPods ?? {};
  for (const pod of pods) {
    const time = granted[nameOf(pod)];
    if (time === undefined || isBeingDeleted(pod)) continue;
    if (dueMs(time) >= nowMs) pending.set(nameOf(pod), time);
    else {
      const label = `${namespaceOf(budget)}/${nameOf(budget)}`;
      const message = `Pod was expected by PDB ${label} to be deleted but it wasn't`;
      events.push({ object: pod, type: 'Warning', reason: 'NotDeleted', message });
    }
  }
  return pending;
}

function dueMs(time: string): number {
  return (parseTimestamp(time) ?? 0) + evictionTimeoutMs;
}

/** Allows no eviction, since the number of healthy pods is unknown. */
function failSafe(budget: PodDisruptionBudget, message: string, wallMs: WallMs, mustAskAgain: boolean): Plan {
  const known = budget.status ?? { disruptionsAllowed: 0, currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 };
  const condition = allowedCondition(budget, false, 'SyncFailed', message, wallMs);
  const conditions = withCondition(known.conditions, condition);
  const warning = event(
    budget,
    'Warning',
    'CalculateExpectedPodCountFailed',
    `Failed to calculate the number of expected pods: ${message}`,
  );
  return statusPlan(
    budget,
    { ...known, disruptionsAllowed: 0, conditions },
    [warning],
    mustAskAgain ? scaleRetryMs : undefined,
  );
}

function allowedCondition(
  budget: PodDisruptionBudget,
  isAllowed: boolean,
  reason: string,
  message: string,
  wallMs: WallMs,
): Condition {
  return {
    type: 'DisruptionAllowed',
    status: isAllowed ? 'True' : 'False',
    reason,
    message,
    observedGeneration: generationOf(budget),
    lastTransitionTime: timestampSeconds(wallMs),
  };
}

function event(object: PodDisruptionBudget, type: EventRecord['type'], reason: string, message: string): EventRecord {
  return { object, type, reason, message };
}

/**
 * Events are recorded only if the status changes. So a budget that matches no pods has one event, not one for each
 * reconcile.
 */
function statusPlan(
  budget: PodDisruptionBudget,
  status: PodDisruptionBudgetStatus,
  events: readonly EventRecord[],
  waitMs: number | undefined,
): Plan {
  const requeue = waitMs === undefined ? {} : { requeueAfterMs: waitMs + 1 };
  if (equalSemantic(budget.status, status)) return plan([], requeue);
  const next = { ...budget, status } as PodDisruptionBudget;
  return plan([[update(podDisruptionBudgetResource, next, 'status')]], { events, ...requeue });
}
