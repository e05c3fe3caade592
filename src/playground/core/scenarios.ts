/**
 * The guided scenarios. A step waits for a state of the cluster, explains it, and offers the next calls. Its text takes
 * names and results from the run, so that it stays true for another seed.
 */
import type { Call, Performed } from './calls.ts';
import type { Setup } from './setup.ts';

/** What a guide knows of the run. */
export interface Facts {
  /** The replicas that believe that they lead, the one with the highest term first. */
  readonly leaders: readonly { readonly name: string; readonly term: number }[];
  readonly masters: readonly string[];
  readonly isReady: boolean;
  readonly readyPods: number;
  readonly isProgramPaused: boolean;
  readonly performed: readonly Performed[];
  /** Returns a value of the replica that is furthest, or an empty string. */
  stored(key: string): string;
}

interface Step {
  /** What the step waits for, as in "Waiting for …". It also waits until the program can act. */
  readonly awaits: string;
  isReached(facts: Facts): boolean;
  text(facts: Facts): string;
  /** Absent in the last step. */
  readonly next?: (facts: Facts) => { readonly label: string; readonly calls: readonly Call[] };
}

export interface Scenario {
  readonly title: string;
  readonly setup: Partial<Setup>;
  /** The calls with which a new run begins. */
  readonly opening: readonly Call[];
  readonly steps: readonly Step[];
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
const hasPods = (count: number) => (facts: Facts) => facts.leaders.length > 0 && facts.readyPods >= count;

/** Returns the members that were killed or cut off, in order. */
function victims({ performed }: Facts): readonly string[] {
  return performed.flatMap(({ action }) =>
    action.type === 'kill' ? [action.member] : action.type === 'partition' ? (action.groups[0] ?? []) : [],
  );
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
      awaits: 'six pods',
      isReached: hasPods(6),
      text: (facts) =>
        `Each master has a replica of the store. ${leaderOf(facts)} leads them: it orders all writes, and copies each one to the followers. Six pods run on the nodes.`,
      next: (facts) => ({ label: `Kill ${leaderOf(facts)}`, calls: [{ type: 'kill', member: leaderOf(facts) }] }),
    },
    {
      awaits: 'a new leader',
      isReached: (facts) => facts.leaders.length > 0,
      text: (facts) =>
        `The others held an election, and ${leaderOf(facts)} leads in term ${termOf(facts)}. The pods did not notice. Two of three masters are a majority, so the cluster still accepts writes.`,
      next: () => ({ label: 'Scale to nine pods', calls: [scale(9)] }),
    },
    {
      awaits: 'nine pods',
      isReached: hasPods(9),
      text: (facts) => `Nine pods are ready. ${victims(facts)[0]} has missed all these writes.`,
      next: (facts) => {
        const [member = ''] = victims(facts);
        return { label: `Restart ${member}`, calls: [{ type: 'restart', member }] };
      },
    },
    {
      awaits: 'the master to catch up',
      isReached: ({ isReady }) => isReady,
      text: (facts) =>
        `${victims(facts)[0]} has fetched the missing entries from ${leaderOf(facts)}, and follows it. No acknowledged write was lost.`,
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
      awaits: 'six pods',
      isReached: hasPods(6),
      text: (facts) =>
        `${leaderOf(facts)} leads. CheckQuorum is off in this cluster, so a leader that loses its followers does not step down.`,
      next: (facts) => ({
        label: `Cut off ${leaderOf(facts)}`,
        calls: [{ type: 'partition', groups: [[leaderOf(facts)]] }],
      }),
    },
    {
      awaits: 'a second leader',
      isReached: ({ leaders }) => leaders.length > 1,
      text: ({ leaders }) =>
        `Now two masters believe that they lead: ${leaders.map(({ name, term }) => `${name} in term ${term}`).join(' and ')}. Can both accept a write?`,
      next: (facts) => {
        const former = facts.leaders[1]?.name ?? '';
        const label = `Write red at ${former}, blue at ${leaderOf(facts)}`;
        return { label, calls: [paint(former, 'red'), paint(leaderOf(facts), 'blue')] };
      },
    },
    {
      awaits: 'both answers',
      isReached: () => true,
      text: (facts) =>
        `Writing blue ${outcome(facts, paints('blue'))}, and writing red ${outcome(facts, paints('red'))}. A leader needs a majority for each request, and only one side can have it.`,
      next: () => ({ label: 'Heal the partition', calls: [{ type: 'heal' }] }),
    },
    {
      awaits: 'the old leader to step down',
      isReached: ({ leaders, isReady }) => leaders.length === 1 && isReady,
      text: (facts) =>
        `${victims(facts)[0]} has seen the higher term and stepped down. The stored color is ${/"color":"(\w+)"/.exec(facts.stored(colorKey))?.[1] ?? 'missing'}. There were two leaders, but there is only one history.`,
    },
  ],
};

const lostMajority: Scenario = {
  title: 'A lost majority',
  setup: {},
  opening: [scale(6)],
  steps: [
    {
      awaits: 'six pods',
      isReached: hasPods(6),
      text: () => 'Three masters survive the loss of one. What happens if they lose two?',
      next: (facts) => {
        const followers = facts.masters.filter((master) => master !== leaderOf(facts));
        return { label: 'Kill both followers', calls: followers.map((member) => ({ type: 'kill', member })) };
      },
    },
    {
      awaits: 'the leader to step down',
      isReached: ({ leaders }) => leaders.length === 0,
      text: () =>
        'The last master cannot tell dead followers from a partition, so it has stepped down. The pods keep running, because nodes do not need the masters for that.',
      next: () => ({ label: 'Try to scale to nine pods', calls: [scale(9)] }),
    },
    {
      awaits: 'the request to time out',
      isReached: () => true,
      text: (facts) =>
        `The request ${outcome(facts, ({ type }) => type === 'apply')}. Without a majority, the cluster gives up availability to keep its data consistent.`,
      next: (facts) => {
        const [member = ''] = victims(facts);
        return { label: `Restart ${member}`, calls: [{ type: 'restart', member }] };
      },
    },
    {
      awaits: 'a leader',
      isReached: ({ isReady }) => isReady,
      text: (facts) => `Two masters are a majority again, and ${leaderOf(facts)} leads in term ${termOf(facts)}.`,
      next: () => ({ label: 'Scale to nine pods', calls: [scale(9)] }),
    },
    {
      awaits: 'nine pods',
      isReached: hasPods(9),
      text: () => 'Nine pods are ready. One restarted master was enough, and nothing had to be restored.',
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
      isReached: () => true,
      text: () =>
        'Ann holds the lock of a printer, and renews its lease of one second. She is about to write her name, but then her process stalls, as in a long garbage collection.',
      next: () => ({ label: 'Pause Ann for 3 s', calls: [{ type: 'pause', member: 'program', forMs: 3_000 }] }),
    },
    {
      awaits: 'Ann to wake up',
      isReached: () => true,
      text: () => 'Her lease has expired during the pause, so the lock is free.',
      next: () => ({ label: 'Bob takes the lock', calls: [{ type: 'acquireLock', holder: 'bob', lock: 'printer' }] }),
    },
    {
      awaits: 'Bob to get the lock',
      isReached: () => true,
      text: () => 'Bob holds the lock. Only he should write now.',
      next: () => ({ label: 'Bob writes his name', calls: [{ type: 'put', key, value: 'Bob', fence: 'bob' }] }),
    },
    {
      awaits: 'the write',
      isReached: () => true,
      text: ({ stored }) =>
        `The store says "${stored(key)}". Ann checked her lock before the pause, and continues where she stopped.`,
      next: () => ({ label: 'Ann writes without a fence', calls: [{ type: 'put', key, value: 'Ann' }] }),
    },
    {
      awaits: 'the write',
      isReached: () => true,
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
      isReached: () => true,
      text: (facts) =>
        `Ann's fenced write ${outcome(facts, ({ type }) => type === 'put')}, and the store says "${facts.stored(key)}". Write through the lock, with lock.put or lock.transaction.`,
    },
  ],
};

const oldVersion = '1.34';
const newVersion = '1.35';

function upgradeStep(index: number, text: string): Step {
  const master = `master-${index}`;
  const upgrade: Call = { type: 'faults', plan: { steps: [{ upgrade: master, version: newVersion, for: '1s' }] } };
  return {
    awaits: 'all masters to be ready',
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
    upgradeStep(2, 'A master hands over its roles before it stops, so nobody waits for a lease to expire.'),
    {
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

export interface GuideView {
  readonly title: string;
  /** Counted from 1. */
  readonly step: number;
  readonly steps: number;
  readonly text: string;
  readonly isWaiting: boolean;
  readonly next: { readonly label: string; readonly calls: readonly Call[] } | null;
}

/** Returns what the guide says after `done` steps. */
export function guideView({ title, steps }: Scenario, done: number, facts: Facts): GuideView {
  const index = Math.min(done, steps.length - 1);
  const step = steps[index] as Step;
  const isWaiting = facts.isProgramPaused || facts.performed.some(({ end }) => end === null) || !step.isReached(facts);
  const text = isWaiting ? `Waiting for ${step.awaits} …` : step.text(facts);
  return {
    title,
    step: index + 1,
    steps: steps.length,
    text,
    isWaiting,
    next: (!isWaiting && step.next?.(facts)) || null,
  };
}
