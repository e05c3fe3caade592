/**
 * pods/eviction: deletes a pod if its PodDisruptionBudget allows it. The status of the budget must allow at least one
 * disruption. This number is reduced before the pod is deleted. Models kubernetes
 * pkg/registry/core/pod/storage/eviction.go.
 */

import type { WallMs } from '../../../../base/brand.ts';
import { timestampSeconds } from '../../../../base/time.ts';
import { invalid } from '../../../../kubernetes/api/field-error.ts';
import { isJsonObject, type Mutable } from '../../../../kubernetes/api/json/json.ts';
import { isBeingDeleted, labelsOf, nameOf, namespaceOf } from '../../../../kubernetes/api/object-meta.ts';
import { treeOf } from '../../../../kubernetes/api/object-tree.ts';
import type { DeleteOptions } from '../../../../kubernetes/api/request.ts';
import { compileLabelSelector, matchesLabels } from '../../../../kubernetes/api/selectors/label-selector.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import { badRequest, forbidden, invalidObject } from '../../../../kubernetes/api/status-errors.ts';
import { deleteOptions, writeOptions } from '../../../../kubernetes/http/options.ts';
import { type Condition, isConditionTrue, withCondition } from '../../../../kubernetes/kinds/condition.ts';
import { deleteOptionsOfBody } from '../../../../kubernetes/kinds/delete-options.ts';
import { isTerminalPhase } from '../../../../kubernetes/kinds/pod/phase.ts';
import type { Pod } from '../../../../kubernetes/kinds/pod/types.ts';
import type {
  PodDisruptionBudget,
  PodDisruptionBudgetStatus,
} from '../../../../kubernetes/kinds/poddisruptionbudget/strategy.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { admitted, mutated } from '../../admission/dynamic-admission.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { bodyOf, type Call, decodeBodyAs } from '../../objects/calls/call.ts';
import { completeJson, type HandlerResult } from '../../objects/calls/handler-result.ts';
import { type ChangeTarget, change, type Decision } from '../../objects/changes/change.ts';
import { disruptedPodsMax, evictionAttemptsMax } from '../../objects/limits.ts';
import type { RequestEnvironment } from '../environment.ts';
import { createdStatus } from './binding.ts';
import { placeInNamespace } from './create.ts';
import { checkPreconditions, deleteObject } from './delete.ts';
import { readEntry } from './get.ts';
import { unaskedTarget } from './update.ts';

const budgetResource = { group: 'policy', version: 'v1', resource: 'poddisruptionbudgets' };
const evictionKind = { group: 'policy', version: 'v1', kind: 'Eviction' };
const unsafeOption = 'ignoreStoreReadErrorWithClusterBreakingPotential';
const idleStatus: PodDisruptionBudgetStatus = { disruptionsAllowed: 0, currentHealthy: 0, desiredHealthy: 0 };
const violation = "Cannot evict pod as it would violate the pod's disruption budget.";
/** The client should wait this long if the controller has not processed the latest version of the budget. */
const unobservedRetrySeconds = 10;

export function* handleEviction(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const { isDryRun, fieldValidation } = writeOptions(call.request, 'CreateOptions');
  const body = bodyOf(call);
  if (!isJsonObject(body)) throw badRequest('the body of an eviction must be an object');
  // Older clients send policy/v1beta1, which has the same fields.
  const tree = { ...body, apiVersion: 'policy/v1', kind: 'Eviction' };
  const sent = decodeBodyAs(environment, call, evictionKind, tree, fieldValidation);
  placeInNamespace(sent, call.served, call.request.namespace);
  const subject = { operation: 'CREATE', kind: evictionKind, oldObject: null } as const;
  const object = yield* mutated(environment, call, { object: sent, ...subject });
  if (object.metadata.name !== call.request.name)
    throw badRequest('name in URL does not match name in Eviction object');
  const given = treeOf(object)['deleteOptions'];
  if (isJsonObject(given) && given[unsafeOption] === true) {
    const detail = 'can not be set for pod eviction, try after removing the option';
    throw invalidObject(evictionKind, call.request.name, [invalid(`deleteOptions.${unsafeOption}`, true, detail)]);
  }
  const options =
    given === undefined || given === null
      ? deleteOptions(call.request)
      : deleteOptionsOfBody(isJsonObject(given) ? { ...given, kind: 'DeleteOptions' } : given, environment.schemas);
  yield* admitted(environment, call, { object, ...subject });
  const target = unaskedTarget(call, options.isDryRun || isDryRun);
  for (let attempt = 1; !(yield* grantAndMark(environment, call, target, options)); attempt += 1) {
    if (attempt === evictionAttemptsMax) throw refused('The pod changes faster than it can be judged.', 0);
  }
  // Marking the pod has changed its resourceVersion, so only the uid can be compared now.
  const { uid } = options.preconditions;
  yield* deleteObject(environment, target, { ...options, preconditions: uid === undefined ? {} : { uid } });
  return completeJson(201, createdStatus);
}

/**
 * Takes a disruption from the budget if one is needed, and marks the pod. Returns false if the pod has changed in the
 * meantime and must be checked again.
 */
function* grantAndMark(
  environment: RequestEnvironment,
  call: Call,
  target: ChangeTarget,
  options: DeleteOptions,
): Flow<boolean> {
  const judged = yield* readEntry(environment, call);
  // Check the preconditions before the budget is changed.
  checkPreconditions(target.served, judged, judged.object, options);
  const pod = judged.object as Pod;
  const isGranted = !needsNoBudget(pod) && (yield* takeDisruption(environment, target, pod));
  let isStale = false;
  yield* change(environment, target, (current) => {
    checkPreconditions(target.served, current, current.object, options);
    isStale = !isGranted && current.revision !== judged.revision;
    return isStale ? { type: 'keep' } : markDisrupted(current, environment.stamp.wallMs);
  });
  return !isStale;
}

/** Returns whether a pod can be evicted without a look at its budget, because it is not running. */
function needsNoBudget(pod: Pod): boolean {
  const phase = pod.status?.phase ?? 'Pending';
  return isTerminalPhase(phase) || phase === 'Pending' || isBeingDeleted(pod);
}

/**
 * Takes one disruption from the budget that selects the pod. Returns false if none is needed, because the pod is not
 * ready. Throws StatusError TooManyRequests if the budget allows no disruption.
 */
function* takeDisruption(environment: RequestEnvironment, { fence, isDryRun }: ChangeTarget, pod: Pod): Flow<boolean> {
  const [entry, ...others] = budgetsOf(environment, pod);
  if (entry === undefined) return true;
  if (others.length > 0) {
    const message = 'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.';
    throw new StatusError(500, 'InternalError', message);
  }
  const served = environment.catalog.mustServe(budgetResource);
  const target = { served, namespace: entry.namespace, name: entry.name, fence, isDryRun };
  const changed = yield* change(environment, target, (current) =>
    decideDisruption(current, pod, environment.stamp.wallMs),
  );
  return changed.type === 'written';
}

function budgetsOf(environment: RequestEnvironment, pod: Pod): readonly CacheEntry[] {
  const { stored } = environment.catalog.mustServe(budgetResource);
  return environment.cache.entriesOf(stored, namespaceOf(pod)).filter((entry) => {
    const { spec } = entry.object as PodDisruptionBudget;
    return spec?.selector !== undefined && matchesLabels(compileLabelSelector(spec.selector), labelsOf(pod));
  });
}

function decideDisruption(current: CacheEntry, pod: Pod, wallMs: WallMs): Decision {
  const budget = current.object as PodDisruptionBudget;
  const status = budget.status ?? idleStatus;
  if (
    !isConditionTrue(pod.status?.conditions, 'Ready') &&
    mayGoUnready(budget.spec?.unhealthyPodEvictionPolicy, status)
  )
    return { type: 'keep' };
  checkBudget(budget, status);
  const left = status.disruptionsAllowed - 1;
  const disruptedPods = { ...status.disruptedPods, [nameOf(pod)]: timestampSeconds(wallMs) };
  const taken = { ...status, disruptedPods, disruptionsAllowed: left };
  const conditions = left > 0 ? status.conditions : withCondition(status.conditions, exhausted(budget, wallMs));
  const next = { ...budget, status: { ...taken, ...(conditions === undefined ? {} : { conditions }) } };
  return { type: 'write', object: next };
}

/**
 * Returns whether a pod that is not ready can be evicted without a disruption. This is the case if the other pods
 * satisfy the budget, or if the budget always allows it.
 */
function mayGoUnready(
  policy: string | undefined,
  { currentHealthy, desiredHealthy }: PodDisruptionBudgetStatus,
): boolean {
  return policy === 'AlwaysAllow' || (currentHealthy >= desiredHealthy && desiredHealthy > 0);
}

function checkBudget(budget: PodDisruptionBudget, status: PodDisruptionBudgetStatus): void {
  const name = nameOf(budget);
  if ((status.observedGeneration ?? 0) < (budget.metadata.generation ?? 0)) {
    throw refused(`The disruption budget ${name} is still being processed by the server.`, unobservedRetrySeconds);
  }
  const { disruptionsAllowed, desiredHealthy, currentHealthy, disruptedPods = {} } = status;
  if (disruptionsAllowed < 0) throw forbidden(budgetName, name, 'pdb disruptions allowed is negative');
  if (Object.keys(disruptedPods).length > disruptedPodsMax) {
    const cause = 'DisruptedPods map too big - too many evictions not confirmed by PDB controller';
    throw forbidden(budgetName, name, cause);
  }
  if (disruptionsAllowed > 0) return;
  throw refused(
    `The disruption budget ${name} needs ${desiredHealthy} healthy pods and has ${currentHealthy} currently`,
    0,
  );
}

const budgetName = { group: 'policy', resource: 'poddisruptionbudget' };

function refused(cause: string, retryAfterSeconds: number): StatusError {
  return new StatusError(429, 'TooManyRequests', violation, {
    causes: [{ reason: 'DisruptionBudget', message: cause }],
    ...(retryAfterSeconds > 0 ? { retryAfterSeconds } : {}),
  });
}

function exhausted({ metadata }: PodDisruptionBudget, wallMs: WallMs): Condition {
  return {
    type: 'DisruptionAllowed',
    status: 'False',
    observedGeneration: metadata.generation ?? 0,
    lastTransitionTime: timestampSeconds(wallMs),
    reason: 'InsufficientPods',
    message: '',
  };
}

/** Sets the pod's condition DisruptionTarget. */
function markDisrupted(current: CacheEntry, wallMs: WallMs): Decision {
  const pod = current.decode() as Pod;
  if (isConditionTrue(pod.status?.conditions, 'DisruptionTarget')) return { type: 'keep' };
  const conditions = withCondition(pod.status?.conditions, {
    type: 'DisruptionTarget',
    status: 'True',
    lastTransitionTime: timestampSeconds(wallMs),
    reason: 'EvictionByEvictionAPI',
    message: 'Eviction API: evicting',
  });
  (pod as Mutable<Pod>).status = { ...pod.status, conditions };
  return { type: 'write', object: pod };
}
