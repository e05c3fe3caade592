/**
 * Runs the streams of one actor. Each step takes one input and returns the effects that the streams emit during the
 * step. If an operator or an observer throws, the step throws this error, so that supervision can handle it as a fault
 * of the actor. Without this, RxJS would throw it later from a timer, and end the thread.
 */
import { Observable } from 'rxjs';
import { assert } from '../../base/assert.ts';
import { routeMarks } from '../../base/marks.ts';
import type { ActorIncarnation, AnyActor, IncarnationContext, StreamContext } from './actor.ts';
import { ActorScheduler } from './actor-scheduler.ts';
import type { Effect } from './effect.ts';
import type { ClockReading, Input } from './input.ts';
import { Interactions } from './interactions.ts';
import { logEntriesPerStepMax } from './limits.ts';
import { Source } from './source.ts';

const nothing: readonly Effect[] = [];

export class Pipeline implements ActorIncarnation {
  readonly #inputs = new Source<Input>();
  readonly #turnEnds = new Source<ClockReading>();
  readonly #newArgs = new Source<unknown>();
  readonly #scheduler = new ActorScheduler(() => this.#needStep());
  readonly #interactions = new Interactions((effects) => this.#take(effects));
  #args: unknown;
  #now: ClockReading;
  /** Emitted effects that were not returned yet. */
  #emitted: Effect[] = [];
  /** The log entries since the last step, including the dropped ones. */
  #logEntries = 0;
  #failure: { readonly error: unknown } | null = null;
  #isFeeding = false;
  /** True while a step runs or is certain to come. */
  #hasStep = true;
  readonly #wake: IncarnationContext['wake'];
  readonly #onMark: IncarnationContext['onMark'];

  /** Creates the streams of the actor and subscribes to them. Throws errors that occur during this. */
  constructor(actor: AnyActor, args: unknown, context: IncarnationContext) {
    this.#args = args;
    this.#wake = context.wake;
    this.#onMark = context.onMark;
    this.#now = context;
    this.#scheduler.moveTo(context.monotonicMs);
    actor(this.#inputs, this.#streamContext(context)).subscribe({
      next: (effects) => this.#take(effects),
      error: (error: unknown) => {
        this.#failure ??= { error };
        this.#needStep();
      },
    });
    this.#throwFailure();
  }

  /** True if the actor needs to know when a turn ends in which it had input. */
  get wantsTurnEnds(): boolean {
    return this.#turnEnds.hasSubscribers;
  }

  /** Handles one input and returns its effects. Throws errors of the actor. */
  feed(input: Input): readonly Effect[] {
    this.#enter(input);
    if (input.type === 'timer' && this.#scheduler.owns(input.key)) this.#scheduler.runDue();
    else if (!this.#interactions.isUsed || !this.#interactions.take(input)) this.#inputs.feed(input);
    if (input.type === 'reconfigured') {
      this.#args = input.args;
      this.#newArgs.feed(input.args);
    }
    return this.#leave();
  }

  /** Handles the end of a turn, and returns its effects like `feed`. */
  endTurn(stamp: ClockReading): readonly Effect[] {
    this.#enter(stamp);
    this.#turnEnds.feed(stamp);
    return this.#leave();
  }

  takeEffects(): readonly Effect[] {
    this.#reportDropped();
    return this.#emitted.splice(0);
  }

  #streamContext(context: IncarnationContext): StreamContext {
    const { ask$, stream$, watch$, run$, child$, askPort$ } = this.#interactions;
    return {
      ...context,
      args: this.#args,
      args$: new Observable((subscriber) => {
        subscriber.next(this.#args);
        return this.#newArgs.subscribe(subscriber);
      }),
      // During a step, #now is the whole input.
      now: () => ({ monotonicMs: this.#now.monotonicMs, wallMs: this.#now.wallMs }),
      scheduler: this.#scheduler,
      turnEnds$: this.#turnEnds,
      ask$,
      stream$,
      watch$,
      run$,
      child$,
      askPort$,
    };
  }

  #enter(stamp: ClockReading): void {
    assert(!this.#isFeeding, 'an actor is fed one input at a time');
    this.#isFeeding = true;
    routeMarks(this.#onMark);
    this.#hasStep = true;
    this.#now = stamp;
    this.#scheduler.moveTo(stamp.monotonicMs);
  }

  #leave(): readonly Effect[] {
    assert(this.#isFeeding, 'a step that ends has begun');
    if (this.#scheduler.isUsed) this.#take(this.#scheduler.timer());
    this.#scheduler.leaveStep();
    this.#isFeeding = false;
    routeMarks(undefined);
    this.#hasStep = false;
    this.#reportDropped();
    const emitted = this.#emitted.length === 0 ? nothing : this.#emitted;
    if (emitted !== nothing) this.#emitted = [];
    if (this.#failure !== null) this.#throwFailure();
    return emitted;
  }

  #take(effects: Effect | readonly Effect[]): void {
    if (!Array.isArray(effects)) this.#keep(effects as Effect);
    else for (const effect of effects) this.#keep(effect);
    this.#needStep();
  }

  #keep(effect: Effect): void {
    if (effect.type === 'log') this.#logEntries += 1;
    if (effect.type !== 'log' || this.#logEntries <= logEntriesPerStepMax) this.#emitted.push(effect);
  }

  #reportDropped(): void {
    const dropped = this.#logEntries - logEntriesPerStepMax;
    this.#logEntries = 0;
    if (dropped <= 0) return;
    const message = `log entries were dropped, because the actor wrote more than ${logEntriesPerStepMax} without a pause`;
    this.#emitted.push({ type: 'log', level: 'warn', message, fields: { dropped } });
  }

  #needStep(): void {
    if (this.#hasStep) return;
    this.#hasStep = true;
    this.#wake?.();
  }

  #throwFailure(): void {
    const failure = this.#failure;
    this.#failure = null;
    if (failure !== null) throw failure.error;
  }
}
