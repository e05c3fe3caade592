/** `threemaster faults`: runs fault plans against a cluster in another process. */

import { alignedColumns } from '../base/aligned-columns.ts';
import { describeKinds } from '../cluster/faults/core/entered-fault.ts';
import type { FaultPlan } from '../cluster/faults/core/plan.ts';
import { FaultPlanError } from '../cluster/faults/core/plan-error.ts';
import { readyFaultPlans } from '../cluster/faults/core/ready-plans.ts';
import { type FaultReport, faultProblem } from '../cluster/faults/core/report.ts';
import { readFaultPlan } from '../cluster/faults/plan-text.ts';
import { documentCharactersMax } from '../cluster/options/yaml-file.ts';
import { readTextFile } from '../platform/io/files/text-file.ts';
import { CommandError } from './command-error.ts';
import { ask, type CommandContext } from './control.ts';
import type { ControlCommand } from './core/control.ts';
import type { FaultsRequest } from './core/invocation.ts';
import type { OutputFormat } from './core/output-format.ts';
import { printResult } from './terminal.ts';

const readyPlans: ReadonlyMap<string, FaultPlan> = new Map(Object.entries(readyFaultPlans));

/** Lists the built-in plans. */
export function listFaultPlans({ terminal }: CommandContext, output: OutputFormat): number {
  const plans = [...readyPlans].map(([name, { description = '' }]) => ({ name, description }));
  const rows = plans.map(({ name, description }) => [name, description]);
  printResult(terminal, output, alignedColumns([['NAME', 'DESCRIPTION'], ...rows]), { plans });
  return 0;
}

export function listFaultKinds({ terminal }: CommandContext, output: OutputFormat): number {
  const kinds = describeKinds();
  const rows = kinds.map(({ name, help, fields }) => [
    name,
    fields.map((field) => (field.isNeeded ? field.name : `[${field.name}]`)).join(' '),
    help,
  ]);
  printResult(terminal, output, alignedColumns([['KIND', 'FIELDS', 'DESCRIPTION'], ...rows]), { kinds });
  return 0;
}

/** Runs a plan until all its faults have ended. Returns 0 only if every fault happened. */
export async function runFaultPlan(
  context: CommandContext,
  name: string,
  { plan: wanted, seed }: FaultsRequest,
  output: OutputFormat,
): Promise<number> {
  const found = await faultPlanNamed(wanted);
  return askForFaults(context, name, { type: 'runFaults', plan: seed === null ? found : { ...found, seed } }, output);
}

/** Returns when all faults have ended: 0 only if each of them happened. */
export async function askForFaults(
  context: CommandContext,
  name: string,
  command: Extract<ControlCommand, { readonly type: 'runFaults' | 'injectFault' }>,
  output: OutputFormat,
): Promise<number> {
  const report = (await ask(context, name, command)) as FaultReport;
  printResult(context.terminal, output, reportText(report), report);
  return report.faults.every((fault) => faultProblem(fault) === null) ? 0 : 1;
}

/** Resolves with a built-in plan or the plan in a file. */
export async function faultPlanNamed(wanted: string): Promise<FaultPlan> {
  return readyPlans.get(wanted) ?? planIn(wanted);
}

async function planIn(path: string): Promise<FaultPlan> {
  const text = await readTextFile(path, documentCharactersMax).catch((error: Error) => {
    const ready = [...readyPlans.keys()].join(', ');
    throw new CommandError(`${path} is neither a built-in plan (${ready}) nor a readable file: ${error.message}`);
  });
  try {
    return readFaultPlan(text);
  } catch (error) {
    throw error instanceof FaultPlanError ? new CommandError(`${path}: ${error.message}`) : error;
  }
}

function reportText({ faults, fromMs, seed }: FaultReport): string {
  const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
  const rows = faults.map(({ fault, targets, ...rest }) => [
    fault,
    targets.join(', ') || '-',
    seconds(rest.fromMs - fromMs),
    seconds(rest.untilMs - fromMs),
    faultProblem(rest) ?? rest.missed ?? '-',
  ]);
  return `${alignedColumns([['FAULT', 'TARGETS', 'FROM', 'UNTIL', 'PROBLEM'], ...rows])}\nseed ${seed}`;
}
