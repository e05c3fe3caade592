/** Reads a fault plan from YAML or JSON. */
import { SingleDocument } from '../options/yaml-file.ts';
import { parseFaultPlan } from './core/parse-plan.ts';
import type { FaultPlan } from './core/plan.ts';
import { FaultPlanError } from './core/plan-error.ts';

/** Throws FaultPlanError, whose message names the line. */
export function readFaultPlan(text: string): FaultPlan {
  const refusal = (problem: string): Error => new FaultPlanError('', 'YAML', `a text that cannot be used: ${problem}`);
  const document = new SingleDocument(text, refusal).assertUnambiguous('put all steps into one list');
  try {
    parseFaultPlan(document.value);
  } catch (error: unknown) {
    // The actual value (`came`) can be the name of an unknown field, whose line is then the best one to report.
    if (error instanceof FaultPlanError && document.value !== undefined)
      error.message += ` (line ${document.lineOf(`${error.path}.${error.came}`)})`;
    throw error;
  }
  return document.value as unknown as FaultPlan;
}
