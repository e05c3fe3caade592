/**
 * Counts the file operations that are under way. `process.getActiveResourcesInfo` leaves out those of `readFile` and
 * `writeFile`, which Node.js runs as single jobs of its thread pool.
 */
import { createHook, type HookCallbacks } from 'node:async_hooks';
import type { FileJobs } from '../../runtime/fabric/environment.ts';

export function watchFileJobs(): FileJobs {
  const running = new Set<number>();
  const hook = createHook({
    init: (id, type) => void (type === 'FSREQCALLBACK' && running.add(id)),
    after: (id) => void running.delete(id),
    trackPromises: false,
  } as HookCallbacks).enable();
  return { count: () => running.size, stop: () => void hook.disable() };
}
