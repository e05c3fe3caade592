/**
 * The data of a run's timeline chart (its "picture"), which has a lane, or horizontal row, for each master, component
 * and client. It is plain data, so that it can be embedded in an HTML page. All times are milliseconds since the
 * recording began.
 */
import { countUpTo } from '../../../common/core/collections.ts';

/** A replica in its pre-vote counts as a candidate. */
export type ReplicaRole = 'leader' | 'follower' | 'candidate';

/** The role of its replica. A master without a store is `running`. */
export type MasterRole = ReplicaRole | 'running' | 'paused' | 'down' | 'absent';

/** What keeps a master or one of its parts from working. */
export type Outage = Extract<MasterRole, 'paused' | 'down' | 'absent'>;

/** The state of a master from a time on. The ends of its log are known in simulation and in the dashboard. */
export interface MasterState {
  readonly atMs: number;
  readonly role: MasterRole;
  readonly term: number;
  readonly lastIndex?: number;
  readonly commit?: number;
}

export interface ClientOperation {
  readonly atMs: number;
  readonly untilMs: number;
  readonly text: string;
  /** An indeterminate operation may have had an effect. `uncounted` is a failed request that no verdict counts. */
  readonly result: 'done' | 'failed' | 'unclear' | 'uncounted';
  /** Set for an operation of a workload, which can consist of many requests. */
  readonly isCounted?: true;
}

/** Takes an operation of a workload that has just ended. */
export type OperationListener = (
  client: string,
  lastedMs: number,
  end: Pick<ClientOperation, 'text' | 'result'>,
) => void;

export interface FaultArea {
  readonly atMs: number;
  readonly untilMs: number;
  readonly text: string;
  /** The lanes that it covers. Empty for all. */
  readonly members: readonly string[];
}

/** The directed links between masters from a time on, each as the numbers of its sender and receiver. */
export interface LinkState {
  readonly atMs: number;
  readonly cut: readonly (readonly [number, number])[];
  readonly disturbed: readonly (readonly [number, number])[];
}

/** A message between the stores of two masters. `carries` is 1 for entries or a snapshot, 2 for votes, else 0. */
export type StoreMessage = readonly [atMs: number, from: number, to: number, carries: 0 | 1 | 2];

interface RecordedMaster {
  readonly name: string;
  /** Absent if the cluster has no sites. */
  readonly site?: string;
  readonly states: readonly MasterState[];
}

/** What a lane shows from a time on. `short` replaces the text in a narrow bar. */
export interface LaneState {
  readonly atMs: number;
  readonly look: MasterRole | 'degraded' | 'held' | 'free' | 'contested';
  readonly text: string;
  readonly short?: string;
}

/** The kinds of lanes between those of masters and clients, in their order. */
export const laneTypes = ['apiserver', 'balancer', 'role', 'lock', 'workload', 'target'] as const;

export interface Lane {
  readonly type: (typeof laneTypes)[number];
  readonly name: string;
  readonly states: readonly LaneState[];
}

export interface Recording {
  /** What was earlier is forgotten. Default: 0. */
  readonly fromMs?: number;
  readonly lastedMs: number;
  readonly masters: readonly RecordedMaster[];
  readonly lanes?: readonly Lane[];
  readonly clients: readonly { readonly name: string; readonly operations: readonly ClientOperation[] }[];
  readonly faults: readonly FaultArea[];
  readonly links: readonly LinkState[];
  readonly messages: readonly StoreMessage[];
}

/** Returns the state that holds at a time. */
export function stateAt<State extends { readonly atMs: number }>(
  states: readonly State[],
  atMs: number,
): State | undefined {
  return states[countUpTo(states, atMs, (state) => state.atMs) - 1];
}

/** Returns the moment that a picture shows first: shortly before the end of the longest fault. */
export function initialMoment({ faults, lastedMs }: Recording): number {
  const [longest] = faults.toSorted((one, other) => other.untilMs - other.atMs - (one.untilMs - one.atMs));
  return longest === undefined ? lastedMs : longest.atMs + 0.9 * (longest.untilMs - longest.atMs);
}

/** Leaves out the lanes that only have the first read of a stress run, and the checks after its `seconds`. */
export function withoutChecks(recording: Recording, seconds: number): Recording {
  const isAtWork = ({ atMs }: ClientOperation): boolean => atMs > 0 && atMs < seconds * 1_000;
  const clients = recording.clients.filter(
    ({ name, operations }) => name.startsWith('client-') || operations.some(isAtWork),
  );
  return { ...recording, clients };
}
