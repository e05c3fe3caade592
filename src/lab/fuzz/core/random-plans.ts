/** The random runs of a search, which have what no row has: faults that overlap, and sequences of partitions. */

import { groupBy } from '../../../base/group-by.ts';
import type { Random } from '../../../base/random.ts';
import { drawActorFaults, drawBridges, drawRounds } from './actor-faults.ts';
import { duplicating } from './fault-columns.ts';
import type { Row } from './fault-table.ts';
import { isActor, type Place, roleOf } from './places.ts';
import { type Plan, planTogether } from './row-plans.ts';

export interface RandomSources {
  readonly singles: readonly Row[];
  /** The sets of actors that can form a protocol. */
  readonly peers: readonly (readonly string[])[];
  readonly usualMs: number;
  readonly random: Random;
}

/** The chance that a combination has a fault beyond a timeout. */
const longChance = 0.25;
/** How many times as often as the other kinds of plans rounds of partitions come, if actors talk to each other. */
const protocolWeight = 8;

export function doActorsTalk(places: readonly Place[]): boolean {
  return places.some(({ senders, members }) => senders.some(isActor) && members.some(isActor));
}

/** Returns the kinds of plans that fit a test, each as often as its weight. */
export function randomPlans(sources: RandomSources): readonly (() => Plan)[] {
  const { singles, peers, usualMs, random } = sources;
  const places = [...new Set(singles.map(({ place }) => place))];
  const plan = (steps: Plan['steps'], rows: readonly Row[] = []): Plan => ({ steps, rows, neededMs: usualMs });
  const rounds = (): Plan => {
    const duplicated = random.shuffle(singles.filter(({ column }) => column === duplicating)).slice(0, 1);
    return plan(drawActorFaults(random.pick(peers), usualMs, planTogether(duplicated, usualMs, random).steps, random));
  };
  const large = peers.filter(({ length }) => length > 2);
  const ofPods = singles.filter(({ place }) => place.type === 'pod');
  const replicas = [...groupBy(ofPods, ({ place }) => roleOf(place.name)).values()]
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
function combination({ singles, usualMs, random }: RandomSources): Plan {
  const draw = (rows: readonly Row[]): Row => {
    const byColumn = [...groupBy(rows, ({ column }) => column)];
    return random.pick(byColumn.flatMap(([{ weight = 1 }, own]) => Array<Row>(4 * weight).fill(random.pick(own))));
  };
  const brief = singles.filter(({ timeoutMs }) => timeoutMs === 0);
  const first = draw(brief.length === 0 || random.chance(longChance) ? singles : brief);
  const any = [first, ...brief.filter(({ shownBy }) => shownBy === first.shownBy)];
  const near = any.filter(({ place }) => place === first.place);
  const others = Array.from({ length: random.integer(1, 2) }, () => draw(random.chance(0.5) ? near : any));
  return planTogether([...new Set([first, ...others])], usualMs, random);
}
