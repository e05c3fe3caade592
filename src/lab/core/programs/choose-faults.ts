/**
 * Chooses the faults for the runs of a program, the most promising ones first: crashes after writes, and restarts at a
 * server that still shows a deleted object.
 */
import { type InjectionPoint, pointText } from './injection-point.ts';
import type { StepRecord } from './object-history.ts';
import { failoverActions, type ProgramFault } from './program-fault.ts';

/** What a run has shown. */
export interface ProgramRecord {
  /** The requests of the program that have changed something, in order. */
  readonly writes: readonly InjectionPoint[];
  readonly replicas: number;
  /** The resources that the program watches. */
  readonly watched: readonly string[];
  readonly steps: readonly StepRecord[];
}

/** A smaller rank is tried earlier. */
type Ranked<Choice = ProgramFault> = readonly [rank: number, choice: Choice];

const ranks = { deletion: 0, crash: 1, down: 2, lostAnswer: 3, dropped: 4, stale: 5, crashBefore: 6 } as const;
/** Repeated requests, and those that only write a status, are less likely to be special. */
const repetition = 4;
const status = 3;

/** Returns all faults that can happen in a run like the recorded one, the most promising first. */
export function chooseFaults(record: ProgramRecord): readonly ProgramFault[] {
  if (record.replicas > 1) return byRank(ofFailovers(record));
  return byRank([...ofWrites(record), ...ofStaleCaches(record), ...ofDroppedEvents(record)]);
}

/**
 * Returns what is tried after the single faults: restarts at a server whose caches are all stale, and then pairs.
 * `singles` has the record of a run with each fault, whose program may ask for other things than without faults.
 */
export function choosePairs(
  singles: readonly { readonly fault: ProgramFault; readonly record: ProgramRecord }[],
): readonly (readonly ProgramFault[])[] {
  const servers = singles.flatMap(({ fault }): ProgramFault[][] =>
    fault.type === 'staleCache' ? [[{ ...fault, type: 'staleServer' }]] : [],
  );
  const pairs = singles.flatMap(({ fault: first, record }, index) =>
    chooseFaults(record).flatMap((second, position): Ranked<ProgramFault[]>[] =>
      momentOf(second, record) > momentOf(first, record) ? [[index + position, [first, second]]] : [],
    ),
  );
  return [...servers, ...byRank(pairs)];
}

function byRank<Choice>(ranked: readonly Ranked<Choice>[]): readonly Choice[] {
  return ranked.toSorted(([one], [other]) => one - other).map(([, choice]) => choice);
}

function ofWrites({ writes, steps }: ProgramRecord): readonly Ranked[] {
  return writes.flatMap((point): readonly Ranked[] => {
    const penalty = (point.time - 1) * repetition + (point.resource.includes('/') ? status : 0);
    const lasting: Ranked = [ranks.down + penalty, { type: 'crashAfter', point, downUntil: point.step + 1 }];
    return [
      [ranks.crash + penalty, { type: 'crashAfter', point, downUntil: null }],
      ...(point.step + 1 < steps.length ? [lasting] : []),
      [ranks.lostAnswer + penalty, { type: 'lostAnswer', point }],
      // It differs from a crash after the request before if the program does something outside the cluster between.
      [ranks.crashBefore + penalty, { type: 'crashBefore', point }],
    ];
  });
}

/**
 * Each action at each write, the first writes first. A leader that comes back also fails before each step, which then
 * shows whether it still works.
 */
function ofFailovers({ writes, steps }: ProgramRecord): readonly Ranked[] {
  const atWrites = writes
    .filter(({ step }) => step > 0)
    .flatMap((point, rank) => failoverActions.map((action): Ranked => [rank, { type: 'failover', action, point }]));
  const beforeStep = (_: StepRecord, rank: number): readonly Ranked[] =>
    failoverActions.slice(0, 2).map((action) => [rank, { type: 'failover', action, before: rank + 1 }]);
  return [...atWrites, ...steps.slice(1).flatMap(beforeStep)];
}

/** A restart after each step, the last one first, at a server with each former state of the scenario's objects. */
function ofStaleCaches({ steps }: ProgramRecord): readonly Ranked[] {
  const states = steps.flatMap(({ changes }, step) =>
    changes.map(({ isDeletion }, index) => ({ step, change: index + 1, isDeletion })),
  );
  return [...steps.keys()].toReversed().flatMap((after) => {
    // The last state is the current one.
    const former = states.filter(({ step }) => step <= after).slice(0, -1);
    return former.map(({ isDeletion, ...state }): Ranked => {
      return [isDeletion ? ranks.deletion : ranks.stale, { type: 'staleCache', after, ...state }];
    });
  });
}

function ofDroppedEvents({ watched, steps }: ProgramRecord): readonly Ranked[] {
  return steps.flatMap(({ resources, changes }, from) =>
    resources.flatMap((resource): readonly Ranked[] => {
      // What the scenario does in one step arrives at the end of the step. Only with the next one, a state is missed.
      const to = changes.some((change) => change.resource === resource) ? from + 1 : from;
      const isPossible = from > 0 && to < steps.length && watched.includes(resource);
      return isPossible ? [[ranks.dropped, { type: 'droppedEvents', resource, from, to }]] : [];
    }),
  );
}

/** Returns when a fault happens: the step, and as a fraction the request. */
function momentOf(fault: ProgramFault, { writes }: ProgramRecord): number {
  if (fault.type === 'droppedEvents') return fault.from;
  if ('before' in fault) return fault.before;
  if (!('point' in fault)) return fault.after + 1;
  const index = writes.map(pointText).indexOf(pointText(fault.point));
  return fault.point.step + (index + 1) / (writes.length + 2);
}
