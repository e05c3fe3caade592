/** Faults that can happen to one request or watch of a controller, and their text form. */

import type { RequestFault, Trial } from '../engine/trial.ts';
import { requestFaults } from '../engine/trial.ts';

/**
 * The type of a fault.
 * - `crashBefore`: the controller dies, and the request is not sent.
 * - `crashAfter`: the request is done, but the controller dies before it gets the answer.
 * - `refusal`: the request fails without an effect.
 * - `conflict`: an update fails because another client changed the object first.
 * - `lostAnswer`: the request is done, but the controller gets an error.
 * - `staleRead`: a get or list that accepts cached data gets an older state.
 * - `lateWatch`: changes reach the watch late, as from a slow API server.
 */
export type CrashType =
  | 'crashBefore'
  | 'crashAfter'
  | 'refusal'
  | 'conflict'
  | 'lostAnswer'
  | 'staleRead'
  | 'lateWatch';

export interface CrashPoint {
  readonly type: CrashType;
  /** The number of the request or watch in the run, from 1. */
  readonly number: number;
  /** For a stale read: the number of changes that are missing in the answer. */
  readonly behind?: number;
}

/** The requests and watches of a controller in one run. */
export interface RecordedRequests {
  /** The verb of each request, such as `create`. */
  readonly requests: readonly string[];
  /** The number of changes that may be missing in the answer of each request. Absent if there are none. */
  readonly behind?: readonly number[];
  readonly watches: readonly string[];
}

const words: Readonly<Record<CrashType, string>> = {
  crashBefore: 'crash before request',
  crashAfter: 'crash after request',
  refusal: 'refusal of request',
  conflict: 'conflict at request',
  lostAnswer: 'lost answer to request',
  staleRead: 'stale answer to request',
  lateWatch: 'late watch',
};

const types = Object.keys(words) as readonly CrashType[];
const pointForm = /^(\D+) ([1-9]\d*)(?: by ([1-9]\d*))?$/;
const separator = ', then ';

/** Returns every possible fault, in the order in which a run reaches them. */
export function crashPoints({ requests, behind = [], watches }: RecordedRequests): readonly CrashPoint[] {
  return [
    ...watches.map((_, index): CrashPoint => ({ type: 'lateWatch', number: index + 1 })),
    ...requests.flatMap((verb, index) => [
      ...typesFor(verb).map((type): CrashPoint => ({ type, number: index + 1 })),
      ...Array.from({ length: behind[index] ?? 0 }, (_, changes): CrashPoint => {
        return { type: 'staleRead', number: index + 1, behind: changes + 1 };
      }),
    ]),
  ];
}

/**
 * Returns the faults that can follow `points`. `asked` has the requests of a run with these faults, including the
 * controller's next lives, and `before` those of a run without the last of them. Each combination is returned once. A
 * late watch comes before a request.
 */
export function pointsAfter(
  points: readonly CrashPoint[],
  before: RecordedRequests,
  asked: RecordedRequests,
): readonly CrashPoint[] {
  const last = points.at(-1);
  const watch = last?.type === 'lateWatch' ? last.number : before.watches.length;
  const request = points.findLast(({ type }) => type !== 'lateWatch')?.number ?? 0;
  return crashPoints(asked).filter(({ type, number }) => number > (type === 'lateWatch' ? watch : request));
}

function typesFor(verb: string): readonly CrashType[] {
  // For a read, a crash after the request has the same effect on the cluster as a crash before it.
  if (verb === 'get' || verb === 'list') return ['crashBefore', 'refusal'];
  const ofWrites: readonly CrashType[] = ['crashBefore', 'crashAfter', 'refusal', 'lostAnswer'];
  return verb === 'update' ? [...ofWrites, 'conflict'] : ofWrites;
}

/** Returns a text such as `crash after request 3` or `stale answer to request 2 by 1`. */
export function crashPointText({ type, number, behind }: CrashPoint): string {
  return `${words[type]} ${number}${behind === undefined ? '' : ` by ${behind}`}`;
}

/** Returns a text such as `crash after request 3, then refusal of request 5`. */
export function scheduleText(points: readonly CrashPoint[]): string {
  return points.map(crashPointText).join(separator);
}

/** Parses a text of `scheduleText`. Throws RangeError for other texts. */
export function parseSchedule(text: string): readonly CrashPoint[] {
  return text.split(separator).map(parseCrashPoint);
}

/** Returns the faults of the controller in a trial. */
export function pointsOf(trial: Pick<Trial, 'steps'>): readonly CrashPoint[] {
  return requestFaults(trial).map(parseCrashPoint);
}

export function stepsOf(points: readonly CrashPoint[]): readonly RequestFault[] {
  return points.map((point) => ({ request: crashPointText(point) }));
}

/** Parses a text of `crashPointText`. Throws RangeError for other texts. */
export function parseCrashPoint(text: string): CrashPoint {
  const [, what = '', number, behind] = pointForm.exec(text) ?? [];
  const type = types.find((each) => words[each] === what);
  if (type !== undefined && (type === 'staleRead') === (behind !== undefined)) {
    return { type, number: Number(number), ...(behind === undefined ? {} : { behind: Number(behind) }) };
  }
  const forms = types.map((each) => `'${words[each]} 1${each === 'staleRead' ? ' by 1' : ''}'`).join(', ');
  throw new RangeError(
    `'${text}' is not a fault of a run; use one of ${forms}, or two of them joined by '${separator}'`,
  );
}
