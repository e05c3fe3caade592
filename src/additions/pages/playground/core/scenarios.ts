/**
 * The guided scenarios of the playground, such as a leader failover; guide.ts runs them. A step waits for a state of
 * the cluster, explains it, and offers the next calls. Its text takes names and results from the run, so that it stays
 * true for another seed.
 */
import { must } from '../../../../base/assert.ts';
import type { Call } from './calls.ts';
import {
  availableMasters,
  type Facts,
  formerLeader,
  type Guide,
  hasMajority,
  type Offer,
  outageOf,
  recovery,
  type Step,
} from './guide.ts';
import type { Setup } from './setup.ts';

interface Scenario extends Guide {
  readonly setup: Partial<Setup>;
  /** The calls with which a new run begins. */
  readonly opening: readonly Call[];
}

export function webDeployment(replicas: number): string {
  return `apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: nginx }] }
`;
}

const scale = (replicas: number): Call => ({ type: 'apply', manifest: webDeployment(replicas) });
const leaderOf = ({ leaders }: Facts): string => leaders[0]?.name ?? '';
const termOf = ({ leaders }: Facts): number => leaders[0]?.term ?? 0;
const hasLeader = (facts: Facts): boolean => availableMasters(facts).includes(leaderOf(facts));
const isHealed = ({ outages }: Facts): boolean => outages.every(({ type }) => type !== 'cut off');
const hasJustApplied = ({ performed }: Facts): boolean => performed.at(-1)?.action.type === 'apply';

function wantedPods({ stored }: Facts): number {
  return Number(/"spec":{.*?"replicas":(\d+)/.exec(stored('/registry/deployments/default/web'))?.[1] ?? 0);
}

/** Waits for ready pods, and offers to scale up if the Deployment has too few. */
function withPods(count: number): Pick<Step, 'awaits' | 'isReached' | 'repair'> {
  const text = `The scenario needs ${count} pods of the Deployment web.`;
  const next = { label: `Scale to ${count} pods`, calls: [scale(count)] };
  return {
    awaits: `${count} pods`,
    isReached: (facts) => hasLeader(facts) && facts.readyPods >= count,
    repair: (facts) =>
      hasLeader(facts) && facts.readyPods < count && wantedPods(facts) < count ? { text, next } : null,
  };
}

/** Offers to bring back the first unavailable master. */
function bringBack(facts: Facts): Offer {
  const [outage] = facts.masters.flatMap((master) => outageOf(facts, master) ?? []);
  return recovery(must(outage, 'a step that brings back a master is done if all are available'));
}

/** Describes how the latest call that matches has ended. */
function outcome({ performed }: Facts, matches: (call: Call) => boolean): string {
  const error = performed.findLast(({ action }) => matches(action))?.end?.error ?? null;
  return error === null ? 'succeeded' : 'failed';
}

const failover: Scenario = {
  title: 'Leader failover',
  setup: {},
  opening: [scale(6)],
  steps: [
    {
      ...withPods(6),
      isDone: (facts) => formerLeader(facts) !== undefined,
      text: (facts) =>
        `Each master has a replica of the store. ${leaderOf(facts)} leads: it appends each write to its log, and commits it once a majority has a copy. To step through the election of its successor, pause time before you kill it.`,
      next: (facts) => ({ label: `Kill ${leaderOf(facts)}`, calls: [{ type: 'kill', member: leaderOf(facts) }] }),
    },
    {
      awaits: 'a new leader',
      meanwhile:
        'A killed leader closes its connections, which can cut the election timers short. If a leader is isolated or paused, they have to run out.',
      tolerates: 'minority',
      needsPrevious: true,
      isReached: hasLeader,
      isDone: (facts) => hasJustApplied(facts) && wantedPods(facts) >= 9,
      text: (facts) =>
        `${leaderOf(facts)} won a majority of the votes and leads in term ${termOf(facts)}, so the cluster still accepts writes. The controllers and the scheduler have leaders of their own, which they elect through the store, so they can take a moment longer.`,
      next: () => ({ label: 'Scale to nine pods', calls: [scale(9)] }),
    },
    {
      ...withPods(9),
      tolerates: 'minority',
      isDone: (facts) => outageOf(facts, formerLeader(facts)) === undefined,
      text: (facts) =>
        `${facts.readyPods} pods are ready. ${formerLeader(facts)} has missed these writes: its log has no entry of term ${termOf(facts)}.`,
      next: bringBack,
    },
    {
      awaits: 'the master to catch up',
      isReached: ({ isReady }) => isReady,
      text: (facts) =>
        `${formerLeader(facts) ?? 'The old leader'} came back as a follower, and has fetched the missing entries from ${leaderOf(facts)}. No acknowledged write was lost.`,
    },
  ],
};

const colorKey = '/registry/configmaps/default/paint';
const paint = (master: string, color: string): Call => ({
  type: 'apply',
  master,
  manifest: `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: paint }\ndata: { color: ${color} }\n`,
});
const paints = (color: string) => (call: Call) => call.type === 'apply' && call.manifest.includes(`color: ${color}`);

const splitBrain: Scenario = {
  title: 'Split brain',
  setup: { checkQuorum: false },
  opening: [scale(6)],
  steps: [
    {
      ...withPods(6),
      isDone: (facts) => facts.leaders.some(({ name }) => outageOf(facts, name)?.type === 'cut off'),
      text: (facts) =>
        `${leaderOf(facts)} leads. CheckQuorum is off in this cluster, so a leader that loses its followers does not step down. Watch their election timers run out when its heartbeats stop arriving.`,
      next: (facts) => ({
        label: `Cut off ${leaderOf(facts)}`,
        calls: [{ type: 'partition', groups: [[leaderOf(facts)]] }],
      }),
    },
    {
      awaits: 'a second leader',
      tolerates: 'minority',
      needsPrevious: true,
      isReached: (facts) => facts.leaders.length > 1 && hasLeader(facts),
      isDone: (facts) => facts.outages.length === 0 && formerLeader(facts) !== undefined,
      text: ({ leaders }) =>
        `Now two masters believe that they lead: ${leaders.map(({ name, term }) => `${name} in term ${term}`).join(' and ')}. Can both accept a write?`,
      next: (facts) => {
        const former = facts.leaders[1]?.name ?? '';
        const label = `Write red at ${former}, blue at ${leaderOf(facts)}`;
        return { label, calls: [paint(former, 'red'), paint(leaderOf(facts), 'blue')] };
      },
    },
    {
      awaits: 'both replies',
      tolerates: 'minority',
      isDone: isHealed,
      text: (facts) =>
        `Writing blue ${outcome(facts, paints('blue'))}, and writing red ${outcome(facts, paints('red'))}. A leader needs a majority for each request, and only one side can have it, so the old leader's new entries stay uncommitted.`,
      next: () => ({ label: 'Heal the partition', calls: [{ type: 'heal' }] }),
    },
    {
      awaits: 'the old leader to step down',
      isReached: ({ leaders, isReady }) => leaders.length === 1 && isReady,
      text: (facts) => {
        const color = /"color":"(\w+)"/.exec(facts.stored(colorKey))?.[1];
        const result = color === undefined ? '' : ` The stored color is ${color}.`;
        return `${formerLeader(facts) ?? 'The old leader'} saw the higher term and stepped down, and the new leader's entries replaced its uncommitted ones.${result} There were two leaders, but there is only one history.`;
      },
    },
  ],
};

const lostMajority: Scenario = {
  title: 'A lost majority',
  setup: {},
  opening: [scale(6)],
  steps: [
    {
      ...withPods(6),
      tolerates: 'minority',
      isDone: (facts) => !hasMajority(facts),
      text: () => 'Three masters survive the loss of one. What happens if they lose two?',
      next: (facts) => {
        const followers = availableMasters(facts).filter((master) => master !== leaderOf(facts));
        const label = `Kill ${followers.length === 2 ? 'both followers' : followers.join(', ')}`;
        return { label, calls: followers.map((member) => ({ type: 'kill', member })) };
      },
    },
    {
      awaits: 'the leader to step down',
      tolerates: 'all',
      needsPrevious: true,
      isDone: hasJustApplied,
      isReached: ({ leaders }) => leaders.length === 0,
      text: () =>
        'There is no leader: without a majority, a leader steps down and a candidate cannot win. The pods keep running, because nodes do not need the masters for that.',
      next: () => ({ label: 'Try to scale to nine pods', calls: [scale(9)] }),
    },
    {
      awaits: 'the request to time out',
      tolerates: 'all',
      isDone: hasMajority,
      text: (facts) =>
        `The request ${outcome(facts, ({ type }) => type === 'apply')}. Without a majority, the cluster gives up availability to keep its data consistent.`,
      next: bringBack,
    },
    {
      awaits: 'a leader',
      tolerates: 'minority',
      isReached: (facts) => hasLeader(facts) && (facts.isReady || !isHealed(facts)),
      isDone: (facts) => hasJustApplied(facts) && wantedPods(facts) >= 9,
      text: (facts) => `There is a majority again, and ${leaderOf(facts)} leads in term ${termOf(facts)}.`,
      next: () => ({ label: 'Scale to nine pods', calls: [scale(9)] }),
    },
    {
      ...withPods(9),
      tolerates: 'minority',
      text: ({ readyPods }) => `${readyPods} pods became ready. A majority was enough, and nothing had to be restored.`,
    },
  ],
};

const key = 'printer/user';

const unfencedLock: Scenario = {
  title: 'A lock without a fence',
  setup: { nodes: 0 },
  opening: [{ type: 'acquireLock', holder: 'ann', lock: 'printer' }],
  steps: [
    {
      awaits: 'Ann to get the lock',
      isDone: ({ isProgramPaused }) => isProgramPaused,
      text: () =>
        'Ann holds the lock of a printer, and renews its lease of one second. She is about to write her name, but then her process stalls, as in a long garbage collection.',
      next: () => ({ label: 'Pause Ann for 3 s', calls: [{ type: 'pause', member: 'program', forMs: 3_000 }] }),
    },
    {
      awaits: 'Ann to wake up',
      text: () => 'Her lease has expired during the pause, so the lock is free.',
      next: () => ({ label: 'Bob takes the lock', calls: [{ type: 'acquireLock', holder: 'bob', lock: 'printer' }] }),
    },
    {
      awaits: 'Bob to get the lock',
      text: () => 'Bob holds the lock. Only he should write now.',
      next: () => ({ label: 'Bob writes his name', calls: [{ type: 'put', key, value: 'Bob', fence: 'bob' }] }),
    },
    {
      awaits: 'the write',
      text: ({ stored }) =>
        `The store says "${stored(key)}". Ann checked her lock before the pause, and continues where she stopped.`,
      next: () => ({ label: 'Ann writes without a fence', calls: [{ type: 'put', key, value: 'Ann' }] }),
    },
    {
      awaits: 'the write',
      text: ({ stored }) =>
        `The store says "${stored(key)}", although Bob holds the lock. A lock alone does not protect data. A fence lets the store check the lock together with the write.`,
      next: () => ({
        label: 'Both write with a fence',
        calls: [
          { type: 'put', key, value: 'Bob', fence: 'bob' },
          { type: 'put', key, value: 'Ann', fence: 'ann' },
        ],
      }),
    },
    {
      awaits: 'both writes',
      text: (facts) =>
        `Ann's fenced write ${outcome(facts, ({ type }) => type === 'put')}, and the store says "${facts.stored(key)}". Write through the lock, with lock.put or lock.transaction.`,
    },
  ],
};

const oldVersion = '1.34';
const newVersion = '1.35';

function upgrades(call: Call, master: string): boolean {
  const plan = call.type === 'faults' ? JSON.stringify(call.plan) : '';
  return plan.includes(`"upgrade":"${master}"`) && plan.includes(newVersion);
}

function upgradeStep(index: number, text: string): Step {
  const master = `master-${index}`;
  const upgrade: Call = { type: 'faults', plan: { steps: [{ upgrade: master, version: newVersion, for: '1s' }] } };
  return {
    ...withPods(6 + index),
    awaits: 'all masters to be ready',
    isDone: ({ performed }) => performed.some(({ action, end }) => end?.error === null && upgrades(action, master)),
    isReached: (facts) => facts.isReady && facts.readyPods >= 6 + index,
    text: () => text,
    next: () => ({ label: `Upgrade ${master}, and add a pod`, calls: [upgrade, scale(7 + index)] }),
  };
}

const rollingUpgrade: Scenario = {
  title: 'A rolling upgrade',
  setup: { emulatedVersion: oldVersion },
  opening: [scale(6)],
  steps: [
    upgradeStep(
      0,
      `All masters run Kubernetes ${oldVersion}. An upgrade takes a master away for a second. Upgrade one at a time, so that the other two stay a majority.`,
    ),
    upgradeStep(1, `master-0 runs ${newVersion} and the others ${oldVersion}. The seventh pod was added meanwhile.`),
    upgradeStep(
      2,
      'A master releases its controller and scheduler leases before it stops, so nobody waits for them to expire.',
    ),
    {
      ...withPods(9),
      awaits: 'all masters to be ready',
      isReached: (facts) => facts.isReady && facts.readyPods >= 9,
      text: ({ performed }) =>
        `All masters run ${newVersion}, and nine pods are ready. Requests that failed: ${performed.filter(({ end }) => end?.error).length}.`,
    },
  ],
};

export const scenarios = {
  failover,
  'split-brain': splitBrain,
  'lost-majority': lostMajority,
  'unfenced-lock': unfencedLock,
  'rolling-upgrade': rollingUpgrade,
} as const;

export type ScenarioName = keyof typeof scenarios;
