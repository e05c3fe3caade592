/**
 * Defines the faults that `exploreCrashes` and `fuzz` inject into a simulated controller, and enumerates the possible
 * ones from a recorded run. A crash point is one such fault (not only a crash) at one numbered request or watch.
 */
import { FaultGrammar, ordinal } from '../../engine/core/fault-grammar.ts';

/**
 * The type of a fault.
 * - `crashBefore`: the controller dies, and the request is not sent.
 * - `crashAfter`: the request takes effect, but the controller dies before it gets the response.
 * - `pauseBefore`: the leader is paused until another replica has taken over, and then sends the request.
 * - `refusal`: the request fails without taking effect.
 * - `conflict`: an update fails because another client changed the object first.
 * - `lostAnswer`: the request takes effect, but the controller gets an error.
 * - `staleRead`: a get or list that accepts cached data gets an older state.
 * - `lateWatch`: changes reach the watch late, as from a slow API server.
 * - `endedWatch`: the server ends the watch, as it does when it restarts.
 */
export type CrashType =
  | 'crashBefore'
  | 'crashAfter'
  | 'pauseBefore'
  | 'refusal'
  | 'conflict'
  | 'lostAnswer'
  | 'staleRead'
  | 'lateWatch'
  | 'endedWatch';

export interface CrashPoint {
  readonly type: CrashType;
  /** The number of the request or watch in the run, starting at 1. */
  readonly number: number;
  /** For a stale read: the number of changes that the response lacks. */
  readonly behind?: number;
  /** For a crash or a pause: how long the controller is down. Default: 1,000. */
  readonly downMs?: number;
}

/** The requests and watches of a controller in one run. */
export interface RecordedRequests {
  /** The verb of each request, such as `create`. */
  readonly requests: readonly string[];
  /** The number of changes that may be missing in the reply of each request. Absent if there are none. */
  readonly behind?: readonly number[];
  readonly watches: readonly string[];
  /**
   * The numbers of the watches that end with their connection. Watches of the lab's `api` client resume by themselves.
   */
  readonly plainWatches?: readonly number[];
  /** Whether another replica can take over from the leader. */
  readonly hasStandby?: boolean;
  /** The time of each request, and of each step, which is a write that the test's scenario makes. */
  readonly times?: { readonly requests: readonly number[]; readonly steps: readonly number[] };
}

export const usualDownMs = 1_000;
/** The number of longer downtimes that are tried at a request. */
const downtimesMax = 2;

// For a read, a crash after the request has the same effect on the cluster as a crash before it.
const writes = /^(?!get$|list$)/;

/** For each type: its text form, the verbs of the requests that it is tried at, and its line in a report. */
export const crashKinds: Readonly<
  Record<CrashType, readonly [form: string, verbs: RegExp | null, description: string]>
> = {
  crashBefore: ['crash before request {number}', /./, 'crash: the request was not sent'],
  crashAfter: [
    'crash after request {number}',
    writes,
    'crash: the request reached the cluster, but the response was never seen',
  ],
  pauseBefore: [
    'pause before request {number}',
    writes,
    'pause: another replica takes over before the request is sent',
  ],
  refusal: ['refusal of request {number}', /./, 'rejected without taking effect'],
  lostAnswer: ['lost answer to request {number}', writes, 'reached the cluster, but the response was a timeout'],
  conflict: [
    'conflict at request {number}',
    /^update$/,
    'rejected with a conflict, as if another client had changed the object',
  ],
  staleRead: ['stale answer to request {number} by {behind}', null, 'the response is stale'],
  lateWatch: ['late watch {number}', null, 'each change arrives a second late'],
  endedWatch: ['end of watch {number}', null, 'the server ends it, as at a restart'],
};

/** Reads and writes texts such as `crash after request 3, then stale answer to request 5 by 1`. */
export const crashGrammar = new FaultGrammar<CrashPoint>(
  Object.entries(crashKinds).flatMap(([type, [form]]) =>
    (hasDowntime(type) ? [`${form} for {downMs}ms`, form] : [form]).map((text) => [text, { type }] as const),
  ),
  { number: ordinal, behind: ordinal, downMs: { ...ordinal, example: '3000' } },
);

/** Returns every possible fault, in the order in which a run reaches them. */
export function crashPoints(recorded: RecordedRequests): readonly CrashPoint[] {
  const { requests, behind = [], watches, plainWatches = [], times, hasStandby = false } = recorded;
  const typesFor = (verb: string): readonly CrashType[] =>
    (Object.keys(crashKinds) as CrashType[]).filter(
      (type) => crashKinds[type][1]?.test(verb) && (hasStandby || type !== 'pauseBefore'),
    );
  return [
    ...watches.map((_, index): CrashPoint => ({ type: 'lateWatch', number: index + 1 })),
    ...plainWatches.map((number): CrashPoint => ({ type: 'endedWatch', number })),
    ...requests.flatMap((verb, index) => [
      ...typesFor(verb).map((type): CrashPoint => ({ type, number: index + 1 })),
      ...typesFor(verb)
        .filter(hasDowntime)
        .flatMap((type) =>
          downtimesAt(index, times).map((downMs): CrashPoint => ({ type, number: index + 1, downMs })),
        ),
      ...Array.from({ length: behind[index] ?? 0 }, (_, changes): CrashPoint => {
        return { type: 'staleRead', number: index + 1, behind: changes + 1 };
      }),
    ]),
  ];
}

/**
 * Returns the faults that can follow `points`. `after` has the requests of a run with these faults, including those
 * after controller restarts, and `before` has those of a run without the last fault. Each combination is returned only
 * once, because watch faults are always listed before request faults.
 */
export function pointsAfter(
  points: readonly CrashPoint[],
  before: RecordedRequests,
  after: RecordedRequests,
): readonly CrashPoint[] {
  const last = points.at(-1);
  const watch = last !== undefined && isOfWatch(last) ? last.number : before.watches.length;
  const request = points.findLast((point) => !isOfWatch(point))?.number ?? 0;
  return crashPoints(after).filter((point) => point.number > (isOfWatch(point) ? watch : request));
}

export function isOfWatch({ type }: CrashPoint): boolean {
  return type === 'lateWatch' || type === 'endedWatch';
}

export function isCrash(type: string): boolean {
  return type === 'crashBefore' || type === 'crashAfter';
}

/**
 * Returns longer downtimes, with which the controller also misses scenario steps that it would see after a usual crash.
 */
function downtimesAt(request: number, times: RecordedRequests['times']): readonly number[] {
  const atMs = times?.requests[request] ?? 0;
  const past = (times?.steps ?? []).map((stepMs) => Math.ceil((stepMs - atMs) / usualDownMs + 0.25) * usualDownMs);
  return [...new Set(past)].filter((downMs) => downMs > usualDownMs).slice(0, downtimesMax);
}

function hasDowntime(type: string): boolean {
  return isCrash(type) || type === 'pauseBefore';
}
