/**
 * Lists the probes of an operator's container that can restart it (startup and liveness), and computes how long they
 * take to do so. ../process/pod/prober.ts runs them.
 */

import type { Container, PodSpec, Probe } from '../../../kubernetes/kinds/pod/types.ts';

export interface ContainerProbe {
  readonly type: 'startup' | 'liveness';
  /** Such as `the liveness probe of manager`. */
  readonly name: string;
  readonly probe: Probe;
  /** Why it cannot be run, or null. */
  readonly blocker: string | null;
}

/**
 * A probe that times out while the program is using the CPU is retried with this much more time, because the machine
 * can be busy.
 */
export const busyGraceMs = 5_000;
const ownHosts: ReadonlySet<string> = new Set(['', '127.0.0.1', 'localhost']);

/** Returns the startup probe before the liveness probe. */
export function probesOf(workload: string, container: Container, isIsolated: boolean): readonly ContainerProbe[] {
  return (['startup', 'liveness'] as const).flatMap((type) => {
    const probe = container[`${type}Probe`];
    const name = `the ${type} probe of ${workload}`;
    return probe ? [{ type, name, probe, blocker: blockerOf(probe, isIsolated) }] : [];
  });
}

/** Returns the time from the start of a program until a probe that always fails has reached its threshold. */
export function windowMs({ initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 }: Probe): number {
  return (initialDelaySeconds + periodSeconds * failureThreshold) * 1_000;
}

/** Returns the longest time that the probes of a container need to end a program that hangs. 0 without probes. */
export function reactionMs({ containers, terminationGracePeriodSeconds = 30 }: PodSpec, name: string): number {
  const probes = containers.flatMap((each) => (each.name === name ? probesOf(name, each, true) : []));
  return probes.reduce((sum, { probe }) => {
    const { timeoutSeconds = 1, failureThreshold = 3 } = probe;
    const graceMs = (probe.terminationGracePeriodSeconds ?? terminationGracePeriodSeconds) * 1_000;
    return sum + windowMs(probe) + (failureThreshold + 1) * (2 * timeoutSeconds * 1_000 + busyGraceMs) + graceMs;
  }, 0);
}

function blockerOf({ exec, httpGet, tcpSocket }: Probe, isIsolated: boolean): string | null {
  if (exec !== undefined) return isIsolated ? null : "its command needs the pod's files, which only --isolate provides";
  const host = (httpGet ?? tcpSocket)?.host ?? '';
  return ownHosts.has(host) ? null : `it names another host, ${host}`;
}
