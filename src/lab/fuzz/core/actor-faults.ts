/**
 * Draws random fault plans with which `fuzz` tests a protocol among the user's actors, such as a leader election. A
 * plan has rounds of Jepsen-style partitions, where a round is one fault and its healing, plus kills, an unreliable
 * network and skewed clocks. Each run gets only some of these, so that the protocol still makes progress.
 */

import type { Random } from '../../../base/random.ts';
import type { FaultName } from '../../../cluster/faults/core/kinds.ts';
import type { FaultAction, FaultStep, FaultTrigger } from '../../../cluster/faults/core/plan.ts';
import { isActor, type Place, roleOf } from './places.ts';
import { msText } from './timeouts.ts';

/** Actors as the targets of a fault plan, such as `actor n0`. */
type Peers = readonly string[];

/** Builds one fault from a shuffled list of actors. The first actor is the victim. */
type Shape = (peers: Peers, lasts: { readonly for: string }, random: Random) => FaultAction;

/** The assumptions on which a protocol may legitimately rely, by the fault that breaks each. Reports name them. */
export const assumptions: Readonly<Partial<Record<FaultName, string>>> = {
  duplicate: 'at-most-once delivery',
  reorder: 'ordered delivery',
  skewClock: 'synchronized clocks',
};

const oneAgainstRest: Shape = (peers, lasts) => ({ partition: split(peers, 1), ...lasts });
const halves: Shape = (peers, lasts) => ({ partition: split(peers, peers.length >> 1), ...lasts });
/** A bridge partition: two halves that cannot reach each other, and one actor that still reaches both. */
const bridge: Shape = (peers, ...rest) => halves(peers.length > 2 ? peers.slice(0, -1) : peers, ...rest);
const oneWay: Shape = (peers, lasts, random) => {
  const sides = split(peers, random.integer(1, peers.length >> 1));
  return { partition: random.shuffle(sides), oneWay: true, ...lasts };
};
/** The only partition that also cuts off the store. */
const isolated: Shape = (peers, lasts) => ({ isolate: peers.slice(0, 1), ...lasts });
const paused: Shape = (peers, lasts) => ({ pause: peers.slice(0, 1), ...lasts });
const killed: Shape = (peers, lasts, random) => ({
  kill: peers.slice(0, random.chance(0.75) ? 1 : random.integer(1, peers.length)),
  ...lasts,
});

const ofOneActor = [isolated, paused, killed];
/** The sets of fault shapes from which one is chosen for all rounds of a run. A round is one fault and its healing. */
const mixes: readonly (readonly Shape[])[] = [
  [oneAgainstRest, halves],
  [oneAgainstRest, halves],
  [oneAgainstRest, halves, bridge, oneWay],
  [oneAgainstRest, halves, bridge, oneWay],
  [bridge, oneWay],
  [oneAgainstRest, halves, oneWay, ...ofOneActor],
];

/** The timeouts of a protocol are unknown, so the length of the rounds differs from run to run. */
const roundCounts = [2, 3, 4, 6, 8, 12];
const killsChance = 0.4;
/** A kind of message is rare if the most frequent one is sent this many times as often. */
const rareBy = 8;
const restartsMax = 24;

/** Returns the sets of actors that can form a protocol: the spawned ones, and children that talk to their siblings. */
export function peerGroups(spawned: readonly string[], places: readonly Place[]): readonly Peers[] {
  const parentOf = (actor: string): string => actor.slice(0, actor.lastIndexOf('/') + 1);
  const talking = places.flatMap(({ senders, members }) => {
    const sending = new Set(senders.filter(isActor).map(parentOf));
    const shared = new Set(
      members
        .filter(isActor)
        .map(parentOf)
        .filter((parent) => sending.has(parent)),
    );
    const families = Map.groupBy(
      [...new Set([...senders, ...members])].filter((one) => isActor(one) && shared.has(parentOf(one))),
      parentOf,
    ).values();
    return [...families].filter(({ length }) => length > 1).flat();
  });
  const actors = new Set([...spawned.map((name) => `actor ${name}`), ...talking]);
  const groups = [...Map.groupBy([...actors], parentOf).values()];
  return groups.length > 1 ? groups.filter(({ length }) => length > 1) : groups;
}

/** Returns the faults of a run. `group` must not be empty. Some runs include the steps of `duplicates`. */
export function drawActorFaults(
  group: Peers,
  runMs: number,
  duplicates: readonly FaultStep[],
  random: Random,
): readonly FaultStep[] {
  // Actors whose names differ only in their numbers are replicas, and the others may be their clients.
  const roles = [...Map.groupBy(group, roleOf).values()].filter(({ length }) => length > 2);
  const peers = roles.length > 0 && random.chance(0.5) ? random.pick(roles) : group;
  return [
    ...(peers.length > 1 ? network(runMs, duplicates, random) : []),
    ...(random.chance(peers.length > 1 ? 0.2 : 1) ? [skewedClock(group, runMs, random)] : []),
    ...drawRounds(peers, runMs, random),
  ];
}

/**
 * Returns bridge partitions, in which one actor reaches both sides. They begin at the start of the run, when the first
 * roles are chosen, because only then can both sides ask that actor for the same promise (such as a vote). In addition,
 * an actor is killed and restarted at once whenever it sends one rare kind of message. Such messages belong to a change
 * of roles, and often make a promise that must survive a restart.
 */
export function drawBridges(peers: Peers, places: readonly Place[], runMs: number, random: Random): FaultStep[] {
  const count = random.pick([2, 3, 4]);
  const tells = places.filter(({ type }) => type === 'tell');
  const countMax = Math.max(...tells.map((place) => place.count)) / rareBy;
  const rare = random.shuffle(tells.filter((place) => place.count <= countMax)).slice(0, 1);
  return [
    ...Array.from({ length: count }, (_, index) => ({
      at: msText((index * runMs) / count),
      ...bridge(random.shuffle(peers), { for: msText(runMs / count) }, random),
    })),
    ...rare.map(({ name }) => ({ when: name as FaultTrigger, times: restartsMax, kill: 'that member', for: '10ms' })),
  ];
}

/**
 * Returns a sequence of faults that fills the run. Some rounds follow each other without a gap, so that an actor which
 * has fallen behind is needed at once for a majority.
 */
export function drawRounds(peers: Peers, runMs: number, random: Random): readonly FaultStep[] {
  const shapes = peers.length > 1 ? random.pick(mixes) : ofOneActor;
  const usualMs = runMs / random.pick(roundCounts);
  const gapChance = random.pick([0, 0.5, 1]);
  const hasKills = random.chance(killsChance);
  const steps: FaultStep[] = [];
  let atMs = random.fraction() * 0.2 * runMs;
  while (atMs < 0.9 * runMs) {
    const forMs = (0.4 + random.fraction()) * usualMs;
    steps.push({ at: msText(atMs), ...random.pick(shapes)(random.shuffle(peers), { for: msText(forMs) }, random) });
    if (hasKills && random.chance(0.6)) {
      const lasts = { for: msText(random.pick([20, 20, usualMs / 4, usualMs])) };
      const at = msText(atMs + random.pick([random.fraction(), 1]) * forMs);
      steps.push({ at, ...killed(random.shuffle(peers), lasts, random) });
    }
    atMs += forMs + (random.chance(gapChance) ? random.fraction() * 0.7 * usualMs : 0);
  }
  return steps;
}

function network(runMs: number, duplicates: readonly FaultStep[], random: Random): readonly FaultStep[] {
  const always = { to: 'every actor', for: msText(runMs) };
  const delay = { delay: 'every actor', by: ['1ms', random.pick(['20ms', '60ms', '200ms'])], ...always };
  const drop = { drop: 'every actor', chance: random.pick([0.05, 0.2]), ...always };
  // A tell can only be overtaken while it is delayed.
  const reorder = [delay, { reorder: 'every actor', chance: 0.5, ...always }];
  if (random.chance(0.4)) return [];
  return random.pick<readonly FaultStep[]>([
    [delay],
    [delay, drop],
    [drop],
    duplicates,
    reorder,
    [...reorder, ...duplicates],
  ]);
}

function skewedClock(peers: Peers, runMs: number, random: Random): FaultStep {
  const by = `${random.pick(['', '-'])}${random.pick(['100ms', '1s', '5s'])}`;
  return { at: msText((random.fraction() * runMs) / 2), skewClock: random.pick(peers), by, for: msText(runMs / 2) };
}

function split(peers: Peers, count: number): readonly Peers[] {
  return [peers.slice(0, count).toSorted(), peers.slice(count).toSorted()];
}
