/** Checks the configuration of the scheduler. Loaded only if there is one, because it needs the scheduler's code. */
import { compileProfiles, limitsOf } from '../../control-plane/scheduler/compile-profiles.ts';
import { SchedulerConfigurationError } from '../../control-plane/scheduler/configuration.ts';
import { registryWith } from '../../control-plane/scheduler/registry.ts';
import type { ModulesEvent } from '../../runtime/ports/modules-port.ts';
import { ClusterOptionsError } from './options.ts';
import type { CheckedScheduler } from './scheduler-options.ts';

/** Returns the imported modules. Throws ClusterOptionsError if they or the configuration cannot be used. */
export function checkScheduler(scheduler: CheckedScheduler, modules: ModulesEvent): ModulesEvent {
  if (modules.type === 'failed') {
    throw new ClusterOptionsError(`scheduler.modules: ${modules.url} cannot be imported: ${modules.message}`);
  }
  try {
    compileProfiles(
      scheduler.configuration,
      registryWith(modules.modules, () => {}),
    );
    limitsOf(scheduler.configuration);
  } catch (error) {
    if (error instanceof SchedulerConfigurationError) throw new ClusterOptionsError(error.message);
    throw error;
  }
  return modules;
}
