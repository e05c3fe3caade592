/**
 * Finds the fault rules that can apply to a message, without reading all of them. A partition has a rule for each pair
 * of separated members, so a large cluster has tens of thousands.
 */
import { memberOf } from '../../actor/address.ts';

type Homes = Readonly<Record<string, string>>;

/** The parts of a `PlacedRule` (link-faults.ts) that say between which members it can apply. */
interface RuleEnds {
  readonly from: string;
  readonly to: string;
  readonly homes?: Homes;
}

interface Lookup {
  /** The positions of the rules, by the members of `from` and then of `to`. `*` counts as a member. */
  readonly positions: ReadonlyMap<string, ReadonlyMap<string, readonly number[]>>;
  readonly homes: readonly Homes[];
}

/** To read this many rules costs less than to look them up. */
const fewRules = 16;

export class RuleIndex<Rule extends RuleEnds> {
  readonly #rules: readonly Rule[];
  #lookup: Lookup | undefined;

  constructor(rules: readonly Rule[]) {
    this.#rules = rules;
  }

  /** Returns the rules that apply between two paths, and maybe others. They keep their order, as do their draws. */
  candidates(from: string, to: string): readonly Rule[] {
    if (this.#rules.length <= fewRules) return this.#rules;
    this.#lookup ??= lookupOf(this.#rules);
    const { positions, homes } = this.#lookup;
    const receivers = namesOf(to, homes);
    return namesOf(from, homes)
      .flatMap((sender) => receivers.flatMap((receiver) => positions.get(sender)?.get(receiver) ?? []))
      .sort((left, right) => left - right)
      .flatMap((position) => this.#rules[position] ?? []);
  }
}

function lookupOf(rules: readonly RuleEnds[]): Lookup {
  const memberAt = (end: 'from' | 'to') => (position: number) => memberOf(rules[position]?.[end] ?? '');
  const bySender = [...Map.groupBy(rules.keys(), memberAt('from'))];
  return {
    positions: new Map(bySender.map(([sender, all]) => [sender, Map.groupBy(all, memberAt('to'))])),
    homes: [...new Set(rules.map(({ homes }) => homes))].filter((homes) => homes !== undefined),
  };
}

/** Returns the members by which a rule can name a path. */
function namesOf(path: string, homes: readonly Homes[]): readonly string[] {
  const member = memberOf(path);
  const hosts = homes.flatMap((each) => (Object.hasOwn(each, member) ? memberOf(each[member] ?? member) : []));
  return [...new Set(['*', member, ...hosts])];
}
