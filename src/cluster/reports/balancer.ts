/**
 * The load balancer's part of the readiness check in status.ts. If the balancer has health checks, the cluster is ready
 * only when they have found all its API servers.
 */
import { memberOf } from '../../runtime/actor/address.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { Bridge } from '../fabric/bridge.ts';
import type { Faults } from '../fabric/faults.ts';
import type { CheckedOptions } from '../options/options.ts';
import { balancerChecks } from '../topology/machine.ts';
import { balancerPath } from '../topology/names.ts';

interface BalancerSources {
  readonly options: CheckedOptions;
  readonly fabric: Fabric;
  readonly bridge: Bridge;
  readonly faults: Faults;
}

const replyTimeoutMs = 1_000;

/** Resolves with one of the ready `servers` that gets no connections, unless a fault can be the reason. */
export async function unusedByBalancer(
  { options, fabric, bridge, faults }: BalancerSources,
  servers: Iterable<string>,
): Promise<string | undefined> {
  if (balancerChecks(options) === null || faults.rules().length > 0 || !faults.isRunning(balancerPath))
    return undefined;
  const outcome = await fabric.drive(bridge.ask(balancerPath, { type: 'backends', request: null }, replyTimeoutMs));
  const used = outcome.type === 'reply' ? outcome.reply : [];
  return [...servers].map(memberOf).find((master) => !used.includes(master) && faults.isRunning(`${master}/api`));
}

/** Returns how long the health checks can take to find an API server that is ready. */
export function balancerDelayMs(options: CheckedOptions): number {
  const checks = balancerChecks(options);
  return checks === null ? 0 : checks.intervalMs * (checks.successes + 1);
}
