/**
 * The rule for everything that goes wrong in a stress run: each incident needs a fault that explains it, or an
 * allowance of the test. A fault explains what happens while it is in force, and until the system has recovered from
 * it. The system has recovered once nothing has gone wrong for the recovery time.
 */

/** A failed operation or request, the end of a container, a failed probe or Job, or the crash of an actor. */
export interface Incident {
  /** The check that it counts against. */
  readonly topic: Topic;
  /** What has happened, without anything that differs between runs. A test allows it by this name in `accept`. */
  readonly name: string;
  /** Where it has happened, if the name does not say that, such as `pod/web-0`. */
  readonly place?: string;
  /** The error with its stack, or an empty string. It can contain secrets. */
  readonly error: string;
  readonly atMs: number;
  /** When its place was last known to work. The cause can lie anywhere between then and `atMs`. */
  readonly healthyMs: number;
  /**
   * What can explain it. With `start`, the order of the first starts can, besides a fault. `allowed` means that a
   * function of the test has said so.
   */
  readonly excuse: 'fault' | 'start' | 'none' | 'allowed';
  /** Says what the user can do, if that is not to accept it. It gets the first line of the error, without secrets. */
  readonly remedy?: ((head: string) => string) | undefined;
}

export interface Topic {
  readonly about: string;
  readonly claim: string;
  /** The outcome for an incident without an explanation. It is `unknown` if the test may have provoked it. */
  readonly outcome: 'violated' | 'unknown';
}

export interface Circumstances {
  /** The moments at which a fault began, ended, or was seen in force, in order. */
  readonly faultsMs: readonly number[];
  /** When `setup` ended. Infinity until then. */
  readonly loadMs: number;
  /** The recovery time after a fault, and that after the first starts. */
  readonly recoveryMs: number;
  readonly startupMs: number;
  readonly accepted: readonly string[];
}

export type Explanation = 'as the test expects' | 'during or after a fault' | 'while its servers were starting';

/** The event of a fault can come later than its first effect. */
export const eventSlackMs = 250;

/**
 * Returns the explanation of each incident, or null for one that has none. They must be in the order of their times.
 */
export function explain(
  incidents: readonly Incident[],
  { faultsMs, loadMs, recoveryMs, startupMs, accepted }: Circumstances,
): readonly (Explanation | null)[] {
  let nextFault = 0;
  /** The last sign of each disturbance: its own last moment, or the last incident that it explains. */
  let faultMs = -Infinity;
  let startsMs = loadMs;
  return incidents.map(({ name, atMs, healthyMs, excuse }) => {
    if (excuse === 'allowed' || accepted.includes(name)) return 'as the test expects';
    if (excuse === 'none') return null;
    for (; (faultsMs[nextFault] ?? Infinity) <= atMs + eventSlackMs; nextFault += 1)
      faultMs = Math.max(faultMs, faultsMs[nextFault] ?? faultMs);
    if (nextFault > 0 && healthyMs <= faultMs + recoveryMs) {
      faultMs = Math.max(faultMs, atMs);
      return 'during or after a fault';
    }
    if (excuse !== 'start' || healthyMs > startsMs + startupMs) return null;
    startsMs = Math.max(startsMs, atMs);
    return 'while its servers were starting';
  });
}

export function acceptAdvice(name: string): string {
  return `If that is intended, add accept: [${JSON.stringify(name)}] to the test`;
}
