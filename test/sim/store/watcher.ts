/**
 * A client that watches from now or from an earlier revision, the whole keyspace or one key, with fast or slow credit.
 * If a stream ends or falls silent, it continues after the last revision, on any replica.
 */

import type { WatchItem } from '../../../src/kubernetes/protocol/store.ts';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import type { Input } from '../../../src/runtime/actor/input.ts';
import { defineRole, type Role } from '../../../src/runtime/actor/role.ts';
import { everyKey, prefixRange, singleKey } from '../../../src/store/mvcc/key-range.ts';
import type { Revision } from '../../../src/store/mvcc/key-value.ts';
import type { WatchOptions } from '../../../src/store/mvcc/watcher.ts';
import type { ClientContext } from './client.ts';

const alarm: Effect = { type: 'timer', key: 'silence', afterMs: 1_000 };

export function watcherRole(context: ClientContext): Role {
  const step = (watcher: Watcher, input: Input): readonly Effect[] => watcher.step(input);
  return defineRole({ name: 'client', machine: { init: () => new Watcher(context), step } });
}

class Watcher {
  readonly #context: ClientContext;
  readonly #creditMs: number;
  #options: WatchOptions = { range: everyKey, startRevision: 0 as Revision };
  /** The number of the present stream. */
  #id = 0;
  /** The items whose credit waits for its timer. */
  #owed = 0;

  constructor(context: ClientContext) {
    this.#context = context;
    this.#creditMs = context.random.pick([0, 0, 10, 80]);
  }

  step(input: Input): readonly Effect[] {
    if (input.type === 'started') return this.#change();
    if (input.type === 'timer') return this.#wake(input.key);
    if ((input.type !== 'item' && input.type !== 'ended') || input.id !== this.#id) return [];
    if (input.type === 'ended') return this.#leave(`ended: ${input.reason}`, 20);
    this.#take(input.body as WatchItem);
    this.#owed += 1;
    return this.#owed === 1 ? [{ type: 'timer', key: 'credit', afterMs: this.#creditMs }, alarm] : [alarm];
  }

  #wake(key: string): readonly Effect[] {
    if (key === 'silence') return this.#leave('fell silent', 0);
    if (key === 'change') return this.#context.isOver() ? [] : this.#change();
    const messages = this.#owed;
    this.#owed = 0;
    if (key === 'credit') return messages === 0 ? [] : [{ type: 'credit', id: this.#id, messages }];
    const { random, replicas } = this.#context;
    const body = { type: 'watch', request: { options: this.#options, progressMs: 150 } };
    return [
      { type: 'subscribe', to: random.pick(replicas), id: this.#id, body, credit: random.pick([2, 10, 100]) },
      alarm,
    ];
  }

  /** Moves to any replica for no reason, often with a new watch. */
  #change(): readonly Effect[] {
    const { random, evidence, swarm, name } = this.#context;
    if (this.#id === 0 || random.chance(0.5)) {
      const range = random.pick([everyKey, prefixRange('key/'), singleKey(`key/${random.integer(1, swarm.keys)}`)]);
      const startRevision = random.pick([
        0,
        1,
        Math.max(1, evidence.knownRevision - random.integer(0, 30)),
      ]) as Revision;
      this.#options = { range, startRevision, noPut: random.chance(0.1), noDelete: random.chance(0.1), previous: true };
      evidence.watched.set(name, 0);
    }
    return [...this.#leave('moved', 0), { type: 'timer', key: 'change', afterMs: 300 + random.fraction() * 1_500 }];
  }

  #leave(reason: string, afterMs: number): readonly Effect[] {
    this.#context.evidence.marks.add(`watch ${reason}`);
    this.#id += 1;
    this.#owed = 0;
    return [
      { type: 'unsubscribe', id: this.#id - 1 },
      { type: 'timer', key: 'open', afterMs },
    ];
  }

  #take(item: WatchItem): void {
    const { evidence, name } = this.#context;
    if (item.type === 'watching' && this.#options.startRevision > 0) return;
    if (item.type === 'compacted') evidence.marks.add('watch compacted');
    const through =
      item.type === 'events' ? item.throughRevision : item.type === 'compacted' ? item.compactRevision : item.revision;
    this.#options = { ...this.#options, startRevision: (through + 1) as Revision };
    evidence.watched.set(name, through);
  }
}
