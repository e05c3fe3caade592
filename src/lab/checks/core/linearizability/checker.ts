/**
 * Checks whether a concurrent history is linearizable. It is if its operations can be put into an order that the model
 * accepts and that respects real time: an operation that returned before another was called comes first. The search
 * remembers sets of operations that it has already ordered. It is exponential in the worst case, and linear for the
 * histories of a correct store.
 *
 * An operation without a reply is indefinite: it may take effect at any time after its call, or never. The search
 * ends when every definite operation has a place.
 *
 * Sources: Wing and Gong 1993, Lowe 2017 (remembered sets), Horn and Kroening 2015 (one search per key). The structure
 * follows porcupine.
 */
import { addTo } from '../../../common/core/collections.ts';

/** A sequential object. States are immutable values: `step` must not change the given state. */
export interface Model<State, Call> {
  init(): State;
  /**
   * Returns the state after the call, or undefined if the object could not have given this reply in the given state.
   */
  step(state: State, call: Call): State | undefined;
  equal(left: State, right: State): boolean;
}

/** One operation. Its interval includes both ends. `returned` is null for an indefinite operation. */
export interface Operation<Call> {
  readonly call: Call;
  readonly called: number;
  readonly returned: number | null;
}

export type CheckResult<Call> =
  | { readonly type: 'OK' }
  /** `stuck` had returned, but had no possible place after the longest order that was found. */
  | { readonly type: 'ILLEGAL'; readonly stuck: Operation<Call> }
  /** The search was given up after too many steps. */
  | { readonly type: 'UNKNOWN' };

/** A call or a return in the list of operations that are not ordered yet. */
interface Entry {
  readonly id: number;
  readonly isCall: boolean;
  previous: Entry | null;
  next: Entry | null;
  /** The return that belongs to a call, or null if the operation is indefinite. */
  readonly matching: Entry | null;
}

interface Remembered<State> {
  readonly ordered: Uint32Array;
  readonly state: State;
}

/** The number of model steps before the search is given up. They take some seconds. */
const stepsMaxDefault = 5_000_000;

export function checkLinearizable<State, Call>(
  model: Model<State, Call>,
  operations: readonly Operation<Call>[],
  stepsMax: number = stepsMaxDefault,
): CheckResult<Call> {
  return new Search(model, operations).run(stepsMax);
}

class Search<State, Call> {
  readonly #model: Model<State, Call>;
  readonly #operations: readonly Operation<Call>[];
  readonly #head: Entry = { id: -1, isCall: false, previous: null, next: null, matching: null };
  readonly #ordered: Uint32Array;
  readonly #seen = new Map<number, Remembered<State>[]>();
  readonly #path: { readonly entry: Entry; readonly state: State }[] = [];
  #hash = 0;
  #definiteLeft: number;
  #state: State;

  constructor(model: Model<State, Call>, operations: readonly Operation<Call>[]) {
    this.#model = model;
    this.#operations = operations;
    this.#ordered = new Uint32Array(Math.ceil(operations.length / 32));
    this.#definiteLeft = operations.filter(({ returned }) => returned !== null).length;
    this.#state = model.init();
    this.#link();
  }

  run(stepsMax: number): CheckResult<Call> {
    let entry = this.#head.next;
    let steps = 0;
    let stuck: Entry | null = null;
    let fewestLeft = Number.POSITIVE_INFINITY;
    while (this.#definiteLeft > 0) {
      if (entry?.isCall === true) {
        steps += 1;
        if (steps > stepsMax) return { type: 'UNKNOWN' };
        entry = this.#take(entry) ? this.#head.next : entry.next;
        continue;
      }
      // The call of this return had no possible place before it, so the search goes back. The list always contains the
      // last definite return here.
      if (entry !== null && this.#definiteLeft < fewestLeft) {
        fewestLeft = this.#definiteLeft;
        stuck = entry;
      }
      const last = this.#path.pop();
      if (last === undefined) return { type: 'ILLEGAL', stuck: this.#operation(stuck as Entry) };
      this.#untake(last.entry, last.state);
      entry = last.entry.next;
    }
    return { type: 'OK' };
  }

  #operation(entry: Entry): Operation<Call> {
    return this.#operations[entry.id] as Operation<Call>;
  }

  /** Orders the call next if the model accepts it and the same set and state was not searched before. */
  #take(entry: Entry): boolean {
    const next = this.#model.step(this.#state, this.#operation(entry).call);
    if (next === undefined) return false;
    this.#flip(entry.id);
    if (!this.#remember(next)) {
      this.#flip(entry.id);
      return false;
    }
    this.#path.push({ entry, state: this.#state });
    this.#state = next;
    unlink(entry);
    if (entry.matching !== null) {
      unlink(entry.matching);
      this.#definiteLeft -= 1;
    }
    return true;
  }

  #untake(entry: Entry, state: State): void {
    this.#flip(entry.id);
    this.#state = state;
    if (entry.matching !== null) {
      relink(entry.matching);
      this.#definiteLeft += 1;
    }
    relink(entry);
  }

  #flip(id: number): void {
    this.#ordered[id >>> 5] = (this.#ordered[id >>> 5] as number) ^ (1 << (id & 31));
    this.#hash ^= Math.imul(id + 1, 0x9e3779b1) ^ Math.imul((id + 7) ^ (id << 13), 0x85ebca6b);
  }

  /** Returns false if the same set of operations has led to the same state before. */
  #remember(state: State): boolean {
    const alike = this.#seen.get(this.#hash) ?? [];
    const isKnown = alike.some((one) => this.#model.equal(one.state, state) && sameBits(one.ordered, this.#ordered));
    if (!isKnown) addTo(this.#seen, this.#hash, { ordered: this.#ordered.slice(), state });
    return !isKnown;
  }

  /** Lists calls and returns by time. At the same time, calls come first, so that the operations are concurrent. */
  #link(): void {
    const moments: { readonly at: number; readonly entry: Entry }[] = [];
    for (const [id, { called, returned }] of this.#operations.entries()) {
      const end: Entry | null =
        returned === null ? null : { id, isCall: false, previous: null, next: null, matching: null };
      moments.push({ at: called, entry: { id, isCall: true, previous: null, next: null, matching: end } });
      if (end !== null && returned !== null) moments.push({ at: returned, entry: end });
    }
    moments.sort((left, right) => left.at - right.at || Number(right.entry.isCall) - Number(left.entry.isCall));
    let last = this.#head;
    for (const { entry } of moments) {
      last.next = entry;
      entry.previous = last;
      last = entry;
    }
  }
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

function sameBits(left: Uint32Array, right: Uint32Array): boolean {
  for (let index = 0; index < left.length; index += 1) if (left[index] !== right[index]) return false;
  return true;
}
