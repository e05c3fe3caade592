/** Types that earlier releases exported from `threemaster`, and that now have another name or entry. */
export type {
  /** @deprecated Use `ActorLockHandle`. */
  ActorLockHandle as Hold,
} from './cluster/actor-api/context-services.ts';
export type {
  /** @deprecated Use `LockHandle`. */
  LockHandle as Held,
} from './cluster/api/coordination.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  ClusterEvent as SchedulingEvent,
  /** @deprecated Import it from `threemaster/scheduler`. */
  ClusterEventType as SchedulingEventType,
  /** @deprecated Import it from `threemaster/scheduler`. */
  NodeChangeType,
  /** @deprecated Import it from `threemaster/scheduler`. */
  PlacedPodChangeType,
} from './control-plane/scheduler/cluster-event.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  DevicePlan,
  /** @deprecated Import it from `threemaster/scheduler`. */
  DevicePlans,
  /** @deprecated Import it from `threemaster/scheduler`. */
  PlannedDevice,
} from './control-plane/scheduler/device-plans.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  Listers,
  /** @deprecated Use `Listers` from `threemaster/scheduler`. */
  Listers as Surroundings,
} from './control-plane/scheduler/listers.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  MatchCounts,
  /** @deprecated Import it from `threemaster/scheduler`. */
  MatchScope,
} from './control-plane/scheduler/match-index.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  NodeInfo,
} from './control-plane/scheduler/node-info.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  Nominations,
} from './control-plane/scheduler/nominations.ts';
/** @deprecated These values never existed at run time; only their types are exported. */
export type * from './control-plane/scheduler/plugin.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  AnyPlugin,
  /** @deprecated Import it from `threemaster/scheduler`. */
  BindOutcome,
  /** @deprecated Import it from `threemaster/scheduler`. */
  BindPlugin,
  /** @deprecated Import it from `threemaster/scheduler`. */
  DeadEnd,
  /** @deprecated Import it from `threemaster/scheduler`. */
  FilterPlugin,
  /** @deprecated Import it from `threemaster/scheduler`. */
  Nomination,
  /** @deprecated Import it from `threemaster/scheduler`. */
  PermitPlugin,
  /** @deprecated Import it from `threemaster/scheduler`. */
  Plugin,
  /** @deprecated Import it from `threemaster/scheduler`. */
  PostBindPlugin,
  /** @deprecated Import it from `threemaster/scheduler`. */
  PostFilterPlugin,
  /** @deprecated Import it from `threemaster/scheduler`. */
  PreBindPlugin,
  /** @deprecated Import it from `threemaster/scheduler`. */
  PreEnqueuePlugin,
  /** @deprecated Import it from `threemaster/scheduler`. */
  Preparation,
  /** @deprecated Import it from `threemaster/scheduler`. */
  Profile,
  /** @deprecated Import it from `threemaster/scheduler`. */
  QueueItem,
  /** @deprecated Import it from `threemaster/scheduler`. */
  QueueSortPlugin,
  /** @deprecated Import it from `threemaster/scheduler`. */
  ReservePlugin,
  /** @deprecated Import it from `threemaster/scheduler`. */
  ScorePlugin,
  /** @deprecated Import it from `threemaster/scheduler`. */
  Scorer,
} from './control-plane/scheduler/plugin.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  PluginStatus,
  /** @deprecated Use `PluginStatus` from `threemaster/scheduler`. */
  PluginStatus as Verdict,
  /** @deprecated Import it from `threemaster/scheduler`. */
  Rejection,
  /** @deprecated Import it from `threemaster/scheduler`. */
  RejectionType,
} from './control-plane/scheduler/plugin-status.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  HostPort,
  /** @deprecated Import it from `threemaster/scheduler`. */
  PodInfo,
} from './control-plane/scheduler/pod-info.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  PluginArguments,
  /** @deprecated Import it from `threemaster/scheduler`. */
  PluginFactory,
  /** @deprecated Import it from `threemaster/scheduler`. */
  SchedulerPlugins,
} from './control-plane/scheduler/registry.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  Amounts,
} from './control-plane/scheduler/resources.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  Placement,
  /** @deprecated Import it from `threemaster/scheduler`. */
  Snapshot,
} from './control-plane/scheduler/snapshot.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  Tally,
} from './control-plane/scheduler/tally.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  PlacedTerm,
  /** @deprecated Import it from `threemaster/scheduler`. */
  TermGroup,
  /** @deprecated Import it from `threemaster/scheduler`. */
  TermIndex,
} from './control-plane/scheduler/term-index.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  VolumePlan,
  /** @deprecated Import it from `threemaster/scheduler`. */
  VolumePlans,
} from './control-plane/scheduler/volume-plans.ts';
export type {
  /** @deprecated Import it from `threemaster/scheduler`. */
  Writer,
} from './control-plane/scheduler/writer.ts';
