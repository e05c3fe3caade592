/**
 * A mark is a named point in the code at which a component recovers from a fault, such as `logTruncated`. Fault plans
 * can wait for marks, and the fuzzer counts them as coverage. A mark changes nothing in the component.
 * docs/reference/faults.md lists them.
 */

export const marksByComponent = {
  store: [
    'voteGranted',
    'leaderSteppedDown',
    'logTruncated',
    'logReplayed',
    'tornWriteCut',
    'snapshotSaved',
    'snapshotSent',
    'snapshotInstalled',
    'membershipApplied',
    'proposalsInDoubt',
    'leaseExpired',
  ],
  apiserver: ['storeWatchBroken', 'cacheRebuilt', 'watchExpired'],
  controllers: [
    'roleTaken',
    'roleLost',
    'writeFenced',
    'informerRelisted',
    'deletionMissed',
    'reconcileFailed',
    'creationInDoubt',
    'garbageFound',
  ],
  scheduler: ['bindingFailed', 'preemptionBegun'],
  nodes: [
    'nodeLost',
    'allNodesLost',
    'nodeTainted',
    'podEvicted',
    'orphanAdopted',
    'containersRestored',
    'straySandboxFound',
    'podStatusRetried',
    'podStatusRepaired',
  ],
} as const;

export type Mark = (typeof marksByComponent)[keyof typeof marksByComponent][number];

export const markNames: readonly Mark[] = Object.values(marksByComponent).flat();

export type MarkListener = (name: Mark, member: string | undefined) => void;

let listener: MarkListener | undefined;

/** Reports that the running actor has reached a mark. `member` is the one concerned, by default that of the actor. */
export function mark(name: Mark, member?: string): void {
  listener?.(name, member);
}

/** Sends the marks of this thread to the host of the actor whose step begins. Undefined drops them. */
export function routeMarks(next: MarkListener | undefined): void {
  listener = next;
}
