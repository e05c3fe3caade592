/**
 * Tracks when the operator under test last made progress, so that ../process/pace.ts can tell when a step of the
 * scenario has settled. Polling and heartbeats go on for ever, so a request that is repeated, or a field that keeps
 * changing, stops counting as progress.
 */

import { uidOf } from '../../../kubernetes/api/object-meta.ts';
import { fieldsOf } from './compared-fields.ts';
import { isRelevant, type ObjectChange } from './object-history.ts';

const repetitionsMax = 3;
const valuesMax = 8;

export class Activity {
  /** The time of the last progress. */
  activeMs = 0;
  /** The longest time that has passed before a change of an object, since `begin`. */
  pauseMs = 0;
  readonly #requests = new Map<string, number>();
  /** The values that each field has had. */
  readonly #values = new Map<string, Set<string | undefined>>();

  /** Forgets what was repeated so far, because the operator has a new reason to work. */
  begin(nowMs: number): void {
    this.#requests.clear();
    this.#values.clear();
    this.activeMs = nowMs;
    this.pauseMs = 0;
  }

  requested(request: string, nowMs: number): void {
    const count = (this.#requests.get(request) ?? 0) + 1;
    this.#requests.set(request, count);
    if (count <= repetitionsMax) this.activeMs = nowMs;
  }

  changed(change: ObjectChange, nowMs: number): void {
    if (!isRelevant(change) || !this.#isProgress(change)) return;
    this.pauseMs = Math.max(this.pauseMs, nowMs - this.activeMs);
    this.activeMs = nowMs;
  }

  #isProgress({ former, object, isGone }: ObjectChange): boolean {
    if (former === null || isGone) return true;
    const before = fieldsOf(former);
    const after = fieldsOf(object);
    let isNew = false;
    for (const path of new Set([...before.keys(), ...after.keys()])) {
      const value = after.get(path);
      if (value === before.get(path)) continue;
      const key = `${uidOf(object)} ${path}`;
      const values = this.#values.get(key) ?? new Set();
      isNew ||= !values.has(value) && values.size < valuesMax;
      this.#values.set(key, values.add(value));
    }
    return isNew;
  }
}
