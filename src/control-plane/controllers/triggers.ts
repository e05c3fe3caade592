/**
 * Records, for each key in a controller's work queue, the store revisions of the changes that caused it to be queued.
 * The writes of the reconcile carry these revisions as their cause, from which `why` explains the state of an object.
 * They are kept while the key waits for a retry or a timed requeue.
 */
import type { WriteCause } from '../../kubernetes/protocol/apiserver.ts';
import { causeRevisionsMax } from './limits.ts';

const failureLengthMax = 200;
const nothing: WriteCause = { revisions: [] };

export class Triggers {
  readonly #noted = new Map<string, WriteCause>();

  /** Notes a change that concerns `key`. */
  note(key: string, revision: number): void {
    const known = this.#noted.get(key);
    // A key that only waits for a time has been reconciled for its former changes.
    if (known === undefined || known.hasWaited === true) this.#noted.set(key, { revisions: [revision] });
    else if (known.revisions.at(-1) !== revision) {
      this.#noted.set(key, { ...known, revisions: limited([...known.revisions, revision]) });
    }
  }

  /** Returns what is known about `key`, and forgets it. */
  take(key: string): WriteCause {
    const cause = this.#noted.get(key) ?? nothing;
    this.#noted.delete(key);
    return cause;
  }

  /** Keeps the cause of a reconcile that has failed. `message` is null if there was no error. */
  failed(key: string, { revisions }: WriteCause, message: string | null): void {
    const all = limited([...new Set([...revisions, ...this.#later(key)])]);
    const failure = message === null ? {} : { failure: message.slice(0, failureLengthMax) };
    this.#noted.set(key, { revisions: all, ...failure });
  }

  /** Keeps the cause of a reconcile that has to be repeated after some time, unless there is a new cause by then. */
  waits(key: string, { revisions }: WriteCause): void {
    if (this.#later(key).length === 0) this.#noted.set(key, { revisions, hasWaited: true });
  }

  /** Returns the changes since the beginning of the reconcile. */
  #later(key: string): readonly number[] {
    return this.#noted.get(key)?.revisions ?? [];
  }
}

/** Shortens a long list to the first revisions and the last one, which are the most informative. */
function limited(revisions: readonly number[]): readonly number[] {
  if (revisions.length <= causeRevisionsMax) return revisions;
  return [...revisions.slice(0, causeRevisionsMax - 1), ...revisions.slice(-1)];
}
