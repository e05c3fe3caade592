/**
 * The interface between the page of the playground and the Web Worker that runs its simulated cluster: the state that
 * the worker reports, and the controls that the page calls.
 */
import type { DashboardCommand, Query, Update } from '../../dashboard/core/source.ts';
import type { Run } from './address.ts';
import type { Performed } from './calls.ts';
import type { GuideView } from './guide.ts';
import type { MessagesView } from './message-history.ts';
import type { RaftView } from './raft-view.ts';

export interface PlaygroundState {
  readonly nowMs: number;
  /** The number of the latest message that was sent. */
  readonly lastMessage: number;
  /** The wall clock of the cluster at the time 0. */
  readonly startWallMs: number;
  readonly isPlaying: boolean;
  readonly speed: number;
  /** A fault has paused the program that makes the calls. Until it resumes, nothing can be done or shared. */
  readonly isProgramPaused: boolean;
  /** The speed that was reached lately, if the computer cannot keep up with the chosen one. */
  readonly reachedSpeed: number | null;
  /** While a link is replayed or a reloaded page returns to its position, the time at which it ends. */
  readonly replaysUntilMs: number | null;
  /** Whether the run had the trace hash of its link. Null without a link, and before its end. */
  readonly matchesLink: boolean | null;
  readonly raft: RaftView;
  readonly messages: MessagesView;
  readonly run: Run;
  readonly performed: readonly Performed[];
  readonly guide: GuideView | null;
}

export interface PlaygroundControls {
  play(isPlaying: boolean): void;
  /** Simulated milliseconds for each real one. */
  setSpeed(speed: number): void;
  /** Pauses, and runs until the next message is sent. `raft` skips other messages while two replicas run. */
  step(scope: 'raft' | 'all'): void;
  /**
   * Calls `done` when the manifest is applied, with the reason why it failed, or with null. Paused time advances only
   * until then.
   */
  apply(manifest: string, done: (problem: string | null) => void): void;
  send(command: DashboardCommand, done: (problem: string | null) => void): void;
  /** Makes the calls that the guide offers in this step. Time then passes, unless the user has paused it. */
  followGuide(step: number): void;
  /** Pauses, and reports the run up to now, as a link and as a test. */
  share(done: (shared: { readonly address: string; readonly test: string }) => void): void;
  /** Reports the YAML of an object without the fields that only the cluster sets. */
  editable(yaml: string, done: (manifest: string) => void): void;
  /** The page chooses `id`. */
  watch(id: number, query: Query, listener: (update: Update<unknown>) => void): void;
  unwatch(id: number): void;
}

/** Starts the run. The result gives the `PlaygroundControls`. After `onFailure`, the run cannot continue. */
export type PlaygroundWorker<Result> = (
  run: Run,
  onState: (state: PlaygroundState) => void,
  onFailure: (error: unknown) => void,
) => Result;
