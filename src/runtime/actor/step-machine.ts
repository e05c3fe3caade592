/**
 * Adapts a step machine, which is an actor written as synchronous `init` and `step` functions, to the interface that a
 * host calls. Most messages of a cluster go to step machines, so there is no other code between the host and the step.
 */

import { routeMarks } from '../../base/marks.ts';
import type { ActorIncarnation, IncarnationContext, StepMachine } from './actor.ts';
import type { Effect } from './effect.ts';
import type { ClockReading, Input } from './input.ts';

export class StepMachineIncarnation implements ActorIncarnation {
  readonly wantsTurnEnds: boolean;
  readonly #machine: StepMachine<unknown, unknown>;
  readonly #state: unknown;
  readonly #onMark: IncarnationContext['onMark'];

  constructor(machine: StepMachine<unknown, unknown>, args: unknown, context: IncarnationContext) {
    this.#machine = machine;
    this.#onMark = context.onMark;
    this.#state = machine.init(args, context);
    this.wantsTurnEnds = machine.flush !== undefined;
  }

  feed(input: Input): readonly Effect[] {
    routeMarks(this.#onMark);
    const effects = this.#machine.step(this.#state, input);
    routeMarks(undefined);
    return effects;
  }

  endTurn(stamp: ClockReading): readonly Effect[] {
    routeMarks(this.#onMark);
    const effects = this.#machine.flush?.(this.#state, stamp) ?? [];
    routeMarks(undefined);
    return effects;
  }
}
