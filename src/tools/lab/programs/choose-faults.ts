/**
 * Chooses the faults for the runs of a program, the most promising ones first: crashes after writes, and restarts at a
 * server that still shows a deleted object.
 */
import { type InjectionPoint, pointText } from './injection-point.ts';
import type { ObjectChange } from './object-history.ts';
import { failoverActions, type ProgramFault } from './program-fault.ts';

/** What a run without faults has shown. */
export interface RunRecord {
  /** The requests of the program that have changed something, in order. */
  readonly writes: readonly InjectionPoint[];
  readonly replicas: number;
  /** The resources that the program watches. */
  readonly watched: readonly string[];
  /** What the scenario's objects went through, by step. */
  readonly steps: readonly StepRecord[];
}

interface StepRecord {
  /** The changes of the objects that the scenario writes, in order. */
  readonly changes: readonly { readonly isDeletion: boolean }[];
  /** The resources of which any object has changed. */
  readonly resources: readonly string[];
  /** The resources that the scenario itself has written. */
  readonly written: readonly string[];
}

/** A smaller number is tried earlier. */
interface Ranked {
  readonly fault: ProgramFault;
  readonly rank: number;
}

const ranks = { deletion: 0, crash: 1, down: 2, lostAnswer: 3, dropped: 4, stale: 5, crashBefore: 6 } as const;
/** Repeated requests, and those that only write a status, are less likely to be special. */
const repetition = 4;
const status = 3;

/** Describes the steps of a run. `ofScenario` has the changes of the objects that the scenario writes, by step. */
export function stepRecords(
  all: readonly ObjectChange[],
  ofScenario: readonly (readonly ObjectChange[])[],
): readonly StepRecord[] {
  const resourcesOf = (some: readonly ObjectChange[]): readonly string[] => [
    ...new Set(some.flatMap(({ before, after }) => (after ?? before)?.resource ?? [])),
  ];
  return ofScenario.map((changes, step) => ({
    changes: changes.map(({ after }) => ({ isDeletion: after === null || after.isDeleting })),
    resources: resourcesOf(all.filter((change) => change.step === step)),
    written: resourcesOf(changes),
  }));
}

/** Returns all faults that can happen in a run like the recorded one, the most promising first. */
export function chooseFaults(record: RunRecord): readonly ProgramFault[] {
  const ranked =
    record.replicas > 1
      ? ofFailovers(record)
      : [...ofWrites(record), ...ofStaleCaches(record.steps), ...ofDroppedEvents(record)];
  return ranked.toSorted((left, right) => left.rank - right.rank).map(({ fault }) => fault);
}

/** Returns restarts at a server whose caches are all stale. That is more than one fault, so they come with pairs. */
export function chooseStaleServers(record: RunRecord): readonly ProgramFault[] {
  return chooseFaults(record).flatMap((fault) =>
    fault.type === 'staleCache' ? [{ ...fault, type: 'staleServer' }] : [],
  );
}

/**
 * Returns pairs of faults, the most promising first. `after` has the record of a run with each first fault, whose
 * program may ask for other things than without faults.
 */
export function choosePairs(
  after: readonly { readonly fault: ProgramFault; readonly record: RunRecord }[],
): readonly (readonly [ProgramFault, ProgramFault])[] {
  const pairs = after.flatMap(({ fault: first, record }, index) =>
    chooseFaults(record).flatMap((second, position) =>
      isAfter(first, second, record.writes) ? [{ pair: [first, second] as const, rank: index + position }] : [],
    ),
  );
  return pairs.toSorted((left, right) => left.rank - right.rank).map(({ pair }) => pair);
}

function ofWrites({ writes, steps }: RunRecord): readonly Ranked[] {
  const last = steps.length - 1;
  return writes.flatMap((point) => {
    const penalty = (point.time - 1) * repetition + (point.resource.includes('/') ? status : 0);
    const faults: readonly (Ranked | null)[] = [
      { fault: { type: 'crashAfter', point, downUntil: null }, rank: ranks.crash },
      point.step === last
        ? null
        : { fault: { type: 'crashAfter', point, downUntil: point.step + 1 }, rank: ranks.down },
      { fault: { type: 'lostAnswer', point }, rank: ranks.lostAnswer },
      // It differs from a crash after the request before if the program does something outside the cluster between.
      { fault: { type: 'crashBefore', point }, rank: ranks.crashBefore },
    ];
    return faults.flatMap((each) => (each === null ? [] : [{ ...each, rank: each.rank + penalty }]));
  });
}

/**
 * Each action at each write, the first writes first. A leader that comes back also fails before each step, which then
 * shows whether it still works.
 */
function ofFailovers({ writes, steps }: RunRecord): readonly Ranked[] {
  const points = writes.filter(({ step }) => step > 0);
  const moments = [
    ...points.map((point, rank) => ({ moment: { point }, rank, actions: failoverActions })),
    ...steps.slice(1).map((_, rank) => ({ moment: { before: rank + 1 }, rank, actions: failoverActions.slice(0, 2) })),
  ];
  return moments.flatMap(({ moment, rank, actions }) =>
    actions.map((action) => ({ fault: { type: 'failover' as const, action, ...moment }, rank })),
  );
}

/**
 * A restart after each step, at a server with each former state of the scenario's objects. The last steps come first.
 */
function ofStaleCaches(steps: readonly StepRecord[]): readonly Ranked[] {
  const states = steps.flatMap(({ changes }, step) =>
    changes.map(({ isDeletion }, index) => ({ step, change: index + 1, isDeletion })),
  );
  const faults = steps.map((_, after) => {
    // The last state is the current one.
    const former = states.filter(({ step }) => step <= after).slice(0, -1);
    return former.map(({ step, change, isDeletion }) => ({
      fault: { type: 'staleCache' as const, after, step, change },
      rank: isDeletion ? ranks.deletion : ranks.stale,
    }));
  });
  return faults.toReversed().flat();
}

function ofDroppedEvents({ watched, steps }: RunRecord): readonly Ranked[] {
  return steps.flatMap(({ resources, written }, from) =>
    resources
      .filter((resource) => from > 0 && watched.includes(resource))
      .flatMap((resource) => {
        // What the scenario does in one step arrives at the end of the step. Only with the next one, a state is missed.
        const to = written.includes(resource) ? from + 1 : from;
        return to < steps.length
          ? [{ fault: { type: 'droppedEvents', resource, from, to }, rank: ranks.dropped } as const]
          : [];
      }),
  );
}

function isAfter(first: ProgramFault, second: ProgramFault, writes: readonly InjectionPoint[]): boolean {
  return momentOf(second, writes) > momentOf(first, writes);
}

/** Returns when a fault happens: the step, and as a fraction the request. */
function momentOf(fault: ProgramFault, writes: readonly InjectionPoint[]): number {
  if (fault.type === 'droppedEvents') return fault.from;
  if ('before' in fault) return fault.before;
  if (!('point' in fault)) return fault.after + 1;
  const text = pointText(fault.point);
  const index = writes.findIndex((point) => pointText(point) === text);
  return fault.point.step + (index + 1) / (writes.length + 2);
}
