/**
 * Aggregates and rate-limits the Events of one component. Many similar events about an object, such as those for 500
 * new pods, are combined into one, and the writes for each object and event type are rate-limited. Without this, the
 * events of a large change cost as much as the change itself. Models client-go tools/record (events_cache.go).
 */
import type { WallMs } from '../../../base/brand.ts';
import { type KubeObject, nameOf, namespaceOf, uidOf } from '../../api/object-meta.ts';

/** From this number of different messages on, similar events are combined. */
const similarMax = 10;
/** Events are similar if each comes within this time after the one before. */
const similarMs = 600_000;
/** Event writes of one type about one object that are possible at once, and the time until another one is. */
const writesMax = 25;
const writeEveryMs = 300_000;
/** How many objects and kinds of events are remembered at most. */
const rememberedMax = 4_096;

const combined = '(combined from similar events): ';

interface Similar {
  messages: readonly string[];
  lastMs: WallMs;
}

interface Budget {
  writes: number;
  countedMs: WallMs;
}

/** An event as it is recorded. Events with the same key share one object. */
export interface Correlated {
  readonly key: string;
  readonly message: string;
}

export class EventCorrelator {
  readonly #similar = new Map<string, Similar>();
  readonly #budgets = new Map<string, Budget>();

  /** The number of objects and of kinds of events that are remembered. */
  get size(): number {
    return this.#similar.size + this.#budgets.size;
  }

  /** Returns the key and the message with which an event is recorded. */
  correlate({ object, fieldPath, type, reason, message }: Occurrence, nowMs: WallMs): Correlated {
    const kind = [...identityOf(object), type, reason].join('\n');
    const known = this.#similar.get(kind);
    const isOver = ({ lastMs }: Similar): boolean => nowMs - lastMs > similarMs;
    const similar: Similar = known === undefined || isOver(known) ? { messages: [], lastMs: nowMs } : known;
    similar.lastMs = nowMs;
    remember(this.#similar, kind, similar, isOver);
    if (!similar.messages.includes(message)) {
      if (similar.messages.length >= similarMax - 1) return { key: kind, message: combined + message };
      similar.messages = similar.messages.concat(message);
    }
    return { key: [kind, fieldPath, message].join('\n'), message };
  }

  /** Returns whether another event of this type about the object may be written, and counts it. */
  mayWrite({ object, type }: Occurrence, nowMs: WallMs): boolean {
    const key = [...identityOf(object), type].join('\n');
    const budget = this.#budgets.get(key) ?? { writes: writesMax, countedMs: nowMs };
    remember(this.#budgets, key, budget, (other) => other.writes + regainedBy(other, nowMs) >= writesMax);
    const regained = regainedBy(budget, nowMs);
    budget.writes = Math.min(writesMax, budget.writes + regained);
    budget.countedMs = (budget.writes === writesMax ? nowMs : budget.countedMs + regained * writeEveryMs) as WallMs;
    if (budget.writes === 0) return false;
    budget.writes -= 1;
    return true;
  }
}

function identityOf(object: KubeObject): readonly string[] {
  return uidOf(object) === '' ? [object.kind ?? '', namespaceOf(object), nameOf(object)] : [uidOf(object)];
}

function regainedBy({ countedMs }: Budget, nowMs: WallMs): number {
  return Math.max(0, Math.floor((nowMs - countedMs) / writeEveryMs));
}

/**
 * Inserts into an LRU cache. Evicts the oldest entries while the cache is full, or while their state equals that of a
 * fresh entry (`isAsNew`), because most are about objects that are long gone.
 */
function remember<Value>(map: Map<string, Value>, key: string, value: Value, isAsNew: (value: Value) => boolean): void {
  map.delete(key);
  for (const [oldestKey, oldest] of map) {
    if (map.size < rememberedMax && !isAsNew(oldest)) break;
    map.delete(oldestKey);
  }
  map.set(key, value);
}

export interface Occurrence {
  readonly object: KubeObject;
  /** The part of the object that the event concerns. Empty for the whole object. */
  readonly fieldPath: string;
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
}
