/**
 * Converts a single fault that a user has entered in the CLI or the dashboard, such as `kill leader for=3s`, into a
 * fault plan.
 */

import { readStrictYaml } from '../../../kubernetes/api/yaml/yaml-text.ts';
import { faultKinds } from './kinds.ts';
import { parseFaultPlan } from './parse-plan.ts';
import type { FaultPlan } from './plan.ts';
import { FaultPlanError, shown } from './plan-error.ts';
import { readTarget } from './targets.ts';

export interface EnteredFault {
  readonly kind: string;
  readonly target: string;
  /** Such as `for=3s`. */
  readonly fields: readonly string[];
}

export interface KindDescription {
  readonly name: string;
  readonly help: string;
  /** What the target must be. */
  readonly target: string;
  readonly fields: readonly { readonly name: string; readonly expected: string; readonly isNeeded: boolean }[];
}

export function describeKinds(): readonly KindDescription[] {
  return Object.entries(faultKinds).map(([name, { help, subject, needs, may }]) => {
    const fields = Object.entries({ ...needs, ...may }).map(([field, { expected }]) => {
      return { name: field, expected, isNeeded: field in needs };
    });
    return { name, help, target: subject.expected, fields };
  });
}

/** Returns a plan with this fault. Values are YAML, so that they can be numbers and lists. Throws FaultPlanError. */
export function planOfEnteredFault({ kind, target, fields }: EnteredFault): FaultPlan {
  const others = fields.map((field) => {
    const [, name, value] = /^([^=]+)=(.*)$/s.exec(field) ?? [];
    if (name === undefined) throw new FaultPlanError('steps[0]', 'fields such as for=3s', shown(field));
    return [name, valueOf(value ?? '')];
  });
  const plan = {
    steps: [Object.fromEntries([[kind, kind === 'partition' ? groupsOf(target) : valueOf(target)], ...others])],
  };
  parseFaultPlan(plan);
  return plan;
}

/**
 * Reads the groups of a partition as a plan has them (`[a, [b, c]]`), as the command `partition` takes them (`a b,c`),
 * or as reports print them (`a | b, c`).
 */
function groupsOf(text: string): unknown {
  const value = valueOf(text);
  if (Array.isArray(value)) return value;
  const groups = text.trim().split(text.includes('|') ? /\s*\|\s*/ : /(?<![,\s])\s+(?![,\s])/);
  // The selector in a target can have commas of its own.
  return groups.length < 2 ? text : groups.map((group) => (readTarget(group) ? group : group.split(/\s*,\s*/)));
}

function valueOf(text: string): unknown {
  const read = readStrictYaml(text);
  return read.type === 'read' ? read.value : text;
}
