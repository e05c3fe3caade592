/** Runs the fault plans of one run of `compare` beside its load, and describes the faults that happened. */

import type { Cluster } from '../../cluster/cluster.ts';
import { parseFaultPlan } from '../../cluster/faults/core/parse-plan.ts';
import type { FaultPlan } from '../../cluster/faults/core/plan.ts';
import type { FaultProgress, FaultReport, InjectedFault } from '../../cluster/faults/core/report.ts';
import { clientsIn } from '../../cluster/faults/core/site-clients.ts';
import { eachIn } from '../../cluster/faults/core/turns.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import { planTexts } from './core/experiment.ts';
import { type Regions, regionOf } from './core/regions.ts';
import type { DesignFault, DesignRun } from './core/run.ts';

export interface PlanResult {
  readonly plan: FaultPlan;
  readonly report: FaultReport;
}

/** Returns whether a plan hits each master or each site in turn, so that its length depends on the design. */
export function hasTurns(plan: FaultPlan): boolean {
  return parseFaultPlan(plan).steps.some(({ action }) => eachIn(action).length > 0);
}

/**
 * Runs a plan until `over` is aborted. The wait for the last replies takes longer in some designs, which must not give
 * them more faults. So a plan also ends when `late` is aborted, or else with the faults that are active then.
 */
export async function runPlan(
  cluster: Cluster,
  plan: FaultPlan,
  { late, over }: Readonly<Record<'late' | 'over', AbortSignal>>,
): Promise<PlanResult> {
  const ending = new AbortController();
  const active = new Set<number>();
  const endIfIdle = (): void => void (late.aborted && active.size === 0 && ending.abort());
  const onFault = ({ number, untilMs }: FaultProgress): void => {
    if (untilMs === null) active.add(number);
    else active.delete(number);
    endIfIdle();
  };
  late.addEventListener('abort', endIfIdle);
  over.addEventListener('abort', () => ending.abort());
  return { plan, report: await cluster.faults.run(plan, { signal: ending.signal, onFault }) };
}

/** Returns the faults that happened, with times since `startMs`, and the reasons of those that did not. */
export function faultsOf(
  results: readonly PlanResult[],
  regions: Regions,
  startMs: number,
): Required<Pick<DesignRun, 'faults' | 'prevented'>> {
  const words = results.flatMap(({ plan }) => planTexts(plan).map(({ name }) => name));
  const isAmbiguous = (name: string): boolean => words.indexOf(name) !== words.lastIndexOf(name);
  const faults = results.flatMap(({ plan, report }) => {
    const steps = planTexts(plan).map(({ name, details }) => (isAmbiguous(name) ? `${name}, ${details}` : name));
    return report.faults.flatMap((injected): readonly DesignFault[] => {
      const { fault, targets, fromMs, untilMs, prevented, step } = injected;
      const times = { fromMs: fromMs - startMs, untilMs: untilMs - startMs };
      const named = nameOf(steps[step] ?? fault, injected, regions);
      return prevented === null ? [{ fault, targets, ...named, ...times }] : [];
    });
  });
  return {
    faults: faults.toSorted((one, other) => one.fromMs - other.fromMs),
    prevented: results.flatMap(preventedOf),
  };
}

/** Puts the master or site whose turn it was into the words of a step. */
function nameOf(words: string, { targets }: InjectedFault, { members }: Regions): Pick<DesignFault, 'name' | 'isTurn'> {
  const [first = ''] = targets;
  const site = regionOf(members, memberOf(first)) ?? Object.keys(members).find((each) => clientsIn(each) === first);
  const name = words
    .replace('each site', () => `site ${site}`)
    .replace(/each master[^\s,\]]*/, () => (site === undefined ? first : `${first} in ${site}`));
  return name === words ? { name } : { name, isTurn: true };
}

function preventedOf({ plan, report: { faults, isAborted } }: PlanResult): readonly string[] {
  const unreached = parseFaultPlan(plan).steps.filter(
    ({ action, index }) => eachIn(action).length === 0 && !faults.some(({ step }) => step === index),
  );
  return [
    ...faults.flatMap(({ fault, prevented }) => (prevented === null ? [] : [`${fault}: ${prevented}`])),
    ...unreached.map(({ fault, index }) => `${fault}: the load ended before steps[${index}] was due`),
    ...(isAborted && hasTurns(plan) ? ['the turns that were left when the load ended. Leave out seconds'] : []),
  ];
}
