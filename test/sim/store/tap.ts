/** Looks into the replicas of a store, for what their messages do not show. Their behaviour is unchanged. */
import { type StoreState, storeMachine } from '../../../actors/store/step-machine.ts';
import type { StepMachine } from '../../../src/runtime/actor/actor.ts';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import type { DiskCommand } from '../../../src/runtime/ports/disk-port.ts';
import { decodeSegmentLengths, segmentLengthsFile } from '../../../src/store/replica/segment-lengths.ts';
import type { StoreStatus } from '../../../src/store/replica/store-request.ts';
import type { Evidence } from './client.ts';
import { KeepAlives } from './keep-alives.ts';

export class Tap {
  /** The last status of each replica that ever ran, by its id. */
  readonly statuses = new Map<number, StoreStatus>();
  readonly #evidence: Evidence;
  readonly #nowMs: () => number;
  readonly #onRunning: (id: number) => void;
  readonly #running = new WeakSet<StoreState>();
  readonly #keepAlives = new KeepAlives();
  /** The bytes that each life of a replica has written to its segments. */
  readonly #written = new WeakMap<StoreState, Map<number, number>>();

  /** `onRunning` is called with the id of a replica that has read its log. */
  constructor(evidence: Evidence, nowMs: () => number, onRunning: (id: number) => void) {
    this.#evidence = evidence;
    this.#nowMs = nowMs;
    this.#onRunning = onRunning;
  }

  /** The behaviour of the store with this tap on it. */
  behaviour(): StepMachine<never, StoreState> {
    const { init, step, flush } = storeMachine;
    return {
      init,
      step: (state, input) => {
        this.#keepAlives.take(state, input as never, this.#nowMs());
        return this.#observe(state, step(state, input as never));
      },
      flush: (state, stamp) => {
        const effects = this.#observe(state, flush?.(state, stamp) ?? []);
        if (state.running !== null) this.#afterTurn(state, state.running.replica.status(), effects);
        return effects;
      },
    } as StepMachine<never, StoreState>;
  }

  #observe(state: StoreState, effects: readonly Effect[]): readonly Effect[] {
    const { marks } = this.#evidence;
    for (const command of effects.flatMap((effect) => (effect.type === 'io' ? [effect.command as DiskCommand] : []))) {
      // Only the torn end of a segment is cut off.
      if (command.type === 'truncate' && state.running === null) marks.add('torn tail cut');
      if (command.type === 'replace' && command.file.startsWith('snapshot-')) marks.add('snapshot installed');
      if (command.type === 'create' || command.type === 'append') this.#checkLengths(state, command);
    }
    return effects;
  }

  #afterTurn(state: StoreState, status: StoreStatus, effects: readonly Effect[]): void {
    // As it was before this turn, in which it may have learned that it was deposed.
    const before = this.statuses.get(status.id) ?? status;
    this.#evidence.violations.push(...this.#keepAlives.check(state, before, effects));
    if (!this.#running.has(state)) this.#onRunning(status.id);
    else if (status.lastIndex < before.lastIndex) this.#evidence.marks.add('log truncated');
    this.#running.add(state);
    this.statuses.set(status.id, status);
    if (status.role === 'leader') this.#keepAlives.noteLeader(status.term, this.#nowMs());
  }

  /**
   * What is noted of the length of the log stands behind what it counts: otherwise a crash between the two would look
   * like a loss.
   */
  #checkLengths(state: StoreState, { type, file, bytes }: DiskCommand & { type: 'create' | 'append' }): void {
    const written = this.#written.get(state) ?? new Map<number, number>();
    this.#written.set(state, written);
    if (file !== segmentLengthsFile) {
      const sequence = Number(/\d+/.exec(file)?.[0]);
      return void written.set(sequence, (type === 'append' ? (written.get(sequence) ?? 0) : 0) + bytes.length);
    }
    for (const [sequence, noted] of decodeSegmentLengths(bytes)) {
      const real = written.get(sequence) ?? noted;
      if (noted > real)
        this.#evidence.violations.push(`segment ${sequence} is noted with ${noted} bytes, and has ${real}`);
    }
  }
}
