/**
 * The actor through which the workloads `locks` and `elections` use `lock$` and `leadership$`. It is an entry point of
 * the build, because an actor is loaded from a module of its own.
 */
import { filter, firstValueFrom, map, type Observable, share, timeout } from 'rxjs';
import { utf8 } from '../../../base/bytes.ts';
import type { ActorLockHandle } from '../../../cluster/actor-api/context-services.ts';
import type { ActorContext } from '../../../runtime/spawned/define-actor.ts';
import { putOperation } from '../../../store/mvcc/transaction.ts';
import type { WriteOutcome } from '../core/fenced-writes.ts';

export interface PlannedWrite {
  readonly name: string;
  readonly isTransaction: boolean;
  /** The time for which the holder works after the write. */
  readonly workMs: number;
}

/** Asks the actor to acquire a lock, to write, and to release the lock. */
export interface HoldRequest {
  readonly call: 'lock$' | 'leadership$';
  readonly lock: string;
  readonly key: string;
  readonly writes: readonly PlannedWrite[];
}

export interface HoldingActor {
  /** Replies with the outcomes up to the first write that has failed. There are none if the lock did not get free. */
  readonly asks: { readonly hold: (request: HoldRequest) => Promise<WriteOutcome[]> };
}

const waitMs = 4_000;

function start(context: ActorContext): HoldingActor {
  const hold = async ({ call, lock, key, writes }: HoldRequest): Promise<WriteOutcome[]> => {
    const held$ = context[call](lock).pipe(filter(Boolean), share());
    const acquired = firstValueFrom(
      held$.pipe(timeout({ first: waitMs, with: () => [null], scheduler: context.scheduler })),
    );
    const holding = held$.subscribe();
    const handle = await acquired;
    const outcomes: WriteOutcome[] = [];
    for (const write of writes) {
      if (handle === null) break;
      const outcome = await outcomeOf(write$(handle, key, write));
      outcomes.push(outcome);
      if (outcome.type !== 'applied') break;
      await context.sleep(write.workMs);
    }
    holding.unsubscribe();
    return outcomes;
  };
  return { asks: { hold } };
}

function write$(handle: ActorLockHandle, key: string, { name, isTransaction }: PlannedWrite): Observable<number> {
  const value = `${name} under ${handle.fence.createRevision}`;
  if (!isTransaction) return handle.put$(key, value);
  return handle.transaction$({ success: [putOperation(key, utf8(value))] }).pipe(map(({ revision }) => revision));
}

function outcomeOf(revision$: Observable<number>): Promise<WriteOutcome> {
  return firstValueFrom(revision$).then(
    (revision) => ({ type: 'applied', revision }),
    (error: { readonly definite?: boolean }) => {
      if (error.definite === undefined) throw error;
      return { type: error.definite ? 'refused' : 'indeterminate' };
    },
  );
}

export default { start };
