/**
 * The entry point of `why`, which explains the current state of an object: the cause, the steps that led to it, and
 * where the time went. The API server calls `explain` for the subresource `why`, with the evidence that it has
 * collected.
 */
import type { WallMs } from '../../base/brand.ts';
import { timestampMicros } from '../../base/time.ts';
import { isBeingDeleted } from '../../kubernetes/api/object-meta.ts';
import { findCondition } from '../../kubernetes/kinds/condition.ts';
import type { RememberedWrite } from '../../kubernetes/protocol/apiserver.ts';
import { type Evidence, isSameAddress, type KnownObject, type ObjectAddress, referenceOf } from './evidence.ts';
import { depthMax, stepsMax } from './limits.ts';
import { conditionsOf, join } from './pod-problem.ts';
import { problemOf } from './problem.ts';
import { type SpentTime, spentText, spentTime } from './spent-time.ts';
import { afterTimer, type Step, stepsOf } from './steps.ts';
import { actionOf, asksForDeletion, duration, trimmed, writerOf } from './wording.ts';

export interface WhyStep {
  /** The time in RFC 3339. */
  readonly time: string;
  /** Milliseconds since the first step. */
  readonly afterMs: number;
  /** Such as `you`, `scheduler` or `kubelet node-1`. Null if it is not known. */
  readonly who: string | null;
  readonly what: string;
  /** Such as `pod/web-1`. */
  readonly object: string;
  /** The resourceVersion that the step led to; null if it changed no object. */
  readonly revision: number | null;
  /** The resourceVersions of the changes that caused this step. */
  readonly because: readonly number[];
  /**
   * What delayed the step: `a wait` for a timer such as a grace period, or an error. Null if it followed immediately.
   */
  readonly after: string | null;
}

export interface Why {
  /** The cause, the steps and the timings as human-readable text. */
  readonly text: string;
  /** Such as `pod/web-1`. */
  readonly object: string;
  /** What keeps the object from being ready; null if nothing does. */
  readonly cause: string | null;
  readonly steps: readonly WhyStep[];
  /** Where the time went. Null if there are no steps. */
  readonly spent: SpentTime | null;
}

/** Longer texts do not move the column after them. */
const whatWidthMax = 60;
const unknown = 'unknown';
const noStore = 'the store has no leader, so the cluster accepts no changes';

const noStoreAdvice =
  'The store needs a majority of the masters. `threemaster status` says which are missing, and what to do.';

/** Returns the objects whose writes matter: the one in question, and those down to the one that has the cause. */
export function subjectsOf(evidence: Evidence, target: KnownObject): readonly KnownObject[] {
  const problem = problemOf(evidence, target);
  const below = problem === null ? newestBelow(evidence, target) : problem.path.slice(1);
  return [target, ...below];
}

/** `target` is null if the object does not exist. */
export function explain(
  evidence: Evidence,
  address: ObjectAddress,
  target: KnownObject | null,
  sinceMs: number | null,
): Why {
  const objects = target === null ? [] : subjectsOf(evidence, target);
  const problem = target === null ? null : problemOf(evidence, target);
  const steps = stepsOf(evidence, address, objects);
  const found = target === null ? lastWord(evidence, address) : (problem?.text ?? null);
  const cause = evidence.hasStore ? found : join(noStore, found ?? '');
  const spent = target === null ? null : spentTime(evidence, objects, steps);
  const startMs = steps[0]?.wallMs ?? 0;
  const recent = sinceMs === null ? steps : steps.filter((step) => step.wallMs >= evidence.nowMs - sinceMs);
  const shown = recent.map((step): WhyStep => whyStep(step, startMs));
  const headline = headlineOf(address, target, cause);
  const notes = evidence.silent.map(
    (server) => `${server} is not responding, so the writes that it handled are missing from this history.`,
  );
  if (!evidence.hasStore) notes.push(noStoreAdvice);
  const last = spent === null ? '' : spentText(spent);
  const text = [headline, ...tableOf(shown, new Set(steps.map(({ revision }) => revision))), ...notes, last]
    .filter((line) => line !== '')
    .join('\n');
  return { text: `${text}\n`, object: referenceOf(address), cause, steps: shown, spent };
}

/** Returns the newest object below each, down to a pod. */
function newestBelow(evidence: Evidence, target: KnownObject): readonly KnownObject[] {
  const found: KnownObject[] = [];
  for (let current: KnownObject | undefined = target; current.resource !== 'pods';) {
    current = evidence.ownedBy(current).find(({ resource }) => ['replicasets', 'jobs', 'pods'].includes(resource));
    if (current === undefined || found.length === depthMax || isSameAddress(current, target)) break;
    found.push(current);
  }
  return found;
}

/** Says what became of an object that does not exist. */
function lastWord({ writes, asker }: Evidence, address: ObjectAddress): string | null {
  const last = writes.findLast((write) => isSameAddress(write, address));
  if (last === undefined) return null;
  const who = writerOf(last, asker);
  if (last.action === 'refused') return `${who} ${actionOf(last)}`;
  const reported = writes.findLast((write) => isSameAddress(write, address) && reasonIn(write) !== null);
  const reason = reported === undefined ? null : reasonIn(reported);
  const why = reason === null ? '' : ` (${reason})`;
  const asked = writes.findLast((write) => isSameAddress(write, address) && asksForDeletion(write));
  if (last.action !== 'deleted' || asked === undefined) return `${who} ${actionOf(last)}${why}`;
  return `${writerOf(asked, asker)} requested its deletion${why}`;
}

/** Returns the reason that was written into the status of a pod before its end, such as `Evicted`. */
function reasonIn({ changes }: RememberedWrite): string | null {
  const found = changes.find(
    ({ path, to }) =>
      (path === 'status.reason' || path === 'status.conditions[DisruptionTarget].reason') && (to ?? '') !== '',
  );
  return found?.to ?? null;
}

function headlineOf(address: ObjectAddress, target: KnownObject | null, cause: string | null): string {
  const state = target === null ? 'does not exist' : stateOf(target);
  return `${referenceOf(address)} ${state}${cause === null ? '' : `: ${trimmed(cause)}`}.`;
}

interface Status {
  readonly phase?: string;
  readonly replicas?: number;
  readonly readyReplicas?: number;
  readonly updatedReplicas?: number;
}

function stateOf(known: KnownObject): string {
  const { spec = {}, status = {} } = known.object as {
    readonly spec?: { readonly replicas?: number };
    readonly status?: Status;
  };
  if (isBeingDeleted(known.object)) return 'is being deleted';
  if (known.resource === 'pods') {
    const isReady = findCondition(conditionsOf(known), 'Ready')?.status === 'True';
    const phase = status.phase ?? 'Pending';
    return phase === 'Running' && !isReady ? 'is Running, but not ready' : `is ${phase}`;
  }
  if (typeof spec.replicas === 'number') {
    const { readyReplicas = 0, replicas = 0, updatedReplicas = replicas } = status;
    const updated = updatedReplicas < replicas ? `, ${updatedReplicas} of ${replicas} up to date` : '';
    return `has ${readyReplicas} of ${spec.replicas} ready replicas${updated}`;
  }
  if (status.phase !== undefined) return `is ${status.phase}`;
  if (findCondition(conditionsOf(known), 'Failed')?.status === 'True') return 'has failed';
  if (findCondition(conditionsOf(known), 'Complete')?.status === 'True') return 'is complete';
  const ready = findCondition(conditionsOf(known), 'Ready') ?? findCondition(conditionsOf(known), 'Available');
  if (ready === undefined) return 'exists';
  return ready.status === 'True' ? `is ${ready.type}` : `is not ${ready.type}`;
}

function whyStep({ wallMs: atMs, ...step }: Step, startMs: number): WhyStep {
  return { time: timestampMicros(atMs as WallMs), afterMs: atMs - startMs, ...step };
}

/** `known`: the revisions that have a step. */
function tableOf(steps: readonly WhyStep[], known: ReadonlySet<number | null>): readonly string[] {
  const half = stepsMax / 2;
  const isLong = steps.length > stepsMax;
  const shown = isLong ? [...steps.slice(0, half), ...steps.slice(-half)] : steps;
  const whoWidth = Math.max(0, ...shown.map(({ who }) => (who ?? unknown).length));
  const whatWidth = Math.min(whatWidthMax, Math.max(0, ...shown.map(({ what }) => what.length)));
  const lines = shown.map(({ afterMs, who, what, revision, because, after }) => {
    const lost = because.every((each) => known.has(each)) ? '' : ' (no longer in the history)';
    const causes = because.length === 0 ? '' : `caused by ${because.join(', ')}${lost}`;
    const waited = after === null ? '' : `after ${after === afterTimer ? 'a timer expired' : after}`;
    const numbers = [revision === null ? '' : `revision ${revision}`, causes, waited]
      .filter((text) => text !== '')
      .join(', ');
    return `${timeText(afterMs)}  ${(who ?? unknown).padEnd(whoWidth)}  ${what.padEnd(whatWidth)}  ${numbers}`.trimEnd();
  });
  if (isLong) lines.splice(half, 0, `           (${steps.length - stepsMax} more steps)`);
  return lines;
}

function timeText(ms: number): string {
  return (ms < 600_000 ? `${(ms / 1_000).toFixed(3)} s` : duration(ms)).padStart(9);
}
