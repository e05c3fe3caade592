/** The options of the scheduler. */
import type { SchedulerConfiguration } from '../../control-plane/scheduler/configuration.ts';
import type { CompiledModule } from '../../runtime/ports/modules-port.ts';

export interface SchedulerOptions extends SchedulerConfiguration {
  /**
   * Paths, `file:` or `data:` URLs, or names of packages. Each module exports `plugins`, an object with a function
   * for each plugin. The function takes the arguments from pluginConfig and returns the plugin. The modules are loaded
   * on each scheduler's thread, and once on the calling thread to check them.
   */
  readonly modules?: readonly (string | URL)[];
}

export interface CheckedScheduler {
  readonly configuration: SchedulerConfiguration;
  /** Only the URLs are set at first. The compiled scripts are added when the cluster starts. */
  readonly modules: readonly CompiledModule[];
}

/**
 * Returns the options, or what is wrong with them. The configuration is checked when the modules with plugins are
 * loaded.
 */
export function checkSchedulerOptions({ modules = [], ...configuration }: SchedulerOptions): CheckedScheduler | string {
  const areUrls = Array.isArray(modules) && modules.every((each) => typeof each === 'string' || each instanceof URL);
  return areUrls
    ? { configuration, modules: modules.map((each) => ({ url: String(each) })) }
    : 'scheduler.modules must be a list of URLs of ES modules';
}
