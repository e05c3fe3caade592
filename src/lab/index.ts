/** The entry `threemaster/lab`: experiments with clusters, and checks of the results. */

export type { BugName } from '../base/bugs.ts';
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
} from './checks/core/invariants/operators.ts';
export {
  checkHistory,
  type HistoryRecord,
  type HistoryVerdict,
  parseHistory,
} from './checks/core/linearizability/history.ts';
export { builtInInvariants } from './checks/invariants/built-in.ts';
export { type KeyChange, keys$ } from './checks/invariants/feed.ts';
export { leaderClaims$, type ObjectsSeen, objects$ } from './checks/invariants/streams.ts';
export { type InvariantWatch, type Violation, watchInvariants } from './checks/invariants/watch-invariants.ts';
export { compare } from './designs/compare.ts';
export type {
  FailoverFault,
  FailoverPhase,
  FailoverRole,
  FailoverRound,
  FailoverSetup,
} from './designs/core/failover-round.ts';
export type { FailoverRow, TrafficRow } from './designs/core/failover-rows.ts';
export type { DesignRow, Figure, LatencyFigures } from './designs/core/figures.ts';
export type { DesignRegions, Regions } from './designs/core/regions.ts';
export type {
  DesignFault,
  DesignRun,
  FailedOperation,
  MasterSite,
  Operation,
} from './designs/core/run.ts';
export { DesignReport } from './designs/design-report.ts';
export { FailoverReport } from './designs/failover-report.ts';
export { measureFailover } from './designs/measure-failover.ts';
export type {
  ComparisonOptions,
  Design,
  DesignOptions,
  DesignProgress,
  FailoverOptions,
  FailoverProgress,
  Setup,
} from './designs/options.ts';
export { type SweepValues, sweep } from './designs/sweep.ts';
export { shrink } from './engine/shrink.ts';
export type { AppliedCheck } from './fuzz/core/check-tally.ts';
export type { FuzzFailure, FuzzProgress, FuzzReport } from './fuzz/core/report.ts';
export { type FuzzOptions, fuzz } from './fuzz/fuzz.ts';
export type { ReplayOptions, ReplaySearch } from './fuzz/search-again.ts';
export type { LabTest } from './fuzz/setups.ts';
export { type CrashPoint, type CrashType } from './operators/core/crash-point.ts';
export type { CrashReport, CrashRun } from './operators/core/crash-report.ts';
export type { FailoverTimes, UnleasedWrite } from './operators/core/process/election.ts';
export type { ProgramFailover, ProgramFailure, ProgramReport } from './operators/core/process/operator-report.ts';
export { exploreCrashes } from './operators/explore-crashes.ts';
export type {
  CrashModuleOptions,
  CrashOptions,
  CrashProgress,
  ProgramCrashOptions,
  ProgramModuleOptions,
  ScenarioCommand,
  ScenarioFunction,
  ScenarioStep,
} from './operators/options.ts';
export type { Controller, ControllerContext } from './operators/simulated/controller-run.ts';
export type { RunChange } from './replay/core/changed-trial.ts';
export { Run, replay } from './replay/replay.ts';
export type { LatencySummary } from './reports/core/latencies.ts';
export type { LabReport } from './reports/core/report.ts';
export type { Distribution } from './reports/core/statistics.ts';
export type { TimelineEntry } from './reports/core/timeline/entry.ts';
export { Timeline, type TimelineOptions } from './reports/timeline.ts';
export type { BugScore, ControlFailure, ScoreReport, Sighting } from './score/core/score-report.ts';
export { type ScoreOptions, score } from './score/score.ts';
export type { WorkloadName } from './stress/catalog.ts';
export type { MeterReading, OutcomeFigures, OutcomeKind } from './stress/core/meter.ts';
export type { SourceLine } from './stress/core/source-line.ts';
export type { Finding, NotApplied, SlowMaster, StressVerdict, WorkloadFigures } from './stress/core/verdict.ts';
export type { StressFaults } from './stress/faults.ts';
export type { KeyAnswer, KeyCall } from './stress/histories.ts';
export type { StressOptions, StressProgress, WorkloadOptions } from './stress/options.ts';
export type { PodCrash } from './stress/pod-crashes.ts';
export { stress } from './stress/stress.ts';
export type { OwnWorkload, OwnWorkloadContext } from './stress/workloads/own.ts';
export { type ClientNodeConfig, clientNodeConfig } from './user-code/client-node/kube-config.ts';
