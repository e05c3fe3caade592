/**
 * Draws the fault plans for the random runs of `fuzz` on a user's test. The systematic runs try the rows of a table one
 * by one, where a row is one kind of fault at one place (a kind of request or a member). The random runs add what no
 * row has: overlapping faults, and sequences of partitions.
 */

import type { Random } from '../../../base/random.ts';
import { drawActorFaults, drawBridges, drawRounds } from './actor-faults.ts';
import { duplicating } from './fault-columns.ts';
import type { Row } from './fault-table.ts';
import { isActor, type Place, roleOf } from './places.ts';
import { planTogether, type RowFaultPlan } from './row-plans.ts';

export interface RandomSources {
  readonly singles: readonly Row[];
  /** The sets of actors that can form a protocol. */
  readonly peers: readonly (readonly string[])[];
  readonly usualMs: number;
  readonly random: Random;
}

/** The chance that a combination has a fault beyond a timeout. */
const longChance = 0.25;
/**
 * The weight of plans with rounds of partitions if actors talk to each other. Other kinds of plans have the weight 1.
 */
const protocolWeight = 8;

export function doActorsTalk(places: readonly Place[]): boolean {
  return places.some(({ senders, members }) => senders.some(isActor) && members.some(isActor));
}

/** Returns the kinds of plans that fit a test, each as often as its weight. */
export function randomPlans(sources: RandomSources): readonly (() => RowFaultPlan)[] {
  const { singles, peers, usualMs, random } = sources;
  const places = [...new Set(singles.map(({ place }) => place))];
  const plan = (steps: RowFaultPlan['steps'], rows: readonly Row[] = []): RowFaultPlan => ({
    steps,
    rows,
    neededMs: usualMs,
  });
  const rounds = (): RowFaultPlan => {
    const duplicated = random.shuffle(singles.filter(({ column }) => column === duplicating)).slice(0, 1);
    return plan(drawActorFaults(random.pick(peers), usualMs, planTogether(duplicated, usualMs, random).steps, random));
  };
  const large = peers.filter(({ length }) => length > 2);
  const ofPods = singles.filter(({ place }) => place.type === 'pod');
  const replicas = [...Map.groupBy(ofPods, ({ place }) => roleOf(place.name)).values()]
    .map((rows) => ({ rows, pods: [...new Set(rows.flatMap(({ place }) => place.members))] }))
    .filter(({ rows, pods }) => pods.length > 2 && rows[0]?.place.members.length === 1);
  return [
    ...(singles.length > 0 ? [() => combination(sources)] : []),
    ...Array.from({ length: peers.length === 0 ? 0 : doActorsTalk(places) ? protocolWeight : 1 }, () => rounds),
    ...(large.length > 0 ? [() => plan(drawBridges(random.pick(large), places, usualMs, random))] : []),
    ...random
      .shuffle(replicas)
      .slice(0, 1)
      .map((group) => () => plan(drawRounds(group.pods, usualMs, random), group.rows)),
  ];
}

/** Combines two or three single faults, often at one place. */
function combination({ singles, usualMs, random }: RandomSources): RowFaultPlan {
  const draw = (rows: readonly Row[]): Row => {
    const byColumn = [...Map.groupBy(rows, ({ column }) => column)];
    return random.pick(byColumn.flatMap(([{ weight = 1 }, own]) => Array<Row>(4 * weight).fill(random.pick(own))));
  };
  const brief = singles.filter(({ timeoutMs }) => timeoutMs === 0);
  const first = draw(brief.length === 0 || random.chance(longChance) ? singles : brief);
  const any = [first, ...brief.filter(({ shownBy }) => shownBy === first.shownBy)];
  const near = any.filter(({ place }) => place === first.place);
  const others = Array.from({ length: random.integer(1, 2) }, () => draw(random.chance(0.5) ? near : any));
  return planTogether([...new Set([first, ...others])], usualMs, random);
}
