/**
 * Runs the steps of one thread's actors. In a step, an actor handles one input, and the effects that it returns are
 * carried out. An error of a step, or of one of its effects, goes to supervision. A `Cell` is the host's state for one
 * actor.
 */
import { must } from '../../base/assert.ts';
import type { Effect } from '../actor/effect.ts';
import type { ClockReading, Input, InputBody } from '../actor/input.ts';
import type { Cell } from './cell.ts';
import type { Transport } from './delivery/transport.ts';
import { perform } from './effect-performer.ts';
import type { ActorFaultInjector } from './faults/actor-fault-injector.ts';
import type { HostParts } from './host-parts.ts';
import type { Runner } from './run-queue.ts';
import type { Lifecycle } from './supervision/lifecycle.ts';

export class Steps implements Runner {
  readonly #parts: HostParts;
  readonly #lifecycle: Lifecycle;
  readonly #transport: Transport;
  readonly #injector: ActorFaultInjector;
  #touched: Cell[] = [];

  constructor(parts: HostParts, injector: ActorFaultInjector) {
    this.#parts = parts;
    this.#lifecycle = parts.lifecycle;
    this.#transport = parts.transport;
    this.#injector = injector;
    parts.lifecycle.events.lastEffects.on((cell, effects) => this.#perform(cell, effects));
  }

  /** True if no actor waits for `flush`. */
  get isFlushed(): boolean {
    return this.#touched.length === 0;
  }

  isThrottled(cell: Cell): boolean {
    return this.#injector.isThrottled(cell);
  }

  /** Lets an actor handle one input, and carries out its effects. */
  step(cell: Cell, input: InputBody): void {
    cell.inputs += 1;
    this.#transport.inspector?.handles?.(cell.self.path, input);
    const incarnation = must(cell.incarnation, 'an actor that has started');
    if (input.type === 'timer') {
      if (cell.timers.get(input.key)?.hasFired !== true) return;
      cell.timers.delete(input.key);
    }
    try {
      // The host owns the input, so it sets the time in place. A copy for each input would cost as much as a small
      // step.
      const stamped = stampInPlace(input, this.#parts.kernel.stamp);
      this.#perform(cell, incarnation.feed(stamped));
    } catch (error) {
      this.#lifecycle.fail(cell, 'step', input.type, error);
      return;
    }
    if (cell.isTouched || !incarnation.wantsTurnEnds) return;
    cell.isTouched = true;
    this.#touched.push(cell);
  }

  /** Tells the actors that have had input, and want to know it, that the turn ends. */
  flush(): void {
    const touched = this.#touched;
    if (touched.length === 0) return;
    this.#touched = [];
    for (const cell of touched) {
      cell.isTouched = false;
      if (cell.status !== 'running') continue;
      try {
        this.#perform(cell, cell.incarnation?.endTurn(this.#parts.kernel.stamp) ?? []);
      } catch (error) {
        this.#lifecycle.fail(cell, 'flush', 'flush', error);
      }
    }
  }

  #perform(cell: Cell, effects: readonly Effect[]): void {
    this.#transport.beginEffects();
    for (const effect of effects) {
      // Nothing of a spawned actor may follow its `terminated`.
      if (cell.status === 'ended' && cell.role.isSpawned === true) return;
      perform(this.#parts, cell, effect);
      this.#transport.inspector?.performed?.(cell.self.path, effect);
    }
  }
}

function stampInPlace(input: InputBody, { monotonicMs, wallMs }: ClockReading): Input {
  const stamped = input as InputBody & { -readonly [key in keyof ClockReading]: ClockReading[key] };
  stamped.monotonicMs = monotonicMs;
  stamped.wallMs = wallMs;
  return stamped;
}
