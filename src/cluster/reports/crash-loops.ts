/**
 * Detects actors and threads that keep crashing, for the `problems` in the cluster's status. It counts crash events,
 * because such an actor runs between two crashes, so its current state would look healthy.
 */
import { restartByDefault } from '../../runtime/actor/supervision.ts';
import type { ClusterEvent } from '../events.ts';
import type { CrashLoop } from './core/problems.ts';

/** Fewer crashes in a row are not reported, because supervision is meant to recover from them. */
const crashesMin = 3;
/** The supervisor counts an actor as recovered after the same time. */
const quietMs = restartByDefault.resetAfterMs;

export class CrashLoops {
  readonly #loops = new Map<string, CrashLoop & { readonly lastMs: number }>();

  take(event: ClusterEvent): void {
    if (event.type === 'actorFailed') this.#count(event.fault.path, event.fault.error.message, event.wallMs);
    if (event.type === 'threadCrashed') this.#count(event.thread, event.reason, event.wallMs);
    if (event.type !== 'restarted') return;
    for (const path of this.#loops.keys()) if (`${path}/`.startsWith(`${event.name}/`)) this.#loops.delete(path);
  }

  /** In a fork, copies the state of `former`, which belongs to the original cluster. */
  restoreFrom(former: CrashLoops): void {
    for (const [path, loop] of former.#loops) this.#loops.set(path, loop);
  }

  at(wallMs: number): readonly CrashLoop[] {
    return [...this.#loops.values()].filter(
      ({ crashes, lastMs }) => crashes >= crashesMin && wallMs - lastMs < quietMs,
    );
  }

  #count(path: string, error: string, wallMs: number): void {
    for (const [each, { lastMs }] of this.#loops) if (wallMs - lastMs >= quietMs) this.#loops.delete(each);
    this.#loops.set(path, { path, error, crashes: (this.#loops.get(path)?.crashes ?? 0) + 1, lastMs: wallMs });
  }
}
