/**
 * Chooses which faults `lab operator` tries, from the record of a run without faults. The most promising ones come
 * first: crashes after writes, and restarts against a stale API server that still shows the reason for a deletion. A
 * step is one change of the user's scenario, and an injection point identifies one request of the operator.
 */
import { type InjectionPoint, pointText, requestText } from '../../../lab/controllers/core/injection-point.ts';
import type { StepRecord } from './object-history.ts';
import { failoverActions, type OperatorFault } from './operator-fault.ts';

/** What a run has shown. */
export interface OperatorRecord {
  /** The requests of the operator that have changed something, in order. */
  readonly writes: readonly InjectionPoint[];
  /** Those of them that name a resourceVersion. Only they can meet a conflict. */
  readonly conditionalWrites: readonly InjectionPoint[];
  /** The first read of each existing object in each step. */
  readonly reads: readonly InjectionPoint[];
  readonly replicas: number;
  /** The resources that the operator watches. */
  readonly watched: readonly string[];
  readonly steps: readonly StepRecord[];
}

/** A smaller rank is tried earlier. */
type Ranked<Choice = OperatorFault> = readonly [rank: number, choice: Choice];

const ranks = {
  deletion: 0,
  crash: 1,
  stale: 2,
  refusal: 3,
  dropped: 3,
  down: 4,
  lostAnswer: 4,
  conflict: 5,
  staleResource: 5,
  read: 6,
  crashBefore: 7,
  throttling: 8,
} as const;
/** Repeated requests, those of the start, and those that only write a status are less likely to be special. */
const repetition = 4;
const routine = 3;

/** Returns all faults that can happen in a run like the recorded one, the most promising first. */
export function chooseFaults(record: OperatorRecord): readonly OperatorFault[] {
  if (record.replicas > 1) return byRank(ofFailovers(record));
  return byRank(
    [ofWrites, ofRefusals, ofStaleCaches, ofStaleResources, ofDeletions, ofDroppedEvents].flatMap((some) =>
      some(record),
    ),
  );
}

/**
 * Returns what is tried after the single faults: restarts at a server whose caches are all stale, and then pairs.
 * `singles` has the record of a run with each fault, whose program may ask for other things than without faults.
 */
export function choosePairs(
  singles: readonly { readonly fault: OperatorFault; readonly record: OperatorRecord }[],
): readonly (readonly OperatorFault[])[] {
  const servers = singles.flatMap(({ fault }): OperatorFault[][] =>
    fault.type === 'staleCache' ? [[{ ...fault, type: 'staleServer' }]] : [],
  );
  const pairs = singles.flatMap(({ fault: first, record }, index) =>
    chooseFaults(record).flatMap((second, position): Ranked<OperatorFault[]>[] =>
      momentOf(second, record) > momentOf(first, record) ? [[index + position, [first, second]]] : [],
    ),
  );
  return [...servers, ...byRank(pairs)];
}

function byRank<Choice>(ranked: readonly Ranked<Choice>[]): readonly Choice[] {
  return ranked.toSorted(([one], [other]) => one - other).map(([, choice]) => choice);
}

function ofWrites({ writes, steps }: OperatorRecord): readonly Ranked[] {
  return writes.flatMap((point): readonly Ranked[] => {
    const penalty = penaltyOf(point);
    const lasting: Ranked = [ranks.down + penalty, { type: 'crashAfter', point, downUntil: point.step + 1 }];
    return [
      [ranks.crash + penalty, { type: 'crashAfter', point, downUntil: null }],
      ...(point.step + 1 < steps.length ? [lasting] : []),
      [ranks.lostAnswer + penalty, { type: 'lostAnswer', point }],
      // This differs from a crash after the previous request if the operator does something outside the cluster between
      // the two.
      [ranks.crashBefore + penalty, { type: 'crashBefore', point }],
    ];
  });
}

function ofRefusals({ writes, conditionalWrites, reads }: OperatorRecord): readonly Ranked[] {
  const at = (points: readonly InjectionPoint[], type: 'refusal' | 'conflict' | 'throttling', rank: number) =>
    points.map((point): Ranked => [rank + penaltyOf(point), { type, point }]);
  // Client libraries handle 429 alike in every step.
  const texts = writes.map(requestText);
  const distinct = writes.filter((point, index) => texts.indexOf(requestText(point)) === index);
  return [
    ...at(writes, 'refusal', ranks.refusal),
    ...at(conditionalWrites, 'conflict', ranks.conflict),
    ...at(reads, 'refusal', ranks.read),
    ...at(distinct, 'throttling', ranks.throttling),
  ];
}

function penaltyOf({ time, resource, step }: InjectionPoint): number {
  return (time - 1) * repetition + (resource.includes('/') || step === 0 ? routine : 0);
}

/**
 * Returns each failover action at each write, the earliest writes first. A pause or partition of the leader is also
 * tried before each step, so that the step shows whether the former leader still does work when it is back.
 */
function ofFailovers({ writes, steps }: OperatorRecord): readonly Ranked[] {
  const atWrites = writes
    .filter(({ step }) => step > 0)
    .flatMap((point, rank) => failoverActions.map((action): Ranked => [rank, { type: 'failover', action, point }]));
  const beforeStep = (_: StepRecord, rank: number): readonly Ranked[] =>
    failoverActions.slice(0, 2).map((action) => [rank, { type: 'failover', action, before: rank + 1 }]);
  return [...atWrites, ...steps.slice(1).flatMap(beforeStep)];
}

/**
 * Returns a restart after each step, the last step first, against an API server whose cache shows each earlier state of
 * the scenario's objects.
 */
function ofStaleCaches({ steps, writes }: OperatorRecord): readonly Ranked[] {
  // A state that has made the operator delete something can do so again, when the object is back.
  const deleting = new Set(writes.flatMap(({ verb, step }) => (verb.startsWith('delete') ? [step] : [])));
  const states = steps.flatMap(({ changes }, step) =>
    changes.map(({ isDeletion }, index) => ({ step, change: index + 1, isDeletion: isDeletion || deleting.has(step) })),
  );
  return [...steps.keys()].toReversed().flatMap((after) => {
    // The last state is the current one.
    const former = states.filter(({ step }) => step <= after).slice(0, -1);
    return former.map(({ isDeletion, ...state }): Ranked => {
      return [isDeletion ? ranks.deletion : ranks.stale, { type: 'staleCache', after, ...state }];
    });
  });
}

/**
 * Returns a restart after each step, against an API server whose cache of one watched resource lacks the changes of
 * that step.
 */
function ofStaleResources({ watched, steps }: OperatorRecord): readonly Ranked[] {
  return steps.flatMap(({ resources, changes }, after) =>
    resources
      .filter((resource) => after > 0 && watched.includes(resource))
      // `ofStaleCaches` has the later states of the scenario's own objects.
      .filter((resource) => after === 1 || !changes.some((change) => change.resource === resource))
      .map((resource): Ranked => [ranks.staleResource, { type: 'staleResource', after, resource }]),
  );
}

/**
 * A restart after each step that may have brought a deleted object back, at a server that still shows what the operator
 * saw when it deleted the object. Any watched resource that changed in that step can have been the reason.
 */
function ofDeletions({ watched, steps, writes }: OperatorRecord): readonly Ranked[] {
  const deletions = writes.filter(({ verb, time }) => verb.startsWith('delete') && time === 1);
  return deletions.flatMap((deletion) => {
    const { resources = [], changes = [] } = steps[deletion.step] ?? {};
    const reasons = resources
      .filter((resource) => watched.includes(resource))
      // `ofStaleCaches` has the states of the scenario's own objects.
      .filter((resource) => !changes.some((change) => change.resource === resource));
    return steps.flatMap((later, after) =>
      after > deletion.step && later.resources.includes(deletion.resource)
        ? reasons.map((resource): Ranked => [ranks.stale, { type: 'staleResource', after, resource, deletion }])
        : [],
    );
  });
}

function ofDroppedEvents({ watched, steps }: OperatorRecord): readonly Ranked[] {
  return steps.flatMap(({ resources, changes }, from) =>
    resources.flatMap((resource): readonly Ranked[] => {
      // Changes that the scenario makes in one step would arrive at the end of that step anyway. The operator misses a
      // state only if the events of the next step are dropped too.
      const to = changes.some((change) => change.resource === resource) ? from + 1 : from;
      const isPossible = from > 0 && to < steps.length && watched.includes(resource);
      return isPossible ? [[ranks.dropped, { type: 'droppedEvents', resource, from, to }]] : [];
    }),
  );
}

/** Returns when a fault happens: the step, and as a fraction the request. */
function momentOf(fault: OperatorFault, { writes }: OperatorRecord): number {
  if (fault.type === 'droppedEvents') return fault.from;
  if ('before' in fault) return fault.before;
  if (!('point' in fault)) return fault.after + 1;
  const index = writes.map(pointText).indexOf(pointText(fault.point));
  return fault.point.step + (index + 1) / (writes.length + 2);
}
