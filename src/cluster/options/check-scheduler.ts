/**
 * Checks the configuration of the scheduler before a cluster starts. This module is loaded only if the user has
 * configured the scheduler, because it imports the scheduler's code.
 */
import { compileProfiles, limitsOf } from '../../control-plane/scheduler/compile-profiles.ts';
import { SchedulerConfigurationError } from '../../control-plane/scheduler/configuration.ts';
import { registryWith } from '../../control-plane/scheduler/registry.ts';
import type { Environment } from './environment.ts';
import { ClusterOptionsError } from './options.ts';
import type { CheckedScheduler } from './scheduler-options.ts';
import { checkModule } from './user-module.ts';

/** Compiles the modules. Rejects with ClusterOptionsError if they or the configuration cannot be used. */
export async function checkScheduler(scheduler: CheckedScheduler, environment: Environment): Promise<CheckedScheduler> {
  const modules = await Promise.all(
    scheduler.modules.map(({ url }) => checkModule(environment, url, `scheduler.modules: ${url}`)),
  );
  try {
    compileProfiles(
      scheduler.configuration,
      registryWith(modules, () => {}),
    );
    limitsOf(scheduler.configuration);
  } catch (error) {
    if (error instanceof SchedulerConfigurationError) throw new ClusterOptionsError(error.message);
    throw error;
  }
  return { ...scheduler, modules: modules.map(({ exports: _, ...compiled }) => compiled) };
}
