/**
 * Decides what the SIGTERM of the runtime does to the program of a container. The runtime signals only the container's
 * first process, and Linux drops the signals of PID 1 for which it has no handler (pid_namespaces(7)).
 */
import type { SigtermEffect } from '../../kubernetes/ports/container-thread.ts';

/** A process that has started the next one and waits for it. A `forwarder`, such as tini or npm, passes SIGTERM on. */
export type Ancestor = 'forwarder' | 'shell';

/** `ancestors` begins with the first process. That is PID 1, unless the container shares its PID namespace. */
export function sigtermEffectOf(ancestors: readonly Ancestor[], sharesProcesses: boolean): SigtermEffect {
  if (!sharesProcesses && ancestors.length === 0) return 'needsHandler';
  if (!sharesProcesses && ancestors[0] === 'shell') return 'ignoredByShell';
  return ancestors.includes('shell') ? 'endsShell' : 'delivered';
}
