/**
 * Draws faults. A new run has only one or two types of faults, but repeats them: bugs often need the same fault several
 * times, and a mix of all types seldom has that (Groce and others, "Swarm Testing", 2012).
 */
import type { Random } from '../../../base/random.ts';
import type { FaultAction, FaultStep } from '../faults/plan.ts';

type Draw = (member: string, random: Random) => FaultAction;

const oneOf = (random: Random, ...choicesMs: readonly number[]): string => `${random.pick(choicesMs)}ms`;

const kill: Draw = (member, random) => ({ kill: member, for: oneOf(random, 20, 100, 300, 1_000) });
const draws: readonly Draw[] = [
  kill,
  kill,
  (member, random) => ({ pause: member, for: oneOf(random, 100, 500, 2_000) }),
  (member, random) => ({ isolate: member, for: oneOf(random, 100, 300, 1_000) }),
  (member, random) => ({ isolate: member, oneWay: true, for: oneOf(random, 100, 300, 1_000) }),
  (member, random) => ({ delay: member, by: oneOf(random, 20, 100), for: oneOf(random, 500, 2_000) }),
  (member, random) => ({ slowDisk: member, by: oneOf(random, 20, 100), for: oneOf(random, 500, 2_000) }),
];

/** Most protocols have more to do when their leader fails. */
const leaderChance = 0.5;
/** The chance that each new leader fails, before it has repaired what its predecessor left behind. */
const newLeadersChance = 0.3;
/** The last faults of a run need time to have an effect. */
const faultyPart = 0.85;
const gapsMs = [300, 600, 1_200];
const stepsMax = 20;

/** Returns a fault of any type, for one of the members or for the leader. */
export function drawFault(members: readonly string[], random: Random): FaultAction {
  return random.pick(draws)(random.chance(leaderChance) ? 'leader' : random.pick(members), random);
}

/** Returns the faults of a new run, at random times. */
export function drawSteps(members: readonly string[], seconds: number, random: Random): readonly FaultStep[] {
  const chosen = [random.pick(draws), random.pick(draws)];
  const lastMs = seconds * 1_000 * faultyPart;
  const gapMs = Math.min(lastMs, Math.max(random.pick(gapsMs), lastMs / stepsMax));
  const shareOfLeader = random.pick([0, leaderChance, 1]);
  const steps = Array.from({ length: Math.floor(lastMs / gapMs) }, (_, index): FaultStep => {
    const member = random.chance(shareOfLeader) ? 'leader' : random.pick(members);
    return { at: `${Math.round((index + random.fraction()) * gapMs)}ms`, ...random.pick(chosen)(member, random) };
  });
  const links = random.pick([[], [oneBehind(seconds)], [slowLinks(seconds, 1, 20)], [slowLinks(seconds, 20, 100)]]);
  if (!random.chance(newLeadersChance)) return [...links, ...steps];
  const timing = { when: 'leaderElected', at: oneOf(random, 0, 10, 50), times: steps.length + 1 } as const;
  return [...links, ...steps, { ...timing, ...random.pick(chosen)('leader', random) }];
}

/** Old answers only show if one master lags behind the others. A slow leader would slow down all of them. */
export function oneBehind(seconds: number): FaultStep {
  return { delay: 'follower', to: 'every master', by: '50ms', for: `${seconds}s` };
}

/** On slow links, decisions overlap: a master stands for election before it hears of another candidate. */
function slowLinks(seconds: number, minMs: number, maxMs: number): FaultStep {
  return { delay: 'every master', by: [`${minMs}ms`, `${maxMs}ms`], for: `${seconds}s` };
}
