/**
 * The actors of one thread by path, with one collection for each stage of their life. The host's `Kernel` holds this
 * table, and only `Lifecycle` changes it. A `Cell` is the host's state for one actor.
 */
import type { CancelTimer } from '../../base/timer-queue.ts';
import type { ThrownError } from '../actor/thrown.ts';
import type { Cell } from './cell.ts';

export class ActorTable {
  /** The paths of actors that are about to start with this thread. */
  readonly expected = new Set<string>();
  /** The actors that have not ended, in the order of their start. */
  readonly running = new Map<string, Cell>();
  readonly restarting = new Map<string, { readonly cell: Cell; readonly cancelRestart: CancelTimer }>();
  /**
   * Spawned actors that have crashed and will not be restarted. `isLate` is true if the actor had completed its start.
   */
  readonly crashed = new Map<string, { readonly error: ThrownError; readonly isLate: boolean }>();
}
