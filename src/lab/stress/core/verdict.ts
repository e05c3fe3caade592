/**
 * The result of a stress run: figures for each workload, and findings. Each finding is an invariant that holds, is
 * violated, or could not be decided. Where a check was not applied, the verdict says why and how often.
 */

import { type FaultReport, faultProblem, type InjectedFault } from '../../../cluster/faults/core/report.ts';
import type { ServerVersions } from '../../../kubernetes/ports/server-catalog.ts';
import { type Conflict, conflictLines } from '../../checks/core/linearizability/conflict.ts';
import type { HistoryRecord } from '../../checks/core/linearizability/history.ts';
import { countText, profileNote, secondsText } from '../../reports/core/format.ts';
import { outcomeOf } from '../../reports/core/outcome.ts';
import type { TextReport } from '../../reports/core/report.ts';
import { type MeterReading, type OutcomeKind, outcomeText } from './meter.ts';
import { excerptOf, type SourceLine } from './source-line.ts';

export interface Finding {
  /** The name of the workload, or `cluster`. */
  readonly about: string;
  /** The invariant, such as `one holder at a time`. */
  readonly claim: string;
  readonly outcome: 'holds' | 'violated' | 'unknown';
  /** The violations, or the reason why the invariant could not be decided. */
  readonly details: readonly string[];
  /** The violations whose times are known, in order. */
  readonly seen?: readonly Sight[];
  /** For each history in `details` that is not linearizable, the operations that conflict. @internal */
  readonly conflicts?: readonly Conflict[];
}

/** The cases to which a check was not applied for one reason. */
export interface NotApplied {
  /** The check, as in a finding. It has no finding if it was not applied at all. */
  readonly about: string;
  readonly claim: string;
  readonly outcome: 'notApplied';
  /** Such as `kill of node-0 ends containers`. */
  readonly reason: string;
  /** The number of requests, changes, objects or specs that were left out, or 1 if the whole check was. */
  readonly count: number;
}

export type CheckResult = Finding | NotApplied;

export interface Sight {
  /** In cluster time. */
  readonly atMs: number;
  /** The keys, objects and values that the violation names. */
  readonly names: readonly string[];
  /** The values that a failed assertion has compared. @internal */
  readonly values?: readonly string[];
  /** The number of the offending message. Absent if the violation is not about a message. */
  readonly message?: number;
  /** The line of your code that threw the error or defined the invariant. */
  readonly source?: SourceLine | undefined;
  /** Present only for a liveness violation, in which something failed to happen. */
  readonly stuck?: Stuck;
}

export interface Stuck {
  /** Such as `pods/default/web`. Absent if a member is stuck rather than an object. */
  readonly object?: string | undefined;
  /** The path of the actor that is responsible for the next step. Absent if that is not known. */
  readonly debtor?: string | undefined;
  /** Further diagnostics from the cluster, such as the cause that `why` reports. */
  readonly notes: readonly string[];
}

export interface WorkloadFigures extends MeterReading {
  readonly workload: string;
  readonly clients: number;
}

/** A master at which requests queued up, because it was running only part of the time. */
export interface SlowMaster {
  readonly name: string;
  /** How long requests waited on average, in the worst second. */
  readonly waitMs: number;
  /** True if it was the store leader at that time, so that the requests of all clients waited for it. */
  readonly isLeader: boolean;
}

export interface StressVerdict extends TextReport {
  /** True if all invariants hold. */
  readonly ok: boolean;
  /** `unknown` means that no invariant is violated, but at least one could not be decided. */
  readonly outcome: 'ok' | 'violated' | 'unknown';
  /** The seed of the workloads' random choices. A simulated run with the same seed gives the same result. */
  readonly seed: number;
  /** The timing profile of the cluster. */
  readonly profile?: string;
  /** The versions of the real servers of pods in simulation. @internal */
  readonly servers?: ServerVersions;
  /** The duration of the load, in cluster time. */
  readonly seconds: number;
  readonly workloads: readonly WorkloadFigures[];
  readonly findings: readonly Finding[];
  /** What the checks left out, each with a reason and a count. */
  readonly notApplied: readonly NotApplied[];
  /** Masters that were slow, but not dead. */
  readonly slowMasters: readonly SlowMaster[];
  /** The report of the fault plan, or the result of the fault function. */
  readonly faults: unknown;
  /** Operations on keys that are not linearizable or could not be decided. With `keepHistory`, all operations. */
  readonly history: readonly HistoryRecord[];
  /** How the run has differed from one in a real cluster, even if the test accepts that. Absent if it has not. */
  readonly warning?: string;
}

const detailsShown = 5;
const claimsShown = 3;
const faultsShown = 20;

/** Returns a finding that holds if there are no violations. */
export function findingOf(about: string, claim: string, violations: readonly string[]): Finding {
  return { about, claim, outcome: violations.length === 0 ? 'holds' : 'violated', details: violations };
}

export function unknownFinding(about: string, claim: string, reason: string): Finding {
  return { about, claim, outcome: 'unknown', details: [reason] };
}

export function notApplied(about: string, claim: string, reason: string, count = 1): NotApplied {
  return { about, claim, outcome: 'notApplied', reason, count };
}

type Run = Omit<StressVerdict, 'ok' | 'outcome' | 'text'>;

/** Completes the verdict from figures and results. A violation takes precedence over an undecided claim. */
export function verdictOf(
  given: Omit<Run, 'findings' | 'notApplied'> & { readonly findings: readonly CheckResult[] },
): StressVerdict {
  const run = {
    ...given,
    findings: given.findings.filter((result) => result.outcome !== 'notApplied'),
    notApplied: given.findings.filter((result) => result.outcome === 'notApplied'),
  };
  const those = (outcome: Finding['outcome']) => run.findings.filter((finding) => finding.outcome === outcome);
  const outcome = outcomeOf(those('violated'), those('unknown'));
  return { ...run, ok: outcome === 'ok', outcome, text: textOf(run, outcome) };
}

/** Returns the verdict of a run without workloads, which has ended at this time. */
export function bareVerdict(findings: readonly CheckResult[], seed: number, endMs: number): StressVerdict {
  const nothing = { workloads: [], slowMasters: [], faults: undefined, history: [] };
  return verdictOf({ seed, seconds: endMs / 1_000, findings, ...nothing });
}

/** Adds what the user can do next. */
export function withAdvice(verdict: StressVerdict, advice: string): StressVerdict {
  return { ...verdict, text: `${verdict.text}\n${advice}` };
}

function textOf(run: Run, outcome: StressVerdict['outcome']): string {
  const head = `${outcome.toUpperCase()} after ${run.seconds.toFixed(1)} s, seed ${run.seed}`;
  const findings = run.findings.flatMap(({ about, claim, outcome: each, details, conflicts = [] }) => [
    `${(each === 'holds' ? each : each.toUpperCase()).padEnd(8)}  ${about}: ${claim}`,
    ...details
      .slice(0, detailsShown)
      .flatMap((detail, index) => [detail, ...conflictLines(conflicts[index])])
      .flatMap((text) => text.split('\n'))
      .map((line) => `            ${line}`.trimEnd()),
    ...(details.length > detailsShown ? [`            and ${details.length - detailsShown} more`] : []),
    ...exemptionLines(run.notApplied.filter((skip) => skip.about === about && skip.claim === claim)),
  ]);
  return [
    ...withFirstError(head, run.findings),
    ...run.workloads.map(figuresText),
    ...faultLines(run.faults),
    ...run.slowMasters.map((master) => `${'slow'.padEnd(10)}${slowText(master)}`),
    ...findings,
    ...skippedLines(run),
    ...(run.profile === undefined ? [] : [profileNote([run.profile])]),
  ].join('\n');
}

/** Lists the cases that a check with a finding has left out. */
function exemptionLines(exemptions: readonly NotApplied[]): readonly string[] {
  return Array.from(
    Map.groupBy(exemptions, ({ reason }) => reason),
    ([reason, same]) => `            ${countText(casesOf(same), 'case')} exempted: ${reason}`,
  );
}

function casesOf(some: readonly NotApplied[]): number {
  return some.reduce((sum, { count }) => sum + count, 0);
}

/** Checks of one workload that were not applied at all, and for the same reason, share their lines. */
function skippedLines({ findings, notApplied: all }: Run): readonly string[] {
  const skipped = all.filter(
    ({ about, claim }) => !findings.some((each) => each.about === about && each.claim === claim),
  );
  return [...Map.groupBy(skipped, ({ about, reason }) => `${about}\n${reason}`).values()].flatMap((group) => {
    const [first] = group as [NotApplied];
    const count = casesOf(group);
    const claims = group.slice(0, claimsShown).map(({ claim }) => claim);
    const rest = group.length > claimsShown ? [`and ${group.length - claimsShown} more`] : [];
    return [
      `${'skipped'.padEnd(10)}${first.about}: ${[...claims, ...rest].join('; ')}`,
      `            not applied ${count === 1 ? 'at all' : `in ${countText(count, 'case')}`}: ${first.reason}`,
    ];
  });
}

/** A report begins with the first error that has a line of the user. */
function withFirstError(head: string, findings: readonly Finding[]): readonly string[] {
  const sights = findings.flatMap(({ seen = [], details }) =>
    seen.map((sight, index) => ({ text: details[index], ...sight })),
  );
  const [first] = sights.filter(({ source }) => source !== undefined).toSorted((one, other) => one.atMs - other.atMs);
  return first === undefined ? [head] : [`${head}: ${first.text}`, ...excerptOf(first.source)];
}

/** Describes the faults of a fault plan. The result of a user's own function is not described. */
export function faultTexts(report: unknown): readonly (readonly [fault: string, start: string, effect: string])[] {
  const { faults, fromMs: startMs } = (report ?? {}) as Partial<FaultReport>;
  if (!Array.isArray(faults) || startMs === undefined) return [];
  return (faults as readonly InjectedFault[]).map(({ fault, targets, fromMs, untilMs, ...rest }) => {
    const { prevented } = rest;
    const remark = faultProblem(rest) ?? rest.missed;
    const end = remark === undefined ? '' : `, ${remark}`;
    const lasted = prevented === null ? `for ${secondsText(untilMs - fromMs)}${end}` : `prevented: ${prevented}`;
    return [[fault, ...targets].join(' '), `${secondsText(fromMs - startMs)} after the start`, lasted];
  });
}

function faultLines(report: unknown): readonly string[] {
  const lines = faultTexts(report).map((texts) => `${'fault'.padEnd(10)}${texts.join(', ')}`);
  const rest = lines.length - faultsShown;
  return [...lines.slice(0, faultsShown), ...(rest > 0 ? [`${' '.repeat(10)}and ${rest} more faults`] : [])];
}

export function slowText({ name, waitMs, isLeader }: SlowMaster): string {
  return `${name}${isLeader ? ', while it was the store leader' : ''}: requests waited ${ms(waitMs)} on average`;
}

/** Returns the figures of a workload as one line. */
function figuresText({ workload, rate, outcomes }: Omit<WorkloadFigures, 'clients'>): string {
  const { done, ...others } = outcomes;
  const times = done === undefined ? '' : ` (p50 ${ms(done.p50Ms)}, p99 ${ms(done.p99Ms)}, max ${ms(done.maxMs)})`;
  const rest = (Object.keys(others) as Exclude<OutcomeKind, 'done'>[]).map(
    (kind) => `, ${others[kind]?.count ?? 0} ${outcomeText(kind)}`,
  );
  return `${workload.padEnd(9)} ${done?.count ?? 0} done, ${rate.toFixed(1)}/s${times}${rest.join('')}`;
}

function ms(value: number): string {
  return `${value.toFixed(value < 10 ? 1 : 0)} ms`;
}
