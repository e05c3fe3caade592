/** The actors of a host by path, in each stage of their life. Only the lifecycle changes it. */
import type { CancelTimer } from '../../base/timer-queue.ts';
import type { ThrownError } from '../actor/thrown.ts';
import type { Cell } from './cell.ts';

export class ActorTable {
  /** About to start with this thread. */
  readonly expected = new Set<string>();
  /** Exactly those that have not ended, in the order of their start. */
  readonly running = new Map<string, Cell>();
  readonly restarting = new Map<string, { readonly cell: Cell; readonly cancelRestart: CancelTimer }>();
  /** Spawned actors that a crash has ended for good. A late crash came after their start. */
  readonly crashed = new Map<string, { readonly error: ThrownError; readonly isLate: boolean }>();
}
