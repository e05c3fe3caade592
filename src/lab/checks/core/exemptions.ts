/**
 * Decides whether an injected fault explains a failure, so that workloads do not report it as a bug. A fault exempts an
 * operation if its kind has the relevant effect (such as "ends containers"), it hit a member that the operation depends
 * on, and the two overlap in time.
 */

import { hasShortcut, type ShortcutSettings } from '../../../base/shortcuts.ts';
import { type FaultEffect, faultEffects, nodeParts } from '../../../cluster/faults/core/effects.ts';
import { faultKinds } from '../../../cluster/faults/core/kinds.ts';
import type { InjectedFault } from '../../../cluster/faults/core/report.ts';
import { masterParts } from '../../../cluster/options/core/control-plane.ts';

export interface Interval {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The time in which a fault has an effect. */
export interface Exemption extends Interval {
  /** Such as `kill of node-0 ends containers`. */
  readonly reason: string;
}

/** What an operation depends on, besides the masters. */
export interface Dependencies {
  /** Faults of other nodes exempt nothing. */
  readonly nodes?: readonly string[];
  /** The beginning of the names of its pods, such as `default/web-`. */
  readonly pods?: string;
  /** Faults of other single controllers exempt nothing. */
  readonly controller?: string;
}

interface RecoveryTiming extends ShortcutSettings {
  readonly roleLeaseSeconds: number;
  readonly writeTimeoutMs: number;
  readonly startupMs?: number;
}

/** A cluster needs time to recover from these effects after the fault has ended. */
const lingering: ReadonlySet<FaultEffect> = new Set([
  'nodeOutage',
  'lag',
  'lostHeartbeats',
  'lateWrites',
  'deletedPods',
]);

/** Completes the text of a failure that cannot be judged, because the faults are unknown. */
export const unknownFaults = 'the fault function may have caused this, so use a fault plan to get a definite result';

export class Exemptions {
  /** False if a function has injected the faults. Then a failure that a fault might explain is undecided. */
  readonly areKnown: boolean;
  readonly #faults: readonly InjectedFault[];
  readonly #recoveryMs: (fault: Interval) => number;

  /** `faults` are in the order in which they began. `recoveryMs` returns the time that a cluster gets to recover. */
  constructor(faults: readonly InjectedFault[] | null, recoveryMs: (fault: Interval) => number) {
    this.areKnown = faults !== null;
    this.#faults = faults ?? [];
    this.#recoveryMs = recoveryMs;
  }

  /** Returns the times in which faults had one of these effects. */
  of(effects: readonly FaultEffect[], dependencies: Dependencies = {}): readonly Exemption[] {
    return this.#faults.flatMap((fault) =>
      effects.flatMap((effect) => {
        const target = targetWith(effect, fault, dependencies);
        const reason = `${fault.fault} of ${target} ${faultEffects[effect]}`;
        return target === undefined ? [] : [{ reason, fromMs: fault.fromMs, untilMs: this.#endOf(effect, fault) }];
      }),
    );
  }

  #endOf(effect: FaultEffect, fault: InjectedFault): number {
    if (effect === 'otherVersion') return Infinity;
    if (!lingering.has(effect)) return healedMs(fault);
    let endMs = healedMs(fault) + this.#recoveryMs(fault);
    // Recovery waits for the control plane.
    for (const other of this.#faults) {
      if (other.fromMs <= endMs && targetWith('lag', other, {}) !== undefined)
        endMs = Math.max(endMs, healedMs(other) + this.#recoveryMs(other));
    }
    return endMs;
  }
}

/**
 * Returns the time in which processes start, roles fail over, requests time out, and a new pod passes its first probe.
 */
function recoveryMs({ roleLeaseSeconds, writeTimeoutMs, startupMs = 0 }: RecoveryTiming): number {
  return startupMs + Math.max(roleLeaseSeconds * 1_000, writeTimeoutMs) + 1_000;
}

/** Returns the time that a cluster gets to recover from a fault. A backoff can take about as long as the fault did. */
export function recoveryOf(timing: RecoveryTiming): (fault: Interval) => number {
  const hasBackoff = !hasShortcut(timing, 'instantReconnect');
  return ({ fromMs, untilMs }) => recoveryMs(timing) + (hasBackoff ? untilMs - fromMs + 1_000 : 0);
}

export function overlapping({ fromMs, untilMs }: Interval): (other: Interval) => boolean {
  return (other) => other.fromMs <= untilMs && fromMs <= other.untilMs;
}

function healedMs({ untilMs, healError }: InjectedFault): number {
  return healError === undefined ? untilMs : Infinity;
}

/** Returns the first target at which a fault has this effect on the operation. */
function targetWith(effect: FaultEffect, { fault, targets }: InjectedFault, on: Dependencies): string | undefined {
  const components = faultKinds[fault].exemptions[effect] ?? [];
  if (components.includes('pod')) return targets.find((pod) => on.pods !== undefined && pod.startsWith(on.pods));
  return targets.find((target) => componentsOf(target, on).some((component) => components.includes(component)));
}

function componentsOf(target: string, { nodes = [], controller }: Dependencies): readonly string[] {
  const [member = '', part, child] = target.split('/');
  // A report does not say on which node a pod was.
  if (member === 'pod' && nodes.length > 0) return nodeParts;
  if (nodes.includes(member)) return part === undefined ? nodeParts : [part];
  if (!/^master-\d+$/.test(member)) return [member];
  if (part === undefined) return masterParts;
  return child === undefined || (controller ?? child) === child ? [part] : [];
}
