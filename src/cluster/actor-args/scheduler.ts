/** The start arguments of a master's scheduler. ../topology/masters.ts builds them. */

import type { SchedulerConfiguration } from '../../control-plane/scheduler/configuration.ts';
import type { SchedulerLimits } from '../../control-plane/scheduler/limits.ts';
import type { LeaderSettings } from '../../kubernetes/election/leader-settings.ts';
import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import type { CompiledModule } from '../../runtime/ports/modules-port.ts';
import type { StoreRef } from '../../store/protocol/store.ts';

/** Paths are in order of preference: those of the same master come first. */
export interface SchedulerArgs extends LeaderSettings {
  readonly apiServers: readonly ApiServerRef[];
  readonly replicas: readonly StoreRef[];
  /** The key of the election in the store. */
  readonly electionKey: string;
  /** The candidate's name, which others can read. */
  readonly candidate: string;
  readonly leaseSeconds: number;
  readonly limits?: Partial<SchedulerLimits>;
  /** Default: one profile with the default plugins. */
  readonly configuration?: SchedulerConfiguration;
  /** The modules with the user's plugins. They are imported before the scheduler takes part in the election. */
  readonly modules?: readonly CompiledModule[];
}
