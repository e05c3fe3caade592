/**
 * The built-in stress workload `watchers`. Many watchers, half of them at the store and half at the API. The versions
 * of the watched objects are numbered, so each watcher notices missing or repeated changes. At the end, every watcher
 * must have seen the same state as a list shows. Then the objects are deleted, and every watcher must see that.
 */

import type { Attempt } from '../../common/attempt.ts';
import { Workload } from '../workload.ts';
import { type Note, Watcher } from './watcher.ts';

export class Watchers extends Workload {
  readonly #ordered = this.invariant('each watcher sees every change once, in order');
  readonly #names = Array.from({ length: this.clients }, (_, note) => `${this.prefix}-${note}`);
  readonly #watchers = this.#names.map((_, client) => new Watcher(this, client, this.#ordered, this.#names));

  override async begin(): Promise<void> {
    const from = (await this.cluster.store.revision()) + 1;
    for (const name of this.#names)
      await this.cluster.api.create(this.own('ConfigMap', name, { data: { number: '1', atMs: '0' } }));
    for (const [client, watcher] of this.#watchers.entries()) {
      const watch$ =
        client % 2 === 0 ? watcher.atStore(from) : client % 4 === 1 ? watcher.withLibrary() : watcher.moving();
      this.subscriptions.add(watch$.subscribe());
    }
  }

  /** Writes a new version of the client's own note. */
  operate(client: number): Promise<Attempt<unknown>> {
    return this.measure(async () => {
      const note = await this.cluster.api.get<Note>(`configmap/${this.#names[client]}`);
      note.data = { number: String(Number(note.data.number) + 1), atMs: String(this.cluster.nowMs()) };
      return this.cluster.api.update(note);
    });
  }

  override async judge(): Promise<void> {
    const found = await this.read(() => this.listOwn<Note>('configmaps'));
    const present = new Map(found?.value.map(({ metadata, data }) => [metadata.name ?? '', Number(data.number)]));
    if (found === null) this.#ordered.doubt = 'the notes cannot be listed';
    this.#ordered.conclude(await this.#settleEach(({ seenVersions }) => seenVersions.difference(present)));
    if (this.#ordered.finding().outcome !== 'holds') return;
    const deletions = this.invariant('each watcher sees every deletion');
    for (const name of this.#names) {
      if (deletions.doubt === null && !(await this.remove(`configmap/${name}`)))
        deletions.doubt = `${name} cannot be deleted`;
    }
    const unseen = ({ gone }: Watcher): string | null => {
      const names = this.#names.filter((name) => !gone.has(name));
      return names.length === 0 ? null : `did not see the deletion of ${names.join(', ')}`;
    };
    if (deletions.doubt === null) deletions.conclude(await this.#settleEach(unseen));
  }

  #settleEach(problemOf: (watcher: Watcher) => string | null): Promise<string | null> {
    const textOf = (watcher: Watcher, client: number): string[] =>
      problemOf(watcher) === null ? [] : [`watcher ${client}: ${problemOf(watcher)}`];
    return this.settle(() => this.#watchers.flatMap(textOf).join('; ') || null);
  }
}
