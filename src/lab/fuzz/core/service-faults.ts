/** Draws the incidents that a service meets: those of its pods, their nodes, the network, and the APIs that it uses. */
import type { Random } from '../../../base/random.ts';
import { type FaultName, maintenanceFaults } from '../../../cluster/faults/core/kinds.ts';
import type { FaultAction, FaultStep } from '../../../cluster/faults/core/plan.ts';
import type { ExcludedFault } from '../../engine/core/trial.ts';
import type { RunLength } from './draft.ts';
import type { ServicePod, Services } from './service-log.ts';
import { outageMsOf, type Timeouts } from './timeouts.ts';
import type { Setup } from './workload-generator.ts';

interface Victims {
  readonly pods: readonly string[];
  readonly nodes: readonly string[];
  readonly others: readonly string[];
  readonly services: Services;
  readonly excluded: readonly ExcludedFault[];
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
  ({ pods, others, random }) =>
    others.length === 0 ? [] : [{ partition: [pods, others], oneWay: random.chance(0.5) }],
  ({ pods, services }) => (services.usesApi ? [{ partition: [pods, 'every master'] }] : []),
  ({ services }) => (services.usesApi ? [{ kill: 'every master/apiserver' }] : []),
  // A loss of power leaves the watches half-open.
  ({ services, excluded }) =>
    services.usesApi && !excluded.includes('powerFailure') ? [{ kill: 'every master' }] : [],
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

/** What the incidents of a search depend on. */
export interface IncidentSources {
  readonly services: Services;
  readonly length: RunLength;
  readonly timeouts: Timeouts;
  readonly excluded: readonly ExcludedFault[];
  readonly random: Random;
}

/** The chance that the first incident of a run outlasts a timeout. The others then mostly fall into it. */
const outlastChance = 0.4;
/** The default profile evicts the pods of a node that is silent for longer. */
const unevictedMs = 5_000;
const outagesOfKindMax = 8;
/** A watcher is cut off for at least this long, so that the store can elect a leader and accept further writes. */
const unwatchedMs = 2_000;
/** The suffixes of a ReplicaSet and of its pods have no vowels. */
const podOfDeployment = /^pod\/(\S+)-[^\Waeiou]{6,10}-[^\Waeiou]{5}(?= |$)/;
/** The time in which a killed container starts again, and sends its first request. */
const startMs = 1_500;

/** Returns one to three incidents. Those with consecutive numbers begin with different kinds. */
export function drawIncidents(sources: IncidentSources, number: number): readonly FaultStep[] {
  const { services, length, timeouts, random } = sources;
  const longMs = random.chance(outlastChance) ? timeouts.outlasting('any', length.outlastedMs, random) : null;
  const first = drawFaults(sources, somePods(services, random), number);
  const outageMs = longMs !== null && mayLast(first, longMs, sources) ? longMs : 0;
  const drawn = Array.from({ length: random.pick([1, 2, 2, 3]) }, (_, index) => {
    if (index === 0 && outageMs > 0)
      return { faults: first, atMs: length.usualMs * 0.4 * random.fraction(), forMs: outageMs };
    const faults =
      index === 0 ? first : drawFaults(sources, somePods(services, random), random.chance(0.4) ? number : null);
    const forMs = usualDurationMs(length, random);
    // Times are not round, because those of requests are.
    return { faults, atMs: Math.max(0, length.usualMs * 0.9 + outageMs - forMs) * random.fraction(), forMs };
  });
  return drawn
    .sort((one, other) => one.atMs - other.atMs)
    .flatMap(({ faults, atMs, forMs }) => timed(faults, atMs, forMs));
}

/**
 * Returns the outage with this number, or no step once each pod has had each. An outage of a pod outlasts all timeouts
 * of the program. First the pod is silent, then the others also start again without it, and then it refuses them.
 * Before that, each watcher misses events that are compacted meanwhile.
 */
export function drawOutage(
  { services, length, timeouts, random }: IncidentSources,
  number: number,
): readonly FaultStep[] {
  const pods = services.pods.map(({ name }) => name);
  const forMs = Math.max(length.usualMs / 2, timeouts.outlasting('program', length.outlastedMs, random) ?? 0);
  const atMs = length.usualMs * (0.15 + 0.15 * random.fraction());
  const silent = (pod: string): readonly FaultStep[] => timed([{ pause: pod }], atMs, forMs);
  const missedAtStart = (pod: string): readonly FaultStep[] => [
    ...timed([{ pause: pod }], atMs, forMs + startMs),
    ...timed([{ kill: pods.filter((other) => other !== pod) }], atMs + 10, shortDurationMs(random) / 10),
  ];
  const refusing = (pod: string): readonly FaultStep[] => timed([{ kill: pod }], atMs, forMs);
  const outages = pods.length > 1 ? [silent, missedAtStart, refusing] : [silent, refusing];
  const hit = pods.slice(0, outagesOfKindMax);
  const watchers = services.pods.filter(({ watches }) => watches !== undefined).slice(0, outagesOfKindMax);
  const all = [
    ...watchers.map((pod) => () => missedEvents(pod, atMs, Math.max(unwatchedMs, length.usualMs / 2))),
    ...outages.flatMap((outage) => hit.map((pod) => () => outage(pod))),
  ];
  return all[number]?.() ?? [];
}

/** The restart of its servers ends the watch, which would otherwise deliver its events when the link is back. */
function missedEvents({ name, watches }: ServicePod, atMs: number, forMs: number): readonly FaultStep[] {
  return [
    ...timed([{ isolate: name }], atMs, Math.round(forMs)),
    ...timed([{ kill: `every master/${watches}` }], atMs + 100, 20),
    { at: `${(atMs + forMs - 200).toFixed(1)}ms`, compact: 'history' },
  ];
}

/** Returns one more incident for a run. Half of them are kills, because a start runs code that little else reaches. */
export function drawIncidentAt(
  sources: IncidentSources,
  pods: readonly ServicePod[],
  atMs: number,
): readonly FaultStep[] {
  const { length, random } = sources;
  const isKill = pods.length > 0 && random.chance(0.5);
  const faults = drawFaults(sources, pods, isKill ? 0 : null);
  return timed(faults, atMs, isKill ? shortDurationMs(random) : usualDurationMs(length, random));
}

/** Returns one pod, or less often several. */
export function somePods({ pods }: Services, random: Random): readonly ServicePod[] {
  const count = pods.length === 0 || random.chance(0.6) ? 1 : random.integer(1, pods.length + 1);
  return random.shuffle(pods).slice(0, count);
}

/** Returns the faults of the incident with this number, or of a random one. */
function drawFaults(
  { services, excluded, random }: IncidentSources,
  hit: readonly ServicePod[],
  number: number | null,
): ReturnType<Incident> {
  const pods = hit.map(({ name }) => name);
  const others = services.pods.map(({ name }) => name).filter((name) => !pods.includes(name));
  const victims = { pods, others, nodes: [...new Set(hit.map(({ node }) => node))], services, excluded, random };
  const known = [...(pods.length > 0 ? incidents : []), ...(services.etcdMasters.length > 0 ? etcdIncidents : [])];
  const possible = known.map((draw) => draw(victims)).filter(({ length }) => length > 0);
  return number === null ? random.pick(possible) : (possible[number % possible.length] ?? []);
}

/** Only an outage gains from a long duration. A test that cannot lose pods must not lose them to an eviction either. */
function mayLast(faults: ReturnType<Incident>, forMs: number, { services, excluded }: IncidentSources): boolean {
  const targets = new Set(faults.flatMap((fault) => Object.values(fault).flat()));
  const evicts = forMs > unevictedMs && services.pods.some(({ node }) => targets.has(node));
  return (
    faults.some((fault) => outageMsOf(fault as FaultStep, forMs) === forMs) &&
    !(evicts && excluded.includes('deletePods'))
  );
}

function usualDurationMs({ usualMs }: RunLength, random: Random): number {
  return random.chance(0.5) ? Math.round(usualMs * (0.3 + 0.35 * random.fraction())) : shortDurationMs(random);
}

function shortDurationMs(random: Random): number {
  return Math.round(10 * 100 ** random.fraction());
}

function timed(faults: ReturnType<Incident>, atMs: number, forMs: number): readonly FaultStep[] {
  const at = `${atMs.toFixed(1)}ms`;
  return faults.map((fault) => ({ at, ...fault, ...(!('deletePods' in fault) && { for: `${forMs}ms` }) }) as FaultStep);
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
 * Returns one rollout or drain, alone, because any other fault would explain a failed request. It leaves the `spared`
 * pods where they are, and returns no step if it cannot.
 */
export function drawMaintenance(
  fault: FaultName,
  pods: readonly ServicePod[],
  spared: readonly ServicePod[],
  runMs: number,
  random: Random,
): readonly FaultStep[] {
  const free = pods.filter(
    (pod) => !spared.some((other) => (fault === 'drain' ? other.node === pod.node : other === pod)),
  );
  if (free.length === 0) return [];
  const { name, node } = random.pick(free);
  const at = `${(runMs * (0.05 + 0.25 * random.fraction())).toFixed(1)}ms`;
  if (fault === 'drain') return [{ at, drain: node, for: `${Math.round(runMs * 0.6)}ms` }];
  // A plan that names no pod still applies after a change of the manifest.
  const any = name.replace(/^\S+/, random.pick(['random pod', 'every pod']));
  return [{ at, rollout: spared.length === 0 ? any : name.replace(podOfDeployment, 'deployment/$1') }];
}

/** Returns the leader, a master that has clients, or enough masters to stop the store. */
function someMasters({ services, random }: Victims): string {
  return random.pick(['leader', random.pick(services.etcdMasters), 'majority of masters']);
}
