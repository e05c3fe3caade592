/**
 * The kinds of faults that `fuzz` tries on a user's code. The search keeps a table (`fault-table.ts`) that combines
 * places with these kinds, which are its columns. A place is a kind of request, or a member such as a pod, actor or
 * node. Each column says at which places it applies, how long it can last, and which fault plan steps it consists of.
 */

import type { Random } from '../../../base/random.ts';
import type { FaultAction, FaultTiming } from '../../../cluster/faults/core/plan.ts';
import { isFromOutside, isOfClients, isToCluster, type Place, type PlaceType } from './places.ts';
import { msText, takeoverMs } from './timeouts.ts';

/** What a column needs to build the steps of one fault. */
interface FaultContext {
  readonly place: Place;
  /** The duration of its row. */
  readonly forMs: number;
  /** The length of a run without a long fault. */
  readonly usualMs: number;
  readonly random: Random;
}

/** A fault that begins `laterMs` after its request, or after the time that was chosen for its member. */
type Action = FaultAction & Pick<FaultTiming, 'overlap'> & { readonly laterMs?: number };

export interface Column {
  readonly name: string;
  readonly at: readonly PlaceType[];
  readonly fits?: (place: Place) => boolean;
  /**
   * The long variants of the fault, besides the brief one: one that outlasts `each timeout` of the sender, one that
   * outlasts `all timeouts`, or (without a brief one) those that outlast `only TTLs` of leases.
   */
  readonly outlasts?: 'each timeout' | 'all timeouts' | 'only TTLs';
  /**
   * How often the fault occurs in a run: `once`, at a `series` of consecutive requests, or `scattered`, with time in
   * between for work that the next one can lose. By default it occurs both once and several times in a row, and its
   * first attempt may share a run with other faults.
   */
  readonly pattern?: 'once' | 'series' | 'scattered';
  /**
   * The fault makes a lease holder unavailable, so its first long variants outlast the TTLs. That includes a TTL that
   * the code measures by comparing clocks, without a timer.
   */
  readonly endsLeases?: true;
  /** If it lasts long, the pods of a node are replaced. */
  readonly evicts?: true;
  /** Its relative frequency in random runs, and among rows that were tried equally often. Default: 1. */
  readonly weight?: number;
  readonly actions: (context: FaultContext) => readonly Action[];
}

const sender = 'that member';
/** The time in which a kill reaches a container, and for which a file operation is held until then. */
const killMs = 10;
const fileHoldMs = 50;
/** The assumed handling time of a request without a reply, and the limit for one that waits for further requests. */
const handlingMs = { unknown: 5, max: 500 };
/** A watcher is cut off for at least this long, so that the store can elect a leader and accept further writes. */
const unwatchedMs = 2_500;
/**
 * The longest node outage that causes no eviction: even three in a row are shorter than the default profile's limit.
 */
const unevictedMs = 1_600;
const skew = '30s';
/** A plan that names the Deployment still applies after a change of the manifest. Generated names have no vowels. */
const podOfDeployment = /^pod\/(\S+)-[^\Waeiou]{6,10}-[^\Waeiou]{5}(?= |$)/;

const messages = ['ask', 'tell', 'socket'] as const;
const members = ['pod', 'actor', 'client', 'master', 'start'] as const;
const canKillSender = (place: Place): boolean => !isOfClients(place);
const hasReceivers = (place: Place): boolean => place.members.length > 0;
const hasNodes = ({ nodes }: Place): boolean => nodes.length > 0;
const isOne = ({ members }: Place): boolean => members.length === 1;
const lasting = (forMs: number): { readonly for: string } => ({ for: msText(forMs) });
const hold = (forMs: number): Action => ({ delay: 'that request', by: msText(forMs) });

export const holding: Column = {
  name: 'hold',
  at: messages,
  outlasts: 'each timeout',
  weight: 3,
  actions: ({ forMs }) => [hold(forMs)],
};

export const pausing: Column = {
  name: 'pause',
  at: members,
  outlasts: 'all timeouts',
  endsLeases: true,
  actions: ({ place, forMs }) => [{ pause: place.members, ...lasting(forMs) }],
};

export const duplicating: Column = {
  name: 'duplicate',
  at: ['tell'],
  fits: canKillSender,
  actions: () => [{ duplicate: 'that request' }],
};

const requestColumns: readonly Column[] = [
  holding,
  {
    name: 'kill the receiver',
    at: messages,
    fits: hasReceivers,
    actions: (context) => {
      const kill = context.random.chance(0.7) ? context.place.members : [context.random.pick(context.place.members)];
      return [{ laterMs: handledMs(context), overlap: false, kill, ...restart(context) }];
    },
  },
  {
    name: 'kill the sender',
    at: messages,
    fits: canKillSender,
    actions: (context) => [
      { laterMs: context.random.pick([0, handledMs(context)]), kill: sender, ...restart(context) },
    ],
  },
  { name: 'lose the request', at: messages, actions: () => [{ drop: 'that request' }] },
  {
    name: 'pause the sender',
    at: messages,
    fits: (place) => !isFromOutside(place),
    outlasts: 'each timeout',
    endsLeases: true,
    weight: 2,
    actions: (context) => [pauseSender(context)],
  },
  {
    name: 'kill the receiver while the sender is paused',
    at: messages,
    fits: (place) => hasReceivers(place) && !isOfClients(place) && !isToCluster(place),
    pattern: 'series',
    weight: 2,
    // The kill comes when all receivers have replied. Competing senders may be paused at the same time, so that their
    // next requests arrive in any order.
    actions: (context) => [
      { ...pauseSender(context), overlap: true },
      { laterMs: repliedMs(context.place), overlap: false, kill: context.place.members, ...lasting(killMs) },
    ],
  },
  {
    name: 'cut off the sender',
    at: messages,
    outlasts: 'each timeout',
    // Isolating a client only holds its messages back, so they are dropped instead. `overlap: false` keeps the sender's
    // further requests from triggering the fault again and prolonging it.
    actions: ({ place, forMs }) => [
      {
        overlap: false,
        ...(isOfClients(place) ? { drop: sender, chance: 1 } : { isolate: sender }),
        ...lasting(forMs),
      },
    ],
  },
  {
    name: 'hold, and kill the sender',
    at: [...messages, 'file'],
    fits: canKillSender,
    pattern: 'series',
    weight: 3,
    actions: (context) => [
      hold(context.place.type === 'file' ? fileHoldMs : context.forMs),
      { kill: sender, ...restart(context) },
    ],
  },
  {
    name: 'kill the receiver and its node',
    at: ['socket'],
    fits: hasNodes,
    actions: (context) => cutPower(context, handledMs(context)),
  },
  {
    name: 'hold, and kill the node',
    at: ['file'],
    fits: hasNodes,
    pattern: 'scattered',
    weight: 2,
    actions: (context) => [hold(fileHoldMs), ...cutPower(context, 0)],
  },
  duplicating,
];

const memberColumns: readonly Column[] = [
  {
    name: 'kill',
    at: ['pod', 'actor', 'master', 'start'],
    outlasts: 'all timeouts',
    actions: ({ place, forMs }) => [{ kill: place.members, ...lasting(forMs) }],
  },
  pausing,
  {
    name: 'isolate',
    at: members,
    fits: ({ name, others }) => name !== 'every master' || others.length > 0,
    outlasts: 'all timeouts',
    endsLeases: true,
    actions: ({ place, forMs }) => [{ isolate: place.members, ...lasting(forMs) }],
  },
  {
    name: 'cut off from the other pods',
    at: ['pod'],
    fits: ({ members: [pod], others }) => others.some((other) => other !== pod),
    outlasts: 'all timeouts',
    endsLeases: true,
    actions: ({ place: { members: pod, others }, forMs }) => [
      { partition: [pod, others.filter((other) => !pod.includes(other))], ...lasting(forMs) },
    ],
  },
  {
    name: 'cut off from the masters',
    at: ['holder'],
    fits: hasNodes,
    outlasts: 'only TTLs',
    endsLeases: true,
    actions: ({ place, forMs }) => [{ partition: [place.members, 'every master'], ...lasting(forMs) }],
  },
  {
    name: 'pause, and then its rivals',
    at: ['holder'],
    fits: ({ others }) => others.length > 0,
    outlasts: 'only TTLs',
    endsLeases: true,
    weight: 2,
    // The holder regains the lease that it lost, while it still has the state of its earlier term.
    actions: ({ place, forMs }) => [
      { pause: place.members, ...lasting(forMs) },
      { laterMs: forMs + takeoverMs, pause: place.others, ...lasting(forMs) },
    ],
  },
  {
    name: 'kill the node',
    at: ['node', 'start'],
    outlasts: 'all timeouts',
    evicts: true,
    actions: ({ place, forMs }) => [{ kill: place.nodes, ...lasting(forMs) }],
  },
  {
    name: 'isolate the node',
    at: ['node'],
    fits: isOne,
    outlasts: 'all timeouts',
    evicts: true,
    actions: ({ place, forMs }) => [{ isolate: place.nodes, ...lasting(forMs) }],
  },
  {
    name: 'miss events',
    at: ['watcher'],
    pattern: 'once',
    weight: 2,
    // The servers are restarted to end the watch, which would otherwise deliver the missed events once the link is
    // back.
    actions: ({ place, usualMs }) => {
      const forMs = Math.max(unwatchedMs, usualMs / 2);
      return [
        { isolate: place.members, ...lasting(forMs) },
        { laterMs: 0.05 * forMs, kill: place.servers, for: '20ms' },
        { laterMs: 0.9 * forMs, compact: 'history' },
      ];
    },
  },
  {
    name: 'slow network',
    at: ['pod', 'actor', 'client'],
    pattern: 'once',
    actions: ({ place, usualMs, random }) => [
      { delay: place.members, by: ['1ms', random.pick(['50ms', '200ms', '1s'])], ...lasting(usualMs) },
    ],
  },
  {
    name: 'clock behind, then ahead',
    at: ['node', 'actor'],
    fits: (place) => isOne(place) && place.name !== 'random child',
    pattern: 'once',
    actions: ({ place, usualMs }) => [
      { skewClock: place.members, by: `-${skew}`, ...lasting(0.3 * usualMs) },
      { laterMs: 0.35 * usualMs, skewClock: place.members, by: skew, ...lasting(0.3 * usualMs) },
    ],
  },
  {
    name: 'refuse writes',
    at: ['master'],
    fits: ({ name, servers }) => name === 'every master' && servers.some((server) => server.endsWith('/apiserver')),
    pattern: 'once',
    actions: ({ place, usualMs }) => [{ refuseWrites: place.members, chance: 0.5, ...lasting(usualMs / 2) }],
  },
  // A forced deletion would break the guarantee of a StatefulSet that at most one pod with a given name runs.
  {
    name: 'delete',
    at: ['pod'],
    pattern: 'once',
    actions: ({ place }) => [{ deletePods: place.members, graceful: true }],
  },
];

/** What happens to each workload in production every day, in the order in which a search begins with it. */
export const routineFaults: readonly string[] = ['delete', 'kill', 'rollout'];

/** Planned maintenance, as opposed to failures. If a test sets `zeroDowntime`, no request may fail during it. */
export const maintenance: readonly Column[] = [
  {
    name: 'rollout',
    at: ['workload'],
    weight: 0.25,
    pattern: 'once',
    actions: ({ place }) => [
      { rollout: [...new Set(place.members.map((pod) => pod.replace(podOfDeployment, 'deployment/$1')))] },
    ],
  },
  {
    name: 'drain',
    weight: 0.25,
    at: ['node'],
    fits: isOne,
    pattern: 'once',
    actions: ({ place, usualMs }) => [{ drain: place.nodes, ...lasting(0.6 * usualMs) }],
  },
];

/**
 * Returns all columns. Without `mayEvict`, node outages are kept too short to cause an eviction, because a test that
 * excludes the deletion of pods must not lose them in that way either.
 */
export function columnsFor(mayEvict: boolean): readonly Column[] {
  const shortened = ({ outlasts: _, actions, ...column }: Column): Column => ({
    ...column,
    pattern: 'once',
    actions: (context) => actions({ ...context, forMs: Math.min(context.forMs, unevictedMs) }),
  });
  return [
    ...requestColumns,
    ...memberColumns.map((each) => (each.evicts && !mayEvict ? shortened(each) : each)),
    ...maintenance,
  ];
}

/** Gives each order of magnitude the same chance. */
export function logUniform(min: number, max: number, random: Random): number {
  return min * (max / min) ** random.fraction();
}

/**
 * Draws the downtime after a kill. It is mostly short, so that messages of the previous incarnation are still in
 * flight.
 */
function restart({ forMs, random }: FaultContext): { readonly for: string } {
  return lasting(logUniform(5, random.chance(0.75) ? 30 : forMs, random));
}

/**
 * Kills the pods and then their nodes. The first kill closes the connections, on which the clients would otherwise wait
 * for the rest of the run.
 */
function cutPower(context: FaultContext, laterMs: number): readonly Action[] {
  return [
    { laterMs, overlap: false, kill: context.place.members, ...restart(context) },
    { laterMs: laterMs + killMs, overlap: false, kill: context.place.nodes, ...restart(context) },
  ];
}

/**
 * Pauses the sender of a request. A pod is only paused once the reply has arrived, because after an earlier pause its
 * request timeout would fire before it reads the reply.
 */
function pauseSender({ place, forMs }: FaultContext): Action {
  return { laterMs: place.type === 'socket' ? repliedMs(place) : 0, overlap: false, pause: sender, ...lasting(forMs) };
}

/** Returns a time at about which the receiver has done the work, before or after its reply. */
function handledMs({ place: { repliesMs }, random }: FaultContext): number {
  const replyMs = repliesMs.length === 0 ? handlingMs.unknown : random.pick(repliesMs);
  return Math.min(replyMs, handlingMs.max) * (0.5 + 2 * random.fraction());
}

/** Returns a time at which nearly all replies have come. */
function repliedMs({ repliesMs }: Place): number {
  const slowMs = repliesMs.toSorted((left, right) => left - right)[Math.floor(0.9 * repliesMs.length)];
  return 1.5 * Math.min(slowMs ?? handlingMs.unknown, handlingMs.max) + 1;
}
