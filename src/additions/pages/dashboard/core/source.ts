/**
 * The interface through which the dashboard's components read and control a cluster. It is implemented over HTTP for a
 * real-time cluster, and over a Web Worker in the playground. Queries, updates and commands are plain data, so they can
 * be sent as JSON or with `postMessage`. The source decides when a view is read again: the dashboard has no clock.
 */
import type { ControlCommand } from '../../../../cli/core/control.ts';
import type { KindDescription } from '../../../../cluster/faults/core/entered-fault.ts';
import type { Recording } from '../../../../lab/reports/core/picture/recording.ts';
import type {
  ActorsView,
  BoardView,
  FaultView,
  KindView,
  LogView,
  MessageRate,
  TableView,
  TimelineRow,
  WhyView,
} from './messages.ts';

export interface DashboardSource {
  /**
   * Reports the view as soon as it is known, and again when it may have changed, until the returned function is called.
   * A failure does not end the watch.
   */
  watch<Asked extends Query>(query: Asked, listener: (update: Update<Views[Asked['type']]>) => void): () => void;
  /** Executes a command. When it has ended, calls `done` with the reason why it failed, or with null. */
  send(command: DashboardCommand, done: (problem: string | null) => void): void;
}

/** The view for each type of query. */
export interface Views {
  readonly board: BoardView;
  /** All rows that are kept, the oldest first. */
  readonly timeline: readonly TimelineRow[];
  readonly recording: Recording;
  readonly rates: readonly MessageRate[];
  readonly faultKinds: readonly KindDescription[];
  readonly faults: readonly FaultView[];
  readonly kinds: readonly KindView[];
  readonly actors: ActorsView;
  readonly table: TableView;
  readonly yaml: string;
  readonly why: WhyView;
  readonly log: LogView;
}

export type Query =
  | { readonly type: 'board' | 'timeline' | 'recording' | 'rates' | 'faultKinds' | 'faults' | 'kinds' }
  /** The actors whose path matches `find`. */
  | { readonly type: 'actors'; readonly find: string }
  | ({ readonly type: 'table' } & TableSelection)
  | ({ readonly type: 'yaml' | 'why' } & ObjectName)
  /** Without a known `container`, it is the log of the first one. */
  | { readonly type: 'log'; readonly namespace: string; readonly name: string; readonly container: string };

export interface TableSelection {
  /** As in `KindView`, such as `pods.v1.` or `deployments.v1.apps`. */
  readonly resource: string;
  /** Empty for all. */
  readonly namespace: string;
  /** Selects the pods of a node. */
  readonly node?: string;
  /** Selects the events about the object with this name and `kind`. */
  readonly about?: string;
  readonly kind?: string;
  /** Selects the rows that match this search. */
  readonly find?: string;
}

export interface ObjectName {
  readonly resource: string;
  /** Empty if the kind has no namespaces. */
  readonly namespace: string;
  readonly name: string;
}

export type Update<View> =
  | { readonly type: 'view'; readonly view: View }
  /** The dashboard keeps the last view and marks it as stale. `ageMs` is the time since that view was read. */
  | { readonly type: 'failed'; readonly message: string; readonly ageMs?: number };

/** Ends a fault of a plan early. */
export type HealFault = { readonly type: 'healFault' } & Pick<FaultView, 'fault' | 'targets'>;

/** `member` can be a master, a node, or the path of an actor such as `master-0/store`. */
export type DashboardCommand =
  | { readonly type: 'kill' | 'restart' | 'resume' | 'removeMaster'; readonly member: string }
  | HealFault
  | Extract<ControlCommand, { readonly type: 'pause' | 'partition' | 'heal' | 'addMaster' | 'injectFault' }>;
