/** Notices actors and threads that keep crashing. Between two crashes they run, so a look at them shows nothing. */
import { restartByDefault } from '../../runtime/actor/supervision.ts';
import type { ClusterEvent } from '../events.ts';
import type { CrashLoop } from './core/problems.ts';

/** Fewer crashes in a row are what supervision is for. */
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

  /** Takes over the state of `former`, when this cluster is a fork of its cluster. */
  inherit(former: CrashLoops): void {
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
