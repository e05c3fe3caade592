/** The entry `threemaster/lab`: experiments with clusters, and checks of the results. */

export type { BugName } from '../base/bugs.ts';
export { type ClientNodeConfig, clientNodeConfig, kubeConfigFor } from './client-node/kube-config.ts';
export { type CrashPoint, type CrashType } from './core/crashes/crash-point.ts';
export type { CrashReport, CrashRun } from './core/crashes/crash-report.ts';
export type { DesignRow, Figure, LatencyFigures } from './core/designs/figures.ts';
export { DesignReport } from './core/designs/report.ts';
export type {
  DesignFault,
  DesignRun,
  FailedOperation,
  MasterSite,
  Operation,
} from './core/designs/run.ts';
export { FailoverReport, type FailoverRow, type TrafficRow } from './core/failover/report.ts';
export type {
  FailoverFault,
  FailoverPhase,
  FailoverRole,
  FailoverRound,
  FailoverSetup,
} from './core/failover/round.ts';
export type { FuzzFailure, FuzzProgress, FuzzReport } from './core/fuzz/report.ts';
export {
  always,
  type Breach,
  type Deadline,
  each,
  eventually,
  type Invariant,
  leadsTo,
  never,
  type WatchContext,
} from './core/invariants/operators.ts';
export type { LatencySummary } from './core/latencies.ts';
export {
  checkHistory,
  type HistoryRecord,
  type HistoryVerdict,
  parseHistory,
} from './core/linearizability/history.ts';
export type { FailoverTimes, UnleasedWrite } from './core/programs/election.ts';
export type { ProgramFailover, ProgramFailure, ProgramReport } from './core/programs/program-report.ts';
export type { DesignRegions, Regions } from './core/regions.ts';
export type { RunChange } from './core/replay/changed-trial.ts';
export type { BugScore, ControlFailure, ScoreReport, Sighting } from './core/score/score-report.ts';
export type { Distribution } from './core/statistics.ts';
export type { MeterReading, OutcomeFigures, OutcomeKind } from './core/stress/meter.ts';
export type { SourceLine } from './core/stress/source-line.ts';
export type { Finding, SlowMaster, StressVerdict, WorkloadFigures } from './core/stress/verdict.ts';
export type { TimelineEntry } from './core/timeline/entry.ts';
export type { Controller, ControllerContext } from './crashes/controller-run.ts';
export type {
  CrashModuleOptions,
  CrashOptions,
  CrashProgress,
  ProgramCrashOptions,
  ProgramModuleOptions,
  ScenarioCommand,
  ScenarioFunction,
  ScenarioStep,
} from './crashes/options.ts';
export { exploreCrashes } from './explore-crashes.ts';
export { type FuzzOptions, type FuzzOptions as HuntOptions, fuzz, hunt } from './fuzz/fuzz.ts';
export type { ReplayOptions, ReplaySearch } from './fuzz/search-again.ts';
export type { LabTest } from './fuzz/setups.ts';
export { builtInInvariants } from './invariants/built-in.ts';
export { type KeyChange, keys$ } from './invariants/feed.ts';
export { leaderClaims$, leaders$, type ObjectsSeen, objects$ } from './invariants/streams.ts';
export { type InvariantWatch, type Violation, watchInvariants } from './invariants/watch-invariants.ts';
export { compare } from './measurements/compare.ts';
export { measureFailover } from './measurements/measure-failover.ts';
export type {
  ComparisonOptions,
  Design,
  DesignOptions,
  DesignProgress,
  FailoverOptions,
  FailoverProgress,
  Setup,
} from './measurements/options.ts';
export { type SweepValues, sweep } from './measurements/sweep.ts';
export { again, Run, replay } from './replay/replay.ts';
export { type ScoreOptions, score } from './score/score.ts';
export { shrink } from './shrink.ts';
export type { WorkloadName } from './stress/catalog.ts';
export type { StressFaults } from './stress/faults.ts';
export type { KeyAnswer, KeyCall } from './stress/histories.ts';
export type { StressOptions, StressProgress, WorkloadOptions } from './stress/options.ts';
export type { OwnWorkload, OwnWorkloadContext } from './stress/workloads/own.ts';
export { stress } from './stress.ts';
export { Timeline, type TimelineOptions } from './timeline.ts';
