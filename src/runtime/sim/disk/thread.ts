/**
 * Simulates a thread that is blocked in file system calls. JavaScript cannot wait for virtual time, so the code runs
 * ahead: it sees the effect of each call at once, and goes on. The calls then take their time here, one after another,
 * and whatever the code has sent or printed waits behind the calls that came before it. If the process dies meanwhile,
 * the remaining calls are revoked and their output is dropped. To everybody else, it has died within the call.
 */
import { assert } from '../../../base/assert.ts';
import type { FileOperation } from './change.ts';

export interface SystemCall {
  readonly operation: FileOperation;
  readonly durationMs: number;
  /** Makes its effect final. */
  readonly complete: () => void;
  /** Undoes its effect. `hasBegun` is true if the thread was in this call. */
  readonly revoke: (hasBegun: boolean) => void;
}

export interface ThreadHost {
  /** Runs a function in the next event of the simulation. */
  readonly defer: (run: () => void) => void;
  readonly schedule: (delayMs: number, run: () => void) => void;
  /** Tells triggers and traces that a call begins. Returns the time for which a fault holds it up. */
  readonly traceCall: (operation: FileOperation) => number;
}

interface Step {
  readonly call: SystemCall;
  /** What the code has done between this call and the next one. */
  readonly outputs: (() => void)[];
}

export class Thread {
  readonly #host: ThreadHost;
  readonly #onReturn: () => void;
  #steps: Step[] = [];
  /** The index of the call that the thread is in. */
  #current = 0;
  /** The number of calls that are final. It is ahead of `#current` if another thread has seen their effects. */
  #completed = 0;
  #isPaused = false;
  /** True if the current call has ended during a pause. */
  #isDue = false;

  /** `onReturn` is called whenever the last call has returned. */
  constructor(host: ThreadHost, onReturn: () => void) {
    this.#host = host;
    this.#onReturn = onReturn;
  }

  get isBlocked(): boolean {
    return this.#steps.length > 0;
  }

  enter(call: SystemCall): void {
    const steps = this.#steps;
    steps.push({ call, outputs: [] });
    if (steps.length === 1) this.#host.defer(() => steps === this.#steps && this.#begin());
  }

  /** Runs a function when the calls so far have returned, and never if the thread is killed before. */
  afterCalls(output: () => void): void {
    const last = this.#steps.at(-1);
    if (last === undefined) output();
    else last.outputs.push(output);
  }

  /** Makes the calls up to this one final ahead of their time, or all of them. The thread stays blocked. */
  completeThrough(call?: SystemCall): void {
    const last = call === undefined ? this.#steps.length : this.#steps.findLastIndex((step) => step.call === call);
    for (const [offset, step] of this.#steps.slice(this.#current, last + 1).entries()) {
      if (this.#current + offset === this.#completed) this.#complete(step);
      if (step.call !== call) for (const output of step.outputs.splice(0)) output();
    }
  }

  setPaused(isPaused: boolean): void {
    const steps = this.#steps;
    this.#isPaused = isPaused;
    if (isPaused || !this.#isDue) return;
    this.#isDue = false;
    this.#host.defer(() => steps === this.#steps && this.#end());
  }

  /** Revokes the calls that are not final, and returns the first of them. */
  kill(): FileOperation | undefined {
    const revoked = this.#steps.slice(this.#completed);
    const running = this.#steps[this.#current];
    this.#reset();
    for (const step of revoked.toReversed()) step.call.revoke(step === running);
    return revoked[0]?.call.operation;
  }

  #begin(): void {
    const steps = this.#steps;
    const step = steps[this.#current];
    assert(step !== undefined, 'a blocked thread has a call');
    const heldMs = this.#host.traceCall(step.call.operation);
    this.#host.schedule(heldMs + step.call.durationMs, () => steps === this.#steps && this.#end());
  }

  #end(): void {
    this.#isDue = this.#isPaused;
    if (this.#isPaused) return;
    const step = this.#steps[this.#current];
    assert(step !== undefined && this.#completed >= this.#current, 'calls end in their order');
    if (this.#completed === this.#current) this.#complete(step);
    this.#current += 1;
    const isLast = this.#current === this.#steps.length;
    if (isLast) this.#reset();
    for (const output of step.outputs) output();
    if (isLast) this.#onReturn();
    else this.#begin();
  }

  #complete({ call }: Step): void {
    this.#completed += 1;
    call.complete();
  }

  /** A new array also invalidates the events that were scheduled for the old one. */
  #reset(): void {
    this.#steps = [];
    this.#current = 0;
    this.#completed = 0;
    this.#isDue = false;
  }
}
