/** Draws the incidents that a service meets: those of its pods, their nodes, the network, and the APIs that it uses. */
import type { Random } from '../../../base/random.ts';
import { type FaultName, maintenanceFaults } from '../../../cluster/faults/core/kinds.ts';
import type { FaultAction, FaultStep } from '../../../cluster/faults/core/plan.ts';
import type { Services } from './service-log.ts';
import type { Setup } from './workload-generator.ts';

interface Victims {
  readonly pods: readonly string[];
  readonly nodes: readonly string[];
  readonly others: readonly string[];
  readonly services: Services;
  readonly random: Random;
}

/** Returns the faults that begin together, without their duration, or none if it does not apply. */
type Incident = (victims: Victims) => readonly Partial<FaultAction>[];

const incidents: readonly Incident[] = [
  ({ pods }) => [{ kill: pods }],
  ({ pods }) => [{ pause: pods }],
  ({ pods }) => [{ isolate: pods }],
  ({ nodes }) => [{ kill: nodes }],
  ({ nodes }) => [{ isolate: nodes }],
  // A loss of power, which tells no peer.
  ({ nodes }) => [{ isolate: nodes }, { kill: nodes }],
  ({ pods, others, random }) =>
    others.length === 0 ? [] : [{ partition: [pods, others], oneWay: random.chance(0.5) }],
  ({ pods, services }) => (services.usesApi ? [{ partition: [pods, 'every master'] }] : []),
  ({ services }) => (services.usesApi ? [{ kill: 'every master/apiserver' }] : []),
  ({ services }) => (services.usesApi ? [{ refuseWrites: 'every master', chance: 0.5 }] : []),
  ({ pods, random }) => [{ delay: pods, by: ['1ms', `${random.pick([20, 200, 1_000])}ms`] }],
  // Force would break the guarantee of a StatefulSet that a name has at most one process.
  ({ pods }) => [{ deletePods: pods, graceful: true }],
  ({ nodes, random }) => [{ skewClock: nodes, by: `${random.pick([-30, -2, 2, 30])}s` }],
  ({ services: { clients }, random }) => (clients.length === 0 ? [] : [{ isolate: random.pick(clients) }]),
];

/** For a service that uses etcd's API. A master fails as a whole, with its replica. */
const etcdIncidents: readonly Incident[] = [
  (victims) => [{ kill: someMasters(victims) }],
  (victims) => [{ pause: someMasters(victims) }],
  (victims) => [{ isolate: someMasters(victims) }],
  () => [{ kill: 'every master' }],
  ({ pods, services: { clients }, random }) => {
    const cut = pods.length > 0 ? pods : random.shuffle(clients).slice(0, 1);
    return cut.length === 0 ? [] : [{ partition: [cut, 'every master'], oneWay: random.chance(0.5) }];
  },
];

/** The faults that a search should have tried, in the words of its report. */
export const serviceAims = ['kill', 'pause', 'isolate', 'delay']
  .map((fault) => `${fault} of a pod`)
  .concat('kill of a node');

/** Returns one to three incidents. Those with consecutive numbers begin with different kinds. */
export function drawIncidents(services: Services, number: number, runMs: number, random: Random): readonly FaultStep[] {
  const count = random.pick([1, 2, 2, 3]);
  const drawn = Array.from({ length: count }, (_, index) => {
    const shuffled = random.shuffle(services.pods);
    const hit = shuffled.slice(
      0,
      shuffled.length === 0 || random.chance(0.6) ? 1 : random.integer(1, shuffled.length + 1),
    );
    const pods = hit.map(({ name }) => name);
    const others = shuffled.slice(hit.length).map(({ name }) => name);
    const victims = { pods, others, nodes: [...new Set(hit.map(({ node }) => node))], services, random };
    const known = [...(pods.length > 0 ? incidents : []), ...(services.etcdMasters.length > 0 ? etcdIncidents : [])];
    const possible = known.map((draw) => draw(victims)).filter(({ length }) => length > 0);
    const faults =
      index === 0 || random.chance(0.4) ? (possible[number % possible.length] ?? []) : random.pick(possible);
    // A long fault outlasts leases and timeouts. Times are not round, because those of requests are.
    const isLong = random.chance(0.5);
    const forMs = Math.round(isLong ? runMs * (0.3 + 0.35 * random.fraction()) : 10 * 100 ** random.fraction());
    const atMs = Math.max(0, runMs * 0.9 - forMs) * random.fraction();
    return { atMs, forMs, faults };
  }).sort((one, other) => one.atMs - other.atMs);
  return drawn.flatMap(({ atMs, forMs, faults }) =>
    faults.map(
      (fault, order): FaultStep =>
        ({
          at: `${(atMs + order / 10).toFixed(1)}ms`,
          ...fault,
          ...(!('deletePods' in fault) && { for: `${forMs}ms` }),
        }) as FaultStep,
    ),
  );
}

/**
 * Returns the kinds of maintenance for a test. The drain of its only node would stop any service. A test that cannot
 * lose pods gets none, unless it asks for them.
 */
export function maintenanceOf({ nodes, excluded = [], zeroDowntime }: Setup): readonly FaultName[] {
  if (excluded.includes('deletePods') && zeroDowntime !== true) return [];
  return maintenanceFaults.filter((fault) => !excluded.includes(fault) && (fault !== 'drain' || nodes > 1));
}

/**
 * Returns one rollout or drain, alone, because any other fault would explain a failed request. It names no pod, so the
 * plan still applies after a change of the manifest.
 */
export function drawMaintenance(fault: FaultName, { pods }: Services, runMs: number, random: Random): FaultStep {
  const { name, node } = random.pick(pods);
  const at = `${(runMs * (0.05 + 0.25 * random.fraction())).toFixed(1)}ms`;
  if (fault === 'drain') return { at, drain: node, for: `${Math.round(runMs * 0.6)}ms` };
  return { at, rollout: name.replace(/^\S+/, random.pick(['random pod', 'every pod'])) };
}

/** Returns the leader, a master that has clients, or enough masters to stop the store. */
function someMasters({ services, random }: Victims): string {
  return random.pick(['leader', random.pick(services.etcdMasters), 'majority of masters']);
}
