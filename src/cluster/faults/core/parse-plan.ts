/** Checks a fault plan, and converts it into a form that can be run. */

import type { PlannedAction } from './actions.ts';
import { choicesOf } from './actions.ts';
import type { Form } from './forms.ts';
import {
  exclusiveFields,
  planFields,
  requestTimingFields,
  storedPlanFields,
  thatRequest,
  timingFields,
} from './forms.ts';
import { type FaultName, type Fields, faultKinds, faultNames } from './kinds.ts';
import { planFaultsMax } from './limits.ts';
import { FaultPlanError, shown } from './plan-error.ts';
import type { Trigger } from './triggers.ts';

/** The moment from which the times of a step count. */
type Anchor =
  | { readonly type: 'start' }
  | { readonly type: 'moment'; readonly moment: Trigger }
  | { readonly type: 'message'; readonly number: number }
  | { readonly type: 'step'; readonly step: number };

export interface PlannedStep {
  /** The index in the plan, from 0. */
  readonly index: number;
  readonly fault: FaultName;
  readonly action: PlannedAction;
  readonly anchor: Anchor;
  readonly atMs: number;
  readonly times: number;
  /** The number of occurrences of its trigger that the step ignores. */
  readonly skip: number;
  /** False if the step ignores its trigger while its previous fault lasts. */
  readonly overlaps: boolean;
  /** The time between two faults. Null if the step does not repeat by time. */
  readonly everyMs: number | null;
  /** The faults begin at random times within this time. Null if their times are not random. */
  readonly withinMs: number | null;
  /** How long the fault lasts. Null for permanent changes. */
  readonly forMs: number | null;
  /** What ends the fault before that time, or null. */
  readonly until: Trigger | null;
  /** The action of each fault, if the targets take turns. turns.ts adds it when the plan begins. */
  readonly turns?: readonly PlannedAction[];
}

export interface PlannedFaults {
  readonly seed: number;
  readonly maxWaitMs: number;
  readonly steps: readonly PlannedStep[];
  readonly warnings: readonly string[];
}

type Values = Readonly<Record<string, unknown>>;

const timeoutMsDefault = 30_000;
const likelySecondsMax = 60;

/** Throws FaultPlanError for the first error. */
export function parseFaultPlan(plan: unknown): PlannedFaults {
  const { steps, ...rest } = objectAt(plan, '');
  const fields = readFields(rest, '', storedPlanFields, [...Object.keys(planFields), 'steps']);
  if (!Array.isArray(steps) || steps.length === 0) throw new FaultPlanError('steps', 'a list of steps', shown(steps));
  const names = steps.map((step: unknown) => (step as Values | null)?.['name']);
  const planned = steps.map((step: unknown, index) => parseStep(objectAt(step, `steps[${index}]`), index, names));
  const faults = planned.reduce((sum, { times }) => sum + times, 0);
  if (faults > planFaultsMax) throw new FaultPlanError('steps', `at most ${planFaultsMax} faults`, String(faults));
  return {
    seed: (fields['seed'] as number | undefined) ?? 1,
    maxWaitMs: ((fields['timeout'] ?? fields['patience']) as number | undefined) ?? timeoutMsDefault,
    steps: planned,
    warnings: unitWarnings(steps),
  };
}

/** Returns a warning for the first number that looks like seconds. */
function unitWarnings(steps: readonly Values[]): readonly string[] {
  for (const [index, step] of steps.entries()) {
    for (const name of ['for', 'at', 'every', 'within']) {
      const value = step[name];
      if (typeof value !== 'number' || value === 0 || value > likelySecondsMax) continue;
      return [`steps[${index}].${name} is ${value}, which means ${value} ms. Write ${value}s or ${value}ms`];
    }
  }
  return [];
}

function objectAt(value: unknown, path: string): Values {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Values;
  throw new FaultPlanError(path, path === '' ? 'an object with steps' : 'an object', shown(value));
}

function parseStep(step: Values, index: number, names: readonly unknown[]): PlannedStep {
  const path = `steps[${index}]`;
  const fault = faultOf(step, path);
  const { subject, needs, may, instantFor, ofRequest, action } = faultKinds[fault];
  if (ofRequest !== undefined && thatRequest.check(step[fault]) === null) {
    const allowed = { ...requestTimingFields, [fault]: thatRequest, ...ofRequest.needs };
    const given = readFields(step, path, allowed, Object.keys(allowed));
    requireFields(given, path, ofRequest.needs);
    const single = ofRequest.action(given as never);
    return { index, fault, action: single, ...timingOf(given, path, index, names), forMs: single.delayMs };
  }
  const fields = { ...timingFields, [fault]: subject, ...needs, ...may };
  const values = readFields(step, path, fields, Object.keys(fields));
  const isInstant = instantFor?.check(step[fault]) === null;
  if (!isInstant) requireFields(values, path, needs);
  const { run, of } = values;
  if (fault === 'slow' && (run as number) >= (of as number))
    throw new FaultPlanError(`${path}.run`, `a duration shorter than ${shown(step['of'])}`, shown(step['run']));
  const planned = action(values[fault] as never, values as never);
  if (values['when'] === undefined && choicesOf(planned).some(({ type }) => type === 'concerned'))
    throw new FaultPlanError(`${path}.when`, "the trigger that 'that member' refers to", 'nothing');
  const each = choicesOf(planned).filter(({ type }) => type === 'each');
  if (each.length > 0) checkTurns(values, path, each.length);
  // The number of turns is known only when the plan begins.
  const timing = each.length > 0 ? { times: 1, ...values } : values;
  return { index, fault, action: planned, ...timingOf(timing, path, index, names) };
}

function checkTurns(values: Values, path: string, targets: number): void {
  if (targets > 1) throw new FaultPlanError(path, "only one target that begins with 'each'", String(targets));
  if (values['every'] === undefined)
    throw new FaultPlanError(`${path}.every`, "the time between the faults of a target with 'each'", 'nothing');
  const other = ['times', 'when'].find((name) => values[name] !== undefined);
  if (other !== undefined) throw new FaultPlanError(path, `${other} or a target with 'each'`, 'both');
}

function requireFields(values: Values, path: string, needs: Fields): void {
  for (const [name, { expected }] of Object.entries(needs))
    if (values[name] === undefined) throw new FaultPlanError(`${path}.${name}`, expected, 'nothing');
}

function faultOf(step: Values, path: string): FaultName {
  const named = faultNames.filter((name) => step[name] !== undefined);
  const [fault] = named;
  if (fault !== undefined && named.length === 1) return fault;
  const actual = named.length === 0 ? `only ${Object.keys(step).join(', ') || 'an empty step'}` : named.join(' and ');
  throw new FaultPlanError(path, `exactly one of the faults ${faultNames.join(', ')}`, actual);
}

/** Fields that are undefined count as absent. */
function readFields(
  values: Values,
  path: string,
  fields: Readonly<Record<string, Form<unknown>>>,
  known: readonly string[],
): Values {
  const read: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(values)) {
    if (value === undefined) continue;
    const form = Object.hasOwn(fields, name) ? fields[name] : undefined;
    if (form === undefined) throw new FaultPlanError(path, `one of the fields ${known.join(', ')}`, name);
    if (form.check(value) !== null) throw new FaultPlanError(join(path, name), form.expected, shown(value));
    read[name] = form.convert(value);
  }
  return read;
}

function join(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`;
}

function timingOf(
  values: Values,
  path: string,
  index: number,
  names: readonly unknown[],
): Omit<PlannedStep, 'index' | 'fault' | 'action'> {
  const { at = 0, when, after, times, every, within } = values;
  const excluded = exclusiveFields.find((pair) => pair.every((name) => values[name] !== undefined));
  if (excluded !== undefined) throw new FaultPlanError(path, `${excluded.join(' or ')}`, 'both');
  const repeats = every ?? within;
  if (times === undefined && repeats !== undefined)
    throw new FaultPlanError(`${path}.times`, 'the number of faults', 'nothing');
  if (times !== undefined && repeats === undefined && when === undefined) {
    throw new FaultPlanError(path, 'every, within or when together with times', 'none of them');
  }
  if (values['until'] !== undefined && values['for'] === undefined)
    throw new FaultPlanError(`${path}.for`, 'a maximum duration, which until requires', 'nothing');
  const dependent = ['skip', 'overlap'].find((name) => values[name] !== undefined);
  if (dependent !== undefined && when === undefined)
    throw new FaultPlanError(`${path}.when`, `the trigger that ${dependent} refers to`, 'nothing');
  const number = values['message'] as number | undefined;
  return {
    anchor:
      number === undefined
        ? anchorOf(when as Trigger | undefined, after as string | undefined, path, index, names)
        : { type: 'message', number },
    atMs: at as number,
    times: (times as number | undefined) ?? 1,
    skip: (values['skip'] as number | undefined) ?? 0,
    overlaps: values['overlap'] !== false,
    everyMs: (every as number | undefined) ?? null,
    withinMs: (within as number | undefined) ?? null,
    forMs: (values['for'] as number | undefined) ?? null,
    until: (values['until'] as Trigger | undefined) ?? null,
  };
}

/** A step can wait only for an earlier step, so that no step waits for itself. */
function anchorOf(
  when: Trigger | undefined,
  after: string | undefined,
  path: string,
  index: number,
  names: readonly unknown[],
): Anchor {
  if (when !== undefined) return { type: 'moment', moment: when };
  if (after === undefined) return { type: 'start' };
  const step = index === 0 ? -1 : names.lastIndexOf(after, index - 1);
  if (step !== -1) return { type: 'step', step };
  throw new FaultPlanError(`${path}.after`, 'the name of an earlier step', shown(after));
}
