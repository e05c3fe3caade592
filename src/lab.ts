/** The entry `threemaster/lab`: experiments with clusters, and checks of the results. */
import './additions/lab.ts';

export type { FailoverTimes, UnleasedWrite } from './additions/operators/core/election.ts';
export type { ProgramFailover, ProgramFailure, ProgramReport } from './additions/operators/core/operator-report.ts';
export { exploreCrashes } from './additions/operators/explore-crashes.ts';
export type {
  ProgramCrashOptions,
  ProgramModuleOptions,
  ScenarioCommand,
  ScenarioFunction,
  ScenarioStep,
} from './additions/operators/program-options.ts';
export type { BugName } from './base/bugs.ts';
export type { TimelineEntry } from './cluster/reports/core/timeline-entry.ts';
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
} from './lab/checks/core/invariants/operators.ts';
export {
  checkHistory,
  type HistoryRecord,
  type HistoryVerdict,
  parseHistory,
} from './lab/checks/core/linearizability/history.ts';
export type { SequentialModel } from './lab/checks/core/linearizability/sequential-model.ts';
export { builtInInvariants } from './lab/checks/invariants/built-in.ts';
export { type KeyChange, keys$ } from './lab/checks/invariants/feed.ts';
export { leaderClaims$, type ObjectsSeen, objects$ } from './lab/checks/invariants/streams.ts';
export { type InvariantWatch, type Violation, watchInvariants } from './lab/checks/invariants/watch-invariants.ts';
export { type CrashPoint, type CrashType } from './lab/controllers/core/crash-point.ts';
export type { CrashReport, CrashRun } from './lab/controllers/core/crash-report.ts';
export type { CrashModuleOptions, CrashOptions, CrashProgress } from './lab/controllers/options.ts';
export type { Controller, ControllerContext } from './lab/controllers/simulated/controller-run.ts';
export { compare } from './lab/designs/compare.ts';
export type {
  FailoverFault,
  FailoverPhase,
  FailoverRole,
  FailoverRound,
  FailoverSetup,
} from './lab/designs/core/failover-round.ts';
export type { FailoverRow, TrafficRow } from './lab/designs/core/failover-rows.ts';
export type {
  DesignRow,
  DowntimeFigures,
  FaultRow,
  Figure,
  LatencyFigures,
  PhaseRow,
} from './lab/designs/core/figures.ts';
export type { DesignRegions, Regions } from './lab/designs/core/regions.ts';
export type {
  DesignFault,
  DesignRun,
  FailedOperation,
  MasterSite,
  Operation,
} from './lab/designs/core/run.ts';
export { DesignReport } from './lab/designs/design-report.ts';
export { FailoverReport } from './lab/designs/failover-report.ts';
export { measureFailover } from './lab/designs/measure-failover.ts';
export type {
  ComparisonOptions,
  Design,
  DesignOptions,
  DesignProgress,
  FailoverOptions,
  FailoverProgress,
  Setup,
} from './lab/designs/options.ts';
export { type SweepValues, sweep } from './lab/designs/sweep.ts';
export { shrink } from './lab/engine/shrink.ts';
export type { AppliedCheck } from './lab/fuzz/core/check-tally.ts';
export type { FuzzFailure, FuzzProgress, FuzzReport } from './lab/fuzz/core/report.ts';
export { type FuzzOptions, fuzz } from './lab/fuzz/fuzz.ts';
export type { ReplayOptions, ReplaySearch } from './lab/fuzz/search-variations.ts';
export type { LabTest } from './lab/fuzz/setups.ts';
export type { RunChange } from './lab/replay/core/changed-trial.ts';
export { Run, replay } from './lab/replay/replay.ts';
export type { LatencySummary } from './lab/reports/core/latencies.ts';
export type { LabReport } from './lab/reports/core/report.ts';
export type { Distribution } from './lab/reports/core/statistics.ts';
export { Timeline, type TimelineOptions } from './lab/reports/timeline.ts';
export type { BugScore, ControlFailure, ScoreReport, Sighting } from './lab/score/core/score-report.ts';
export { type ScoreOptions, score } from './lab/score/score.ts';
export type { WorkloadName } from './lab/stress/catalog.ts';
export type { MeterReading, OutcomeFigures, OutcomeKind } from './lab/stress/core/meter.ts';
export type { SourceLine } from './lab/stress/core/source-line.ts';
export type { Finding, NotApplied, SlowMaster, StressVerdict, WorkloadFigures } from './lab/stress/core/verdict.ts';
export type { StressFaults } from './lab/stress/faults.ts';
export type { KeyAnswer, KeyCall } from './lab/stress/histories.ts';
export type { StressOptions, StressProgress, WorkloadOptions } from './lab/stress/options.ts';
export type { PodCrash } from './lab/stress/pod-crashes.ts';
export { stress } from './lab/stress/stress.ts';
export type { OwnWorkload, OwnWorkloadContext } from './lab/stress/workloads/own.ts';
export { type ClientNodeConfig, clientNodeConfig } from './lab/user-code/client-node/kube-config.ts';
