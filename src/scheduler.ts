/** The entry `threemaster/scheduler`: the types for writing scheduler plugins. */
export type {
  ClusterEvent as SchedulingEvent,
  ClusterEventType as SchedulingEventType,
  NodeChangeType,
  PlacedPodChangeType,
} from './control-plane/scheduler/cluster-event.ts';
export type { DevicePlan, DevicePlans, PlannedDevice } from './control-plane/scheduler/device-plans.ts';
export type { Listers } from './control-plane/scheduler/listers.ts';
export type { MatchCounts, MatchScope } from './control-plane/scheduler/match-index.ts';
export type { NodeInfo } from './control-plane/scheduler/node-info.ts';
export type { Nominations } from './control-plane/scheduler/nominations.ts';
export type {
  AnyPlugin,
  BindOutcome,
  BindPlugin,
  DeadEnd,
  FilterPlugin,
  Nomination,
  PermitPlugin,
  Plugin,
  PostBindPlugin,
  PostFilterPlugin,
  PreBindPlugin,
  PreEnqueuePlugin,
  Preparation,
  QueueItem,
  QueueSortPlugin,
  ReservePlugin,
  ScorePlugin,
  Scorer,
} from './control-plane/scheduler/plugin.ts';
export type {
  PluginStatus,
  Rejection,
  RejectionType,
} from './control-plane/scheduler/plugin-status.ts';
export type { HostPort, PodInfo } from './control-plane/scheduler/pod-info.ts';
export type { PluginArguments, PluginFactory, SchedulerPlugins } from './control-plane/scheduler/registry.ts';
export type { Amounts } from './control-plane/scheduler/resources.ts';
export type { Placement, Snapshot } from './control-plane/scheduler/snapshot.ts';
export type { Tally } from './control-plane/scheduler/tally.ts';
export type { PlacedTerm, TermGroup, TermIndex } from './control-plane/scheduler/term-index.ts';
export type { VolumePlan, VolumePlans } from './control-plane/scheduler/volume-plans.ts';
export type { Writer } from './control-plane/scheduler/writer.ts';
export type { Flow } from './runtime/actor/flow.ts';
