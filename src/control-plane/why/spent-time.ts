/**
 * Computes the last line of the output of `why`: how the time until an object was ready divides into phases, such as
 * waiting for a node or pulling images. The phases add up to the whole.
 */
import { parseTimestamp } from '../../base/time.ts';
import { findCondition } from '../../kubernetes/kinds/condition.ts';
import type { Evidence, KnownObject, ObjectEvent } from './evidence.ts';
import { isSameAddress } from './evidence.ts';
import { conditionsOf } from './pod-problem.ts';
import { eventTime, type Step } from './steps.ts';

export interface SpentTime {
  readonly wholeMs: number;
  /** True if the object became ready. Otherwise it is still not ready, and the time is measured until now. */
  readonly isOver: boolean;
  /** The phases that the time was spent on, longest first. */
  readonly parts: readonly { readonly what: string; readonly ms: number }[];
}

interface Milestone {
  readonly atMs: number;
  /** What the time after this moment is spent on. */
  readonly what: string;
}

const rest = 'everything else';
const partsMax = 3;
/** How the text describes the parts whose names do not explain themselves. */
const partTexts: ReadonlyMap<string, string> = new Map([
  ['controllers', 'in controllers'],
  ['no node', 'waiting for a node'],
  ['image', 'pulling images'],
  ['not ready after its start', 'waiting for readiness'],
]);

/** `objects` is the chain from the object in question to the one with the cause, whose timeline is used. */
export function spentTime(
  evidence: Evidence,
  objects: readonly KnownObject[],
  steps: readonly Step[],
): SpentTime | null {
  const focus = objects.at(-1) ?? null;
  const first = beginning(evidence, objects, steps);
  if (first === undefined) return null;
  const isPod = focus?.resource === 'pods' && focus.group === '';
  const readyMs = isPod ? readyAt(evidence, focus) : null;
  const endMs = Math.max(first.wallMs, readyMs ?? evidence.nowMs);
  const turns = isPod ? turnsOfPod(evidence, focus) : turnsOfSteps(steps);
  return { wholeMs: endMs - first.wallMs, isOver: readyMs !== null, parts: partsOf(turns, first.wallMs, endMs) };
}

/**
 * Returns the step from which time is measured: the last uncaused edit before the newest object was created, because
 * that edit requested it. Older objects in the chain, such as a pod's node, can have a long unrelated history.
 */
function beginning({ timeOf }: Evidence, objects: readonly KnownObject[], steps: readonly Step[]): Step | undefined {
  const createdMs = timeOf(Math.max(...objects.map(({ createRevision }) => createRevision)));
  const edits = steps.filter(
    ({ revision, because, who, wallMs }) =>
      revision !== null && because.length === 0 && who !== null && createdMs !== null && wallMs <= createdMs,
  );
  return edits.at(-1) ?? steps[0];
}

/** Returns when a pod became ready for the first time; null if it never was. */
function readyAt(evidence: Evidence, pod: KnownObject): number | null {
  const write = evidence.writes.find(
    (each) =>
      isSameAddress(each, pod) &&
      each.revision > pod.createRevision &&
      each.changes.some(({ path, to }) => path === 'status.conditions[Ready].status' && to === 'True'),
  );
  if (write !== undefined) return evidence.timeOf(write.revision) ?? write.wallMs;
  const ready = findCondition(conditionsOf(pod), 'Ready');
  if (ready?.status !== 'True') return null;
  // This time has whole seconds, so it can lie before the creation.
  const createdMs = evidence.timeOf(pod.createRevision) ?? 0;
  return Math.max(createdMs, parseTimestamp(ready.lastTransitionTime ?? '') ?? 0);
}

function turnsOfPod(evidence: Evidence, pod: KnownObject): readonly Milestone[] {
  const turns: Milestone[] = [];
  const add = (revision: number, wallMs: number | null, what: string): void => {
    const atMs = evidence.timeOf(revision) ?? wallMs;
    if (atMs !== null) turns.push({ atMs, what });
  };
  const turn = (reported: ObjectEvent, what: string) => turns.push({ atMs: eventTime(evidence, pod, reported), what });
  add(pod.createRevision, parseTimestamp(pod.object.metadata.creationTimestamp ?? '') ?? null, 'no node');
  const bound = evidence.writes.find(
    (write) => isSameAddress(write, pod) && write.subresource === 'binding' && write.revision > pod.createRevision,
  );
  if (bound !== undefined) add(bound.revision, bound.wallMs, 'starting');
  for (const reported of evidence.eventsAbout(pod)) {
    const { reason, message } = reported;
    if (reason === 'Scheduled' && bound === undefined) turn(reported, 'starting');
    if (reason === 'Pulling' || (reason === 'Failed' && message.includes('image'))) turn(reported, 'image');
    if (reason === 'Pulled') turn(reported, 'starting');
    if (reason === 'Started') turn(reported, 'not ready after its start');
  }
  return turns;
}

/** Without a pod, the time before each step was spent on waiting for it. */
function turnsOfSteps(steps: readonly Step[]): readonly Milestone[] {
  return steps.map(({ wallMs }, index) => {
    const next = steps[index + 1];
    if (next === undefined) return { atMs: wallMs, what: 'since the last step' };
    const what = next.who === 'you' ? 'until your next step' : `until the next step of the ${next.who}`;
    return { atMs: wallMs, what: next.who === null ? rest : what };
  });
}

function partsOf(turns: readonly Milestone[], startMs: number, endMs: number): SpentTime['parts'] {
  const spent = new Map<string, number>();
  const sorted = [{ atMs: startMs, what: 'controllers' }, ...turns].sort((left, right) => left.atMs - right.atMs);
  for (const [index, { atMs, what }] of sorted.entries()) {
    const fromMs = Math.min(endMs, Math.max(startMs, atMs));
    const toMs = Math.min(endMs, Math.max(startMs, sorted[index + 1]?.atMs ?? endMs));
    spent.set(what, (spent.get(what) ?? 0) + toMs - fromMs);
  }
  const named = [...spent].filter(([what, ms]) => what !== rest && ms > 0).sort((left, right) => right[1] - left[1]);
  const shown = named.slice(0, partsMax).map(([what, ms]) => ({ what, ms }));
  const restMs = endMs - startMs - shown.reduce((sum, { ms }) => sum + ms, 0);
  return restMs > 0 ? [...shown, { what: rest, ms: restMs }] : shown;
}

/** Returns the sentence for people. The rounded parts also add up. */
export function spentText({ wholeMs, isOver, parts }: SpentTime): string {
  const unitMs = wholeMs < 1_000 ? 1 : wholeMs < 120_000 ? 100 : 1_000;
  const whole = Math.round(wholeMs / unitMs);
  const shares = parts.map(({ what, ms }) => ({ what, units: Math.floor(ms / unitMs), left: ms % unitMs }));
  let missing = whole - shares.reduce((sum, { units }) => sum + units, 0);
  for (const share of [...shares].sort((left, right) => right.left - left.left)) {
    if (missing <= 0) break;
    share.units += 1;
    missing -= 1;
  }
  const shown = (units: number): string =>
    unitMs === 1 ? `${units} ms` : unitMs === 100 ? `${(units / 10).toFixed(1)} s` : `${units} s`;
  const list = shares
    .filter(({ units }) => units > 0)
    .map(({ what, units }) => `${shown(units)} ${partTexts.get(what) ?? what}`);
  return list.length === 0 ? '' : `Of ${shown(whole)} ${isOver ? 'until Ready' : 'so far'}: ${list.join(', ')}.`;
}
