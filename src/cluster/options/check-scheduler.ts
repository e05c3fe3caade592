/** Checks the configuration of the scheduler. Loaded only if there is one, because it needs the scheduler's code. */
import { compileProfiles, limitsOf } from '../../control-plane/scheduler/compile-profiles.ts';
import { SchedulerConfigurationError } from '../../control-plane/scheduler/configuration.ts';
import { registryWith } from '../../control-plane/scheduler/registry.ts';
import { importModules } from '../../platform/io/modules.ts';
import type { ModulesEvent } from '../../runtime/ports/modules-port.ts';
import { ClusterOptionsError } from './options.ts';
import type { CheckedScheduler } from './scheduler-options.ts';

/**
 * Before anything starts, imports the modules with the user's scheduler plugins and checks the configuration of the
 * scheduler.
 */
export async function checkScheduler(scheduler: CheckedScheduler): Promise<ModulesEvent> {
  const modules = await importModules(scheduler.modules);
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
