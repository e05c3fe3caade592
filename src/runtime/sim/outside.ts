/**
 * Records the calls that the user's program makes into a universe, which is one deterministic simulation. The program
 * is "outside" of it, and its calls start threads, ask actors, break links or wait. A cluster is forked by replaying
 * these calls in a new universe with the same seed, which then reaches the same state.
 * Each call is recorded with its moment, a logical clock that says exactly where to replay it. The program runs between
 * two simulation events, or within one if the universe calls back. So the moment advances after each event, at each
 * callback, and after each recorded call. Between two of these points, only the program can have acted.
 */
import { assert } from '../../base/assert.ts';
import { journalActsMax } from './limits.ts';
import type { Universe } from './universe.ts';

/**
 * A call from outside. It must use only the universe that it gets as an argument, because it is repeated in other
 * universes.
 */
export type Act<World, Task = unknown> = (world: World, outside: Outside<World, Task>) => void;

interface RecordedAct<World, Task> {
  readonly moment: number;
  readonly act: Act<World, Task>;
}

/** All calls that led a universe to its current state. */
export interface History<World, Task = unknown> {
  readonly acts: readonly RecordedAct<World, Task>[];
  readonly moment: number;
  readonly steps: number;
  readonly trace: string;
  /** The replies of code outside, in order. */
  readonly answers: readonly Reply[];
  readonly lastWait: number;
  /** The tasks of open waits, by number. */
  readonly waits: ReadonlyMap<number, Task>;
}

type Reply =
  { readonly type: 'returned'; readonly value: unknown } | { readonly type: 'threw'; readonly error: unknown };

interface Wait<Task> {
  /** What to do after the wait, as data that a fork can take over. Null if only the waiting caller knows that. */
  readonly task: Task | null;
  readonly run: () => void;
}

/** `Task`: what to do after a wait, as data, so that another universe can do it. */
export class Outside<World, Task = unknown> {
  readonly #universe: Universe;
  readonly #world: World;
  /** Null if there were too many calls. */
  #acts: RecordedAct<World, Task>[] | null = [];
  /** While another universe's calls are replayed here, the number replayed so far. Otherwise null. */
  #followed: number | null = null;
  #replies: Reply[] = [];
  /** The number of replies of another universe that were repeated here. */
  #repeated = 0;
  #moment = 0;
  #lastWait = 0;
  readonly #waits = new Map<number, Wait<Task>>();

  constructor(universe: Universe, world: World) {
    this.#universe = universe;
    this.#world = world;
  }

  /** Executes a call and records it. Throws the error of the call. */
  perform(act: Act<World, Task>): void {
    assert(this.#followed === null, 'nobody else acts on a universe that follows another');
    this.#acts?.push({ moment: this.#moment, act });
    this.#stopRecordingAtLimit();
    try {
      act(this.#world, this);
    } finally {
      this.#moment += 1;
    }
  }

  /** Must be called whenever the universe is about to call code outside. */
  called(): void {
    this.#moment += 1;
    if (this.#followed !== null) this.#replayCalls();
  }

  /** Asks code outside for a value. A repetition uses the recorded reply instead. */
  ask<T>(reply: () => T): T {
    this.called();
    const given = this.#followed === null ? replyOf(reply) : this.#replies[this.#repeated];
    if (this.#followed === null) this.#remember(given as Reply);
    else this.#repeated += 1;
    if (given?.type === 'returned') return given.value as T;
    throw given === undefined ? new Error('nobody was asked this before') : given.error;
  }

  /** Handles the next event. Returns false if there are no more events. */
  step(): boolean {
    if (!this.#universe.step()) return false;
    this.called();
    return true;
  }

  /**
   * Calls `run` after `delayMs` of virtual time, unless the returned function is called before. A repetition can take
   * over a wait that has a `task`.
   */
  wait(delayMs: number, run: () => void, task: Task | null = null): () => void {
    this.#lastWait += 1;
    const number = this.#lastWait;
    this.#waits.set(number, { task, run });
    this.perform((_, outside) => outside.#schedule(delayMs, number));
    return () => this.#waits.delete(number);
  }

  /** Stops recording, because this universe will not be repeated. */
  forget(): void {
    this.#acts = null;
    this.#replies = [];
  }

  /** Returns the record for a repetition in another universe, or null if there were too many calls. */
  history(): History<World, Task> | null {
    if (this.#acts === null) return null;
    const waits = new Map<number, Task>();
    for (const [number, { task }] of this.#waits) if (task !== null) waits.set(number, task);
    return {
      acts: this.#acts,
      moment: this.#moment,
      ...this.#state(),
      answers: this.#replies,
      lastWait: this.#lastWait,
      waits,
    };
  }

  /**
   * Repeats all calls to another universe with the same seed. Returns whether this universe has reached the same state.
   * There must have been no calls here before. `run` is called for the tasks of open waits. Yields before each event.
   */
  *follow(history: History<World, Task>, run: (task: Task) => void): Generator<void, boolean> {
    assert(this.#moment === 0, 'a universe follows from its beginning', { moment: this.#moment });
    this.#acts = [...history.acts];
    this.#replies = [...history.answers];
    this.#followed = 0;
    this.#replayCalls();
    while (this.#moment < history.moment) {
      yield;
      if (!this.step()) break;
    }
    const isComplete = this.#followed === this.#acts.length && this.#moment === history.moment;
    this.#followed = null;
    for (const [number, task] of history.waits) this.#waits.set(number, { task, run: () => run(task) });
    this.#lastWait = history.lastWait;
    const { steps, trace } = this.#state();
    return isComplete && steps === history.steps && trace === history.trace;
  }

  #remember(reply: Reply): void {
    if (this.#acts === null) return;
    this.#replies.push(reply);
    this.#stopRecordingAtLimit();
  }

  #stopRecordingAtLimit(): void {
    if (this.#acts !== null && this.#acts.length + this.#replies.length > journalActsMax) this.forget();
  }

  #state(): { readonly steps: number; readonly trace: string } {
    return { steps: this.#universe.steps, trace: this.#universe.trace.digest() };
  }

  /** Repeats the calls of this moment. */
  #replayCalls(): void {
    for (;;) {
      const next = this.#acts?.[this.#followed ?? 0];
      if (next === undefined || next.moment !== this.#moment) return;
      this.#followed = (this.#followed ?? 0) + 1;
      try {
        next.act(this.#world, this);
      } catch {
        // The call also failed the first time, and its caller got the error then.
      }
      this.#moment += 1;
    }
  }

  #schedule(delayMs: number, number: number): void {
    this.#universe.schedule(delayMs, () => {
      this.called();
      const wait = this.#waits.get(number);
      this.#waits.delete(number);
      wait?.run();
    });
  }
}

function replyOf(reply: () => unknown): Reply {
  try {
    return { type: 'returned', value: reply() };
  } catch (error) {
    return { type: 'threw', error };
  }
}
