/**
 * Chooses the next KWOK Stage for a pod, and the delay before it is applied. A Stage is a rule that simulates one step
 * of a pod's lifecycle, such as patching its status to Running. If several match, one is picked at random by weight.
 * Models kwok pkg/utils/lifecycle Match and Delay.
 */

import type { WallMs } from '../../../base/brand.ts';
import { parseGoDuration } from '../../../base/go-duration.ts';
import type { Random } from '../../../base/random.ts';
import { parseTimestamp } from '../../../base/time.ts';
import type { Json } from '../../../kubernetes/api/json/json.ts';
import { annotationsOf, type KubeObject, labelsOf, type StringMap } from '../../../kubernetes/api/object-meta.ts';
import { treeOf } from '../../../kubernetes/api/object-tree.ts';
import { stageDelayMsMax, stageWeightMax } from './limits.ts';
import type { Query } from './query.ts';
import type { Stage, StageRequirement, StageSelector } from './stage.ts';

/**
 * Returns null when no stage matches. A stage of weight 0 is chosen only if all have weight 0; then all are equally
 * likely.
 */
export function chooseStage(stages: readonly Stage[], object: KubeObject, random: Random): Stage | null {
  const matching = stages.filter(({ selector }) => selector !== null && matches(selector, object));
  const [only] = matching;
  if (only === undefined || matching.length === 1) return only ?? null;
  const weighted = matching.map((stage) => ({ stage, weight: weightOf(stage, object) }));
  const known = weighted.filter(({ weight }) => weight !== null);
  const total = known.reduce((sum, { weight }) => sum + (weight ?? 0), 0);
  if (total === 0) return random.pick(known.length > 0 ? known : weighted).stage;
  let rest = random.integer(0, total - 1);
  for (const { stage, weight } of known) {
    rest -= weight ?? 0;
    if (rest < 0) return stage;
  }
  return only;
}

/** Returns after how many milliseconds the stage is played; 0 or more. */
export function delayOf({ delay }: Stage, object: KubeObject, nowMs: WallMs, random: Random): number {
  if (delay === null) return 0;
  const { duration, jitter } = delay;
  const durationMs = foundDuration(duration.query, duration.fallback, object, nowMs);
  if (durationMs === null) return 0;
  const jitterMs = jitter === null ? null : foundDuration(jitter.query, jitter.fallback, object, nowMs);
  if (jitterMs === null) return bounded(durationMs);
  if (jitterMs <= durationMs) return bounded(jitterMs);
  const fromMs = bounded(durationMs);
  return fromMs + random.fraction() * Math.max(0, bounded(jitterMs) - fromMs);
}

function bounded(delayMs: number): number {
  return Math.min(stageDelayMsMax, Math.max(0, delayMs));
}

function matches({ labels, annotations, requirements }: StageSelector, object: KubeObject): boolean {
  return (
    includes(labelsOf(object), labels) &&
    includes(annotationsOf(object), annotations) &&
    requirements.every((requirement) => isMet(requirement, object))
  );
}

function includes(found: StringMap, wanted: StringMap): boolean {
  return Object.entries(wanted).every(([name, value]) => found[name] === value);
}

function isMet({ query, operator, values }: StageRequirement, object: KubeObject): boolean {
  const found = query.find(treeOf(object)) ?? [];
  switch (operator) {
    case 'In':
      return found.some((value) => isAmong(value, values));
    case 'NotIn':
      return !found.some((value) => isAmong(value, values));
    case 'Exists':
      return found.some((value) => value !== null);
    case 'DoesNotExist':
      return found.every((value) => value === null);
  }
}

function isAmong(value: Json, values: ReadonlySet<string>): boolean {
  return value !== null && typeof value !== 'object' && values.has(String(value));
}

/**
 * Returns null if the object supplies a non-numeric weight. Such a stage is chosen only if all matching stages have
 * one.
 */
function weightOf({ weight }: Stage, object: KubeObject): number | null {
  const found = weight.query?.find(treeOf(object))?.[0];
  if (typeof found === 'number') return Math.min(stageWeightMax, Math.max(0, Math.trunc(found)));
  if (typeof found !== 'string') return Math.min(stageWeightMax, weight.fallback);
  return /^\d{1,15}$/.test(found) ? Math.min(stageWeightMax, Number(found)) : null;
}

/**
 * Returns the milliseconds that `query` finds in the object: a string that is a duration, or a timestamp, which counts
 * from now. An empty string gives null, and anything else the fallback.
 */
function foundDuration(query: Query | null, fallback: number | null, object: KubeObject, nowMs: WallMs): number | null {
  const found = query?.find(treeOf(object))?.[0];
  if (typeof found !== 'string') return fallback;
  if (found === '') return null;
  const momentMs = parseTimestamp(found);
  const durationMs = momentMs === undefined ? parseGoDuration(found) : momentMs - nowMs;
  return durationMs ?? fallback;
}
