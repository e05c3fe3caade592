/**
 * Runs the flows of one actor. A flow is a generator that yields what it waits for (flow.ts). The actor passes its
 * inputs to the runner, and returns the runner's effects to the host. A flow ends when it returns, throws or is
 * cancelled, which happens at its deadline or when its caller is gone. Its `finally` blocks run in each case.
 */
import { assert, must } from '../../base/assert.ts';
import type { Effect } from './effect.ts';
import { Exchanges } from './exchanges.ts';
import { sendFailures } from './failure.ts';
import type { AskOutcome, Flow, FlowStep } from './flow.ts';
import type { InputBody } from './input.ts';
import type { AskStep } from './messages.ts';

export type FlowEnd<Result> =
  | { readonly type: 'returned'; readonly result: Result }
  | { readonly type: 'threw'; readonly error: unknown }
  | { readonly type: 'cancelled'; readonly reason: 'deadline' | 'caller' };

interface Running {
  readonly id: number;
  readonly flow: Flow<unknown>;
  readonly onEnd: (end: FlowEnd<never>) => readonly Effect[];
  readonly hasDeadline: boolean;
  /** Open asks of the current step: the position in the step by ask id. */
  readonly pending: Map<number, number>;
  outcomes: AskOutcome<unknown>[];
  single: boolean;
  signal: string | null;
}

export class FlowRunner {
  readonly #exchanges: Exchanges;
  readonly #running = new Map<number, Running>();
  readonly #waiting = new Map<string, Set<Running>>();
  #lastFlow = 0;

  /** `exchanges` are those of the actor, if it also has exchanges outside of flows. */
  constructor(exchanges = new Exchanges()) {
    this.#exchanges = exchanges;
  }

  /** The number of running flows. */
  get size(): number {
    return this.#running.size;
  }

  /**
   * Starts a flow and runs it until it waits for the first time. `onEnd` converts the end of the flow into effects. It
   * is called exactly once, in the step in which the flow ends. Returns the effects, and the id of the flow (0 if it
   * has already ended).
   */
  start<Result>(
    flow: Flow<Result>,
    timeoutMs: number | null,
    onEnd: (end: FlowEnd<Result>) => readonly Effect[],
  ): { readonly id: number; readonly effects: readonly Effect[] } {
    this.#lastFlow += 1;
    const id = this.#lastFlow;
    const running: Running = {
      id,
      flow,
      onEnd: onEnd as Running['onEnd'],
      hasDeadline: timeoutMs !== null,
      pending: new Map(),
      outcomes: [],
      single: true,
      signal: null,
    };
    this.#running.set(id, running);
    const effects: Effect[] = timeoutMs === null ? [] : [{ type: 'timer', key: deadlineKey(id), afterMs: timeoutMs }];
    this.#resume(running, undefined, effects);
    return { id: this.#running.has(id) ? id : 0, effects };
  }

  /** Cancels a flow whose caller is gone. Unknown ids are ignored. */
  cancel(id: number, reason: 'deadline' | 'caller' = 'caller'): readonly Effect[] {
    const running = this.#running.get(id);
    if (running === undefined) return [];
    const effects: Effect[] = [];
    this.#forgetAsks(running, effects);
    try {
      running.flow.return(undefined);
    } catch (error) {
      this.#end(running, { type: 'threw', error }, effects);
      return effects;
    }
    this.#end(running, { type: 'cancelled', reason }, effects);
    return effects;
  }

  /** Resumes all flows that wait for `signal`, in the order in which they started to wait. */
  signal(signal: string): readonly Effect[] {
    const waiting = this.#waiting.get(signal);
    if (waiting === undefined) return [];
    this.#waiting.delete(signal);
    const effects: Effect[] = [];
    for (const running of waiting) {
      running.signal = null;
      this.#resume(running, undefined, effects);
    }
    return effects;
  }

  /** Handles an input for a flow and returns the effects. Returns null if the input does not belong to a flow. */
  handle(input: InputBody): readonly Effect[] | null {
    if (input.type === 'reply' || input.type === 'askFailed') return this.#exchanges.take(input);
    if (input.type !== 'timer') return null;
    if (input.key.startsWith(deadlinePrefix))
      return this.cancel(Number(input.key.slice(deadlinePrefix.length)), 'deadline');
    if (!input.key.startsWith(sleepPrefix)) return null;
    const running = this.#running.get(Number(input.key.slice(sleepPrefix.length)));
    const effects: Effect[] = [];
    if (running !== undefined) this.#resume(running, undefined, effects);
    return effects;
  }

  #onReply(running: Running, id: number, outcome: AskOutcome<unknown>): readonly Effect[] {
    const effects: Effect[] = [];
    const position = must(running.pending.get(id), 'a flow is answered what it asked');
    running.pending.delete(id);
    running.outcomes[position] = outcome;
    if (running.pending.size === 0) this.#resume(running, running.single ? outcome : running.outcomes, effects);
    return effects;
  }

  #resume(running: Running, value: unknown, effects: Effect[]): void {
    assert(running.pending.size === 0 && running.signal === null, 'a flow goes on when it has what it waits for');
    let next: IteratorResult<FlowStep, unknown>;
    try {
      next = running.flow.next(value);
    } catch (error) {
      this.#end(running, { type: 'threw', error }, effects);
      return;
    }
    if (next.done === true) this.#end(running, { type: 'returned', result: next.value as never }, effects);
    else this.#park(running, next.value, effects);
  }

  #park(running: Running, step: FlowStep, effects: Effect[]): void {
    if (step.type === 'sleep') {
      effects.push({ type: 'timer', key: sleepPrefix + running.id, afterMs: step.durationMs });
    } else if (step.type === 'wait') {
      running.signal = step.signal;
      const waiting = this.#waiting.get(step.signal) ?? new Set<Running>();
      this.#waiting.set(step.signal, waiting.add(running));
    } else if (step.type === 'all' && step.asks.length === 0) {
      this.#resume(running, [], effects);
    } else {
      this.#ask(running, step.type === 'ask' ? [step] : step.asks, step.type === 'ask', effects);
    }
  }

  #ask(running: Running, asks: readonly AskStep[], single: boolean, effects: Effect[]): void {
    running.single = single;
    running.outcomes = asks.map(() => ({ type: 'failed', failure: sendFailures.cancelled }));
    for (const [position, { to, body, timeoutMs }] of asks.entries()) {
      const id: number = this.#exchanges.openAsk((outcome) => this.#onReply(running, id, outcome));
      running.pending.set(id, position);
      effects.push({ type: 'ask', to, id, body, timeoutMs });
    }
  }

  #forgetAsks(running: Running, effects: Effect[]): void {
    for (const askId of running.pending.keys()) {
      this.#exchanges.close(askId);
      effects.push({ type: 'cancelAsk', id: askId });
    }
    running.pending.clear();
    effects.push({ type: 'cancelTimer', key: sleepPrefix + running.id });
    if (running.signal !== null) this.#waiting.get(running.signal)?.delete(running);
  }

  #end(running: Running, end: FlowEnd<never>, effects: Effect[]): void {
    assert(running.pending.size === 0, 'a flow ended while it waits for replies', { id: running.id });
    this.#running.delete(running.id);
    if (running.hasDeadline) effects.push({ type: 'cancelTimer', key: deadlineKey(running.id) });
    effects.push(...running.onEnd(end));
  }
}

const deadlinePrefix = 'flow-deadline:';
const sleepPrefix = 'flow-sleep:';

function deadlineKey(id: number): string {
  return deadlinePrefix + id;
}
