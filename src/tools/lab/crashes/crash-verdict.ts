/** One run of a controller in the form of a stress run, which `again` can explain. */

import { controllerPath } from '../replay/places.ts';
import { bareVerdict, findingOf, type StressVerdict } from '../stress/verdict.ts';
import { type CrashPoint, scheduleText } from './crash-point.ts';
import type { CrashRun } from './crash-report.ts';

function crashClaim(points: readonly CrashPoint[]): string {
  return points.length === 0 ? 'it works if nothing goes wrong' : `it survives '${scheduleText(points)}'`;
}

/** `endMs` is the time of the last check. */
export function crashVerdict({ points, wrong }: CrashRun, seed: number, endMs: number): StressVerdict {
  const finding = findingOf('controller', crashClaim(points), wrong === null ? [] : [wrong]);
  const findings = [wrong === null ? finding : { ...finding, seen: [{ atMs: endMs, names: [controllerPath] }] }];
  return bareVerdict(findings, seed, endMs);
}
