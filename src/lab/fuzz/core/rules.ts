/**
 * A rule repeats one fault at many requests of one kind: a fault of the sender, a fault of the message, or both. The
 * search sweeps all combinations, and also mixes them. What senders and receivers are is up to the `RequestKind`.
 */

import type { Random } from '../../../base/random.ts';
import type { FaultAction, FaultStep, FaultTiming, FaultTrigger } from '../../../cluster/faults/core/plan.ts';
import type { ExcludedFault } from '../../engine/core/trial.ts';

/** The requests of a run that fire the same trigger, and what can happen to them. */
export interface RequestKind {
  readonly when: FaultTrigger;
  readonly count: number;
  /** The usual time until a request has been handled. */
  readonly replyMs: number;
  /** The longest TTL of what its senders hold, or 0. */
  readonly ttlMs: number;
  readonly isRead: boolean;
  readonly canKillSender: boolean;
  readonly canDuplicate: boolean;
  /** Its sender learns of a loss, and may send it again to a receiver that has restarted. */
  readonly hasConnection?: boolean;
  /** A system call of its receivers, which can only be held while they are killed. */
  readonly isFileOperation?: boolean;
  /** The receiver and its replicas, if they are under test. */
  readonly receivers: readonly string[];
  /** The target from which a sender is cut off, or null for everything. */
  readonly peers: string | null;
}

/** What is drawn for each use of a rule. */
interface Variant {
  readonly kind: RequestKind;
  readonly long: string;
  readonly short: string;
  readonly afterReply: string;
  readonly restarted: readonly string[];
}

const sender = 'that member';

const ruleFaults = {
  pause: ({ long }) => ({ pause: sender, for: long }),
  kill: ({ short }) => ({ kill: sender, for: short }),
  // A sender that is cut off goes on sending, which would prolong the fault without end.
  cut: ({ kind: { peers }, long }) => ({
    overlap: false,
    ...(peers === null ? { isolate: sender } : { partition: [sender, peers] }),
    for: long,
  }),
  loseReply: ({ short }) => ({ drop: sender, chance: 1, for: short }),
  hold: ({ long }) => ({ delay: 'that request', by: long }),
  reset: () => ({ drop: 'that request' }),
  duplicate: () => ({ duplicate: 'that request' }),
  restartReceiver: ({ afterReply, restarted, short }) => ({ at: afterReply, kill: restarted, for: short }),
} satisfies Record<string, (variant: Variant) => FaultTiming & FaultAction>;

type RuleFault = keyof typeof ruleFaults;

interface Rule {
  readonly faults: readonly RuleFault[];
  tries: number;
}

interface KnownKind {
  kind: RequestKind;
  /** The fewest faults with which the kind has appeared. A request of a recovery needs them. */
  context: readonly FaultStep[];
  readonly rules: readonly Rule[];
}

/** Each duplicate of a message that gets a reply starts another exchange, so a fixed share would grow exponentially. */
const duplicatesMax = 8;
/** The most requests that a rule hits in a sweep, and in a mix. */
const sweptMax = 40;
const mixedMax = 24;
const kindsMax = 200;
/** How many times rarer the turns of reads are, and those of requests that only follow a fault. */
const rarerBy = 2.5;
/** The time in which an expired lease is noticed, and a rival takes over. */
export const takeoverMs = 300;

export class Rules {
  readonly #random: Random;
  readonly #excluded: readonly ExcludedFault[];
  readonly #kinds = new Map<FaultTrigger, KnownKind>();
  #ttlMs = 0;

  constructor(random: Random, excluded: readonly ExcludedFault[] = []) {
    this.#random = random;
    this.#excluded = excluded;
  }

  /** The length of a run in which a lease can change hands three times. */
  get neededSeconds(): number {
    return Math.ceil((3.5 * this.#ttlMs) / 1_000 + 2);
  }

  /** Takes the requests of a run that had these faults. */
  learn(kinds: readonly RequestKind[], steps: readonly FaultStep[]): void {
    for (const kind of kinds) {
      this.#ttlMs = Math.max(this.#ttlMs, kind.ttlMs);
      const known = this.#kinds.get(kind.when) ?? { kind, context: steps, rules: this.#rulesFor(kind) };
      if (known.rules.length > 0 && this.#kinds.size < kindsMax) this.#kinds.set(kind.when, known);
      known.kind = { ...known.kind, count: 0.8 * known.kind.count + 0.2 * kind.count };
      if (steps.length <= known.context.length) known.context = steps;
    }
  }

  /** Returns the least-tried rule at a series of consecutive requests. Empty if no request is known. */
  sweep(runMs: number): readonly FaultStep[] {
    const random = this.#random;
    const all = [...this.#kinds.values()].flatMap(({ kind, context, rules }) => {
      const rarity = kind.isRead || context.length > 0 ? rarerBy : 1;
      // Pairs get twice the turns, because random faults also find most of what a single fault does.
      return rules.map((rule) => ({ kind, context, rule, cost: ((rule.tries + 1) * rarity) / rule.faults.length }));
    });
    const [due] = random.shuffle(all).toSorted((left, right) => left.cost - right.cost);
    if (due === undefined) return [];
    const { kind, context, rule } = due;
    const skip = Math.floor((random.fraction() * kind.count) / 3);
    const times = Math.ceil(Math.min(sweptMax, Math.max(3, kind.count * this.#between(0.3, 1))));
    const variant = this.#variant(kind, runMs, rule.tries === 0);
    rule.tries += 1;
    return withFewDuplicates([...context, ...stepsOf(rule, variant, { skip, times })]);
  }

  /** Returns this many random rules, each at scattered requests of one kind or of several. */
  mix(count: number, runMs: number): readonly FaultStep[] {
    const random = this.#random;
    const all = [...this.#kinds.values()];
    const draw = (): readonly FaultStep[] => {
      const first = random.pick(all);
      const rule = random.shuffle(first.rules).find((each) => !each.faults.includes('duplicate'));
      if (rule === undefined) return [];
      const share = random.pick([0, 0.5]);
      const fitting = all.filter(({ rules }) => rules.some((each) => each.faults.join() === rule.faults.join()));
      const chosen = fitting.filter((known) => known === first || random.chance(share));
      return this.#scattered(chosen, this.#between(1, mixedMax)).flatMap(({ kind, skip }) =>
        stepsOf(rule, this.#variant(kind, runMs, false), { skip }),
      );
    };
    return all.length === 0 ? [] : Array.from({ length: count }, draw).flat();
  }

  /** Returns steps that duplicate a few scattered messages. */
  duplicates(): readonly FaultStep[] {
    const fitting = [...this.#kinds.values()].filter(({ kind }) => kind.canDuplicate);
    const chosen = fitting.length === 0 ? [] : this.#scattered(fitting, duplicatesMax);
    return chosen.map(({ kind: { when }, skip }) => ({ when, skip, ...ruleFaults.duplicate() }));
  }

  /** Draws up to `count` distinct requests. Each kind has the same chance, however frequent it is. */
  #scattered(kinds: readonly KnownKind[], count: number): readonly { kind: RequestKind; skip: number }[] {
    const drawn = Array.from({ length: Math.round(count) }, () => {
      const { kind } = this.#random.pick(kinds);
      const skip = Math.floor(this.#random.fraction() * kind.count);
      return [`${kind.when} ${skip}`, { kind, skip }] as const;
    });
    return [...new Map(drawn).values()];
  }

  #rulesFor(kind: RequestKind): readonly Rule[] {
    const sample = this.#variant(kind, 1_000, true);
    const isAllowed = (name: RuleFault): boolean => !this.#excluded.some((fault) => fault in ruleFaults[name](sample));
    return combinationsFor(kind).flatMap((chosen) => (chosen.every(isAllowed) ? [{ faults: chosen, tries: 0 }] : []));
  }

  /** The first use of a rule outlasts a lease, restarts at once, and hits all replicas. */
  #variant(kind: RequestKind, runMs: number, isFirst: boolean): Variant {
    const random = this.#random;
    const longMs =
      this.#ttlMs > 0 && (isFirst || random.chance(0.5))
        ? takeoverMs + this.#ttlMs * this.#between(1.1, 1.5)
        : this.#between(runMs / (isFirst ? 6 : 10), runMs / 2);
    return {
      kind,
      long: ms(longMs),
      short: ms(isFirst || random.chance(0.6) ? this.#between(5, 30) : this.#between(30, runMs / 4)),
      afterReply: ms(kind.replyMs * (0.5 + 2.5 * random.fraction())),
      restarted: isFirst || random.chance(0.5) ? kind.receivers : random.shuffle(kind.receivers).slice(0, 1),
    };
  }

  /** Draws from a log-uniform distribution, because the timeouts of the tested code are unknown. */
  #between(min: number, max: number): number {
    return min * (max / min) ** this.#random.fraction();
  }
}

/** Leaves out what adds nothing: a paused sender holds its messages anyway, and a cut-off one misses a restart. */
function combinationsFor({
  canKillSender,
  canDuplicate,
  hasConnection,
  isFileOperation,
  receivers,
}: RequestKind): readonly (readonly RuleFault[])[] {
  if (isFileOperation) return [['hold', 'restartReceiver']];
  const end = canKillSender ? 'kill' : 'loseReply';
  const all: RuleFault[][] = [['pause'], ['cut'], [end], ['hold']];
  if (canKillSender) all.push(['hold', 'kill']);
  if (canDuplicate) all.push(['duplicate']);
  if (receivers.length > 0) all.push(['restartReceiver'], ['restartReceiver', 'pause'], ['restartReceiver', end]);
  if (hasConnection) all.push(['reset']);
  if (hasConnection && receivers.length > 0) all.push(['restartReceiver', 'cut']);
  return all;
}

function stepsOf(rule: Rule, variant: Variant, occurrences: FaultTiming): readonly FaultStep[] {
  return rule.faults.map((name) => ({ when: variant.kind.when, ...occurrences, ...ruleFaults[name](variant) }));
}

function withFewDuplicates(steps: readonly FaultStep[]): readonly FaultStep[] {
  let left = duplicatesMax;
  return steps.flatMap((step) => {
    if (!('duplicate' in step) || step.duplicate !== 'that request') return [step];
    const times = Math.min(left, step.times ?? 1);
    left -= times;
    return times === 0 ? [] : [{ ...step, times }];
  });
}

function ms(durationMs: number): string {
  return `${Math.ceil(durationMs)}ms`;
}
