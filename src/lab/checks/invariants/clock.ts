/**
 * Returns the clock of a cluster as a scheduler of RxJS, for operators such as `delay` and `timer`. The clock of a
 * simulated cluster is virtual.
 */
import { type SchedulerLike, Subscription } from 'rxjs';
import type { Cluster } from '../../../cluster/cluster.ts';
import { ScheduledAction, type Timers } from '../../../runtime/actor/actor-scheduler.ts';

export function schedulerOf(cluster: Cluster): SchedulerLike {
  const { clock } = cluster.inspection;
  const timers: Timers = { add: (work, delayMs) => clock.after(delayMs, work) };
  return {
    now: () => clock.trueMs(),
    schedule: (work, delayMs = 0, state): Subscription => {
      const action = new ScheduledAction(timers, work);
      action.schedule(state, delayMs);
      return action;
    },
  };
}
