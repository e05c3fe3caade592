/**
 * Checks whether a concurrent history is linearizable. It is if its operations can be put into an order that the model
 * accepts and that respects real time: an operation that returned before another was called comes first. The search
 * remembers sets of operations that it has already ordered. It is exponential in the worst case, and linear for the
 * histories of a correct store.
 *
 * An operation without a reply is indefinite: it may take effect at any time after its call, or never. The search
 * ends when every definite operation has a place. It tries an indefinite operation only when no definite one leads
 * further, and at first only one more of them than the longest order so far has needed. Otherwise it would go through
 * all orders of the lost writes to a queue before it found the one write that is missing.
 *
 * Sources: Wing and Gong 1993, Lowe 2017 (remembered sets), Horn and Kroening 2015 (one search per key). The structure
 * follows porcupine.
 */

/** A sequential object. States are immutable values: `step` must not change the given state. */
export interface Model<State, Call> {
  init(): State;
  /**
   * Returns the state after the call, or undefined if the object could not have given this reply in the given state.
   */
  step(state: State, call: Call): State | undefined;
  equal(left: State, right: State): boolean;
  /** Equal states have the same hash. A model needs it if the same calls can lead to many states. */
  hash?(state: State): number;
  /** The number of further steps that computing and remembering this state counts as. */
  cost?(state: State): number;
  /** Indefinite calls with the same text are interchangeable, so the search uses them only in their order. */
  textOf?(call: Call): string;
}

/** One operation. Its interval includes both ends. `returned` is null for an indefinite operation. */
export interface Operation<Call> {
  readonly call: Call;
  readonly called: number;
  readonly returned: number | null;
}

export type CheckResult<State, Call> =
  | { readonly type: 'OK' }
  /** `stuck` had returned, but had no possible place after the longest order that was found, which led to `state`. */
  | { readonly type: 'ILLEGAL'; readonly stuck: Operation<Call>; readonly state: State }
  /** The search was given up after too many steps. */
  | { readonly type: 'UNKNOWN' };

/** A call or a return in a list of operations that are not ordered yet. */
interface Entry {
  readonly id: number;
  readonly at: number;
  readonly isCall: boolean;
  previous: Entry | null;
  next: Entry | null;
  /** The return that belongs to a call, or null if the operation is indefinite. */
  readonly matching: Entry | null;
  /** The call of an indefinite operation has a bit of its own. */
  readonly bit: bigint;
  /** The bit of the last interchangeable call before it, or 0. */
  twin: bigint;
}

interface Remembered<State> {
  /** The entries up to the first return. They determine which definite operations are ordered. */
  readonly front: readonly number[];
  readonly guesses: bigint;
  readonly state: State;
  /** The next one with the same hash. */
  readonly alike: Remembered<State> | undefined;
}

/** The number of model steps before the search is given up. They take some seconds. */
const stepsMaxDefault = 5_000_000;
/** Comparisons with remembered states count too, so that the limit on steps bounds the time. */
const comparisonCost = 1 / 32;

export function checkLinearizable<State, Call>(
  model: Model<State, Call>,
  operations: readonly Operation<Call>[],
  stepsMax: number = stepsMaxDefault,
): CheckResult<State, Call> {
  const progress: Progress = { stepsLeft: stepsMax, guessesAt: [] };
  for (let slack = 1; ; slack *= 2) {
    const search = new Search(model, operations, progress, slack);
    const result = search.run();
    if (result.type !== 'ILLEGAL' || search.isExhaustive) return result;
  }
}

/** What a search passes on to the next one. A guess is an indefinite operation that has been given a place. */
interface Progress {
  stepsLeft: number;
  /** For each number of ordered definite operations, how many guesses the longest order had made by then. */
  readonly guessesAt: number[];
}

class Search<State, Call> {
  /** False if the limit on guesses has kept the search from trying an order. */
  isExhaustive = true;
  readonly #model: Model<State, Call>;
  readonly #operations: readonly Operation<Call>[];
  readonly #progress: Progress;
  readonly #slack: number;
  readonly #definite: Entry;
  readonly #indefinite: Entry;
  readonly #seen = new Map<number, Remembered<State>>();
  /** Each ordered call, with the state and the depth before it. */
  readonly #path: { readonly entry: Entry; readonly state: State; readonly depth: number }[] = [];
  #hash = 0;
  /** The number of ordered definite operations. */
  #depth = 0;
  #guesses = 0n;
  #state: State;

  constructor(model: Model<State, Call>, operations: readonly Operation<Call>[], progress: Progress, slack: number) {
    this.#model = model;
    this.#operations = operations;
    this.#progress = progress;
    this.#slack = slack;
    this.#state = model.init();
    const definite: Entry[] = [];
    const indefinite: Entry[] = [];
    for (const [id, { called, returned }] of operations.entries()) {
      const end = returned === null ? null : entryOf(id, returned, false, null, 0n);
      if (end === null) indefinite.push(entryOf(id, called, true, null, 1n << BigInt(indefinite.length)));
      else definite.push(entryOf(id, called, true, end, 0n), end);
    }
    this.#definite = listOf(definite);
    this.#indefinite = listOf(indefinite);
    const twins = new Map<string, bigint>();
    for (let entry = this.#indefinite.next; entry !== null && model.textOf; entry = entry.next) {
      const text = model.textOf(this.#operation(entry).call);
      entry.twin = twins.get(text) ?? 0n;
      twins.set(text, entry.bit);
    }
  }

  run(): CheckResult<State, Call> {
    let entry = this.#definite.next;
    let furthest: CheckResult<State, Call> = { type: 'UNKNOWN' };
    let depthMax = -1;
    while (this.#definite.next !== null) {
      if (entry === null) {
        const last = this.#path.pop();
        if (last === undefined) return furthest;
        this.#restore(last.entry);
        this.#state = last.state;
        entry = this.#after(last.entry);
      } else if (entry.isCall) {
        this.#progress.stepsLeft -= 1;
        if (this.#progress.stepsLeft < 0) return { type: 'UNKNOWN' };
        entry = this.#take(entry) ? this.#definite.next : this.#after(entry);
      } else {
        // The call of this return has no possible place before it, unless an indefinite operation makes one.
        if (this.#depth > depthMax) {
          depthMax = this.#depth;
          furthest = { type: 'ILLEGAL', stuck: this.#operation(entry), state: this.#state };
          this.#noteGuesses();
        }
        entry = this.#after(this.#indefinite);
      }
    }
    return { type: 'OK' };
  }

  #operation(entry: Entry): Operation<Call> {
    return this.#operations[entry.id] as Operation<Call>;
  }

  /** Returns the entry to try next. An indefinite operation must have been called before the first return. */
  #after({ matching, next }: Entry): Entry | null {
    if (matching !== null || next === null) return next;
    let end = this.#definite.next as Entry;
    while (end.isCall) end = end.next as Entry;
    if (next.at > end.at) return null;
    const { guessesAt } = this.#progress;
    const allowed = (guessesAt[this.#depth] ?? guessesAt.at(-1) ?? 0) + this.#slack;
    if (this.#path.length - this.#depth < allowed) return next;
    this.isExhaustive = false;
    return null;
  }

  #noteGuesses(): void {
    const { guessesAt } = this.#progress;
    const noted = guessesAt.length;
    if (this.#depth < noted) return;
    while (guessesAt.length <= this.#depth) guessesAt.push(0);
    guessesAt[this.#depth] = this.#path.length - this.#depth;
    for (let index = this.#path.length - 1; index >= 0; index -= 1) {
      const { entry, depth } = this.#path[index] as { readonly entry: Entry; readonly depth: number };
      if (entry.matching === null) continue;
      if (depth < noted && index - depth <= (guessesAt[depth] as number)) return;
      guessesAt[depth] = index - depth;
    }
  }

  /** Orders the call next if the model accepts it and the same set and state was not searched before. */
  #take(entry: Entry): boolean {
    if (entry.matching === null && (this.#guesses & entry.twin) !== entry.twin) return false;
    const next = this.#model.step(this.#state, this.#operation(entry).call);
    if (next === undefined) return false;
    this.#progress.stepsLeft -= this.#model.cost?.(next) ?? 0;
    const depth = this.#depth;
    this.#remove(entry);
    if (!this.#remember(next)) {
      this.#restore(entry);
      return false;
    }
    this.#path.push({ entry, state: this.#state, depth });
    this.#state = next;
    return true;
  }

  #remove(entry: Entry): void {
    this.#flip(entry);
    unlink(entry);
    if (entry.matching === null) return;
    unlink(entry.matching);
    this.#depth += 1;
  }

  #restore(entry: Entry): void {
    this.#flip(entry);
    if (entry.matching !== null) {
      relink(entry.matching);
      this.#depth -= 1;
    }
    relink(entry);
  }

  #flip({ id, matching, bit }: Entry): void {
    if (matching === null) this.#guesses ^= bit;
    else this.#hash ^= Math.imul(id + 1, 0x9e3779b1) ^ Math.imul((id + 7) ^ (id << 13), 0x85ebca6b);
  }

  /**
   * Returns false if the same definite operations have led to the same state before, with no guess that this order
   * lacks. That order could continue in every way that this one can, because a guess never has to be made.
   */
  #remember(state: State): boolean {
    const guesses = this.#guesses;
    // With 30 bits, V8 keeps the key as a small integer.
    const hash = (this.#hash ^ (this.#model.hash?.(state) ?? 0)) >> 2;
    const alike = this.#seen.get(hash);
    for (let one = alike; one !== undefined; one = one.alike) {
      if (this.#model.equal(one.state, state) && (one.guesses & guesses) === one.guesses && this.#hasFront(one.front))
        return false;
      this.#progress.stepsLeft -= comparisonCost;
    }
    const front: number[] = [];
    for (let entry = this.#definite.next; entry !== null; entry = entry.isCall ? entry.next : null)
      front.push(entry.id);
    // The copy has no spare capacity.
    this.#seen.set(hash, { front: front.slice(), guesses, state, alike });
    return true;
  }

  #hasFront(front: readonly number[]): boolean {
    let entry = this.#definite.next;
    for (const id of front) {
      if (entry?.id !== id) return false;
      entry = entry.isCall ? entry.next : null;
    }
    return entry === null;
  }
}

function entryOf(id: number, at: number, isCall: boolean, matching: Entry | null, bit: bigint): Entry {
  return { id, at, isCall, previous: null, next: null, matching, bit, twin: 0n };
}

/** Links entries by time, and returns the head. At the same time, calls come first, so that they are concurrent. */
function listOf(entries: Entry[]): Entry {
  entries.sort((left, right) => left.at - right.at || Number(right.isCall) - Number(left.isCall));
  const head = entryOf(-1, Number.NEGATIVE_INFINITY, false, null, 0n);
  let last = head;
  for (const entry of entries) {
    last.next = entry;
    entry.previous = last;
    last = entry;
  }
  return head;
}

function unlink(entry: Entry): void {
  if (entry.previous !== null) entry.previous.next = entry.next;
  if (entry.next !== null) entry.next.previous = entry.previous;
}

/** Reverts `unlink`. Entries must be relinked in the reverse order. */
function relink(entry: Entry): void {
  if (entry.previous !== null) entry.previous.next = entry;
  if (entry.next !== null) entry.next.previous = entry;
}
