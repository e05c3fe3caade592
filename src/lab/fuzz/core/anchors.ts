/**
 * Makes a saved failure survive edits of the tested code, which shift all times and message numbers. `fuzz` records
 * which request each fault has hit (its anchor), and rewrites the fault plan so that these requests trigger the faults.
 * For example, `{ at: '812ms', kill: … }` can become `{ when: 'client-0 sends put seat', skip: 3, at: '2ms', kill: …
 * }`.
 */

import { faultNames } from '../../../cluster/faults/core/kinds.ts';
import type { FaultStep, FaultTiming } from '../../../cluster/faults/core/plan.ts';
import type { SentRequest } from './place-log.ts';
import { isWrite } from './places.ts';
import { msOf } from './timeouts.ts';

interface Anchor extends SentRequest {
  /** How many requests with this name the sender had sent before. */
  readonly skip: number;
  readonly atMs: number;
}

/** A fault of a run, and the last request that it may have disturbed. Times count from when faults could begin. */
export interface FaultHit {
  readonly fault: string;
  readonly atMs: number;
  /** The number of the last message before the fault. */
  readonly message: number;
  readonly request: Anchor | undefined;
}

const hitsMax = 50;

export class HitLog {
  readonly hits: FaultHit[] = [];
  /** When the first fault began, on the clock of the cluster, which traces show. */
  firstFaultMs: number | undefined;
  readonly #counts = new Map<string, number>();
  readonly #last = new Map<string, Anchor>();
  #lastWrite: Anchor | undefined;
  #beganMs: number | null = null;

  beginFaultTime(nowMs: number): void {
    this.#beganMs = nowMs;
  }

  sent({ sender, name }: SentRequest, nowMs: number): void {
    if (this.#beganMs === null) return;
    const skip = this.#counts.get(`${sender} ${name}`) ?? 0;
    const anchor = { sender, name, skip, atMs: nowMs - this.#beganMs };
    this.#counts.set(`${sender} ${name}`, skip + 1);
    this.#last.set(sender, anchor);
    if (isWrite(name)) this.#lastWrite = anchor;
  }

  faultBegan(fault: string, [target = '']: readonly string[], message: number, nowMs: number): void {
    const request = this.#last.get(target) ?? this.#last.get(`actor ${target}`) ?? this.#lastWrite;
    if (this.#beganMs === null || this.hits.length >= hitsMax) return;
    this.firstFaultMs ??= nowMs;
    this.hits.push({ fault, atMs: nowMs - this.#beganMs, message, request });
  }
}

/** Returns the steps with requests as their triggers, or null if no step has a time or a number to replace. */
export function anchoredSteps(steps: readonly FaultStep[], hits: readonly FaultHit[]): readonly FaultStep[] | null {
  const anchored = steps.map((step): FaultStep => {
    const { message, at: time, ...rest } = step;
    if (step.when !== undefined || (message ?? time) === undefined) return step;
    const fault = faultNames.find((name) => name in step);
    const isLater = (hit: FaultHit): boolean =>
      message === undefined ? hit.atMs >= msOf(time ?? 0) - 1 : hit.message >= message;
    const hit = hits.find((each) => each.fault === fault && isLater(each));
    return hit?.request ? { ...triggerOf(hit.request, hit.atMs - hit.request.atMs), ...rest } : step;
  });
  return anchored.some((step, index) => step !== steps[index]) ? anchored : null;
}

function triggerOf({ sender, name, skip }: Anchor, laterMs: number): FaultTiming {
  const at = `${laterMs < 10 ? Number(laterMs.toFixed(3)) : Math.round(laterMs)}ms`;
  return { when: `${sender} sends ${name}`, ...(skip > 0 && { skip }), ...(laterMs > 0 && { at }) };
}
