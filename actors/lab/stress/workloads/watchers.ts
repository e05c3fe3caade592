/**
 * Many watchers, half of them at the store and half at the API. The versions of the watched objects are numbered, so
 * each watcher notices missing or repeated changes. At the end, every watcher must have seen the same state as a list
 * shows. Then the objects are deleted, and every watcher must see that.
 */

import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { type Finding, findingOf, unknownFinding } from '../../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import type { Workload, WorkloadContext } from '../context.ts';
import { type Note, Watcher } from './watcher.ts';

const claim = 'each watcher sees every change once, in order';
const goneClaim = 'each watcher sees every deletion';

export class Watchers implements Workload {
  readonly #context: WorkloadContext;
  readonly #watchers: Watcher[] = [];
  readonly #invariant: WorkloadInvariant;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#invariant = context.invariant(claim);
  }

  async begin(): Promise<void> {
    const { cluster, prefix, clients } = this.#context;
    const from = (await cluster.store.revision()) + 1;
    const { info } = await cluster.api.referenceOf('configmaps/');
    const names = Array.from({ length: clients }, (_, note) => `${prefix}-${note}`);
    for (const name of names) {
      const metadata = { name, labels: { stress: prefix } };
      const data = { number: '1', atMs: '0' };
      await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data });
    }
    for (let client = 0; client < clients; client += 1) {
      const watcher = new Watcher(this.#context, client, this.#invariant, names);
      if (client % 2 === 0) watcher.openStore(from);
      else if (client % 4 === 1) watcher.openApi();
      else await watcher.openMoving(info);
      this.#watchers.push(watcher);
    }
  }

  /** Writes a new version of the client's own note. */
  async operate(client: number): Promise<OutcomeKind> {
    const { cluster, prefix } = this.#context;
    const { type } = await this.#context.measure(async () => {
      const note = await cluster.api.get<Note>(`configmap/${prefix}-${client}`);
      note.data = { number: String(Number(note.data.number) + 1), atMs: String(cluster.nowMs()) };
      await cluster.api.update(note);
    });
    return type;
  }

  async judge(): Promise<readonly Finding[]> {
    const { cluster, prefix, name: about } = this.#context;
    const found = await this.#context.read(() =>
      cluster.api.list<Note>('configmaps', { selector: `stress=${prefix}` }),
    );
    if (found === null) return [unknownFinding(about, claim, 'the notes cannot be listed')];
    const present = new Map(found.value.map(({ metadata, data }) => [metadata.name ?? '', Number(data.number)]));
    const missed = await this.#context.settle(() => {
      const faults = this.#watchers.flatMap((watcher) => watcher.difference(present) ?? []);
      return faults.length === 0 ? null : faults.join('; ');
    });
    const finding = this.#invariant.finding();
    if (missed !== null) return [{ ...finding, outcome: 'violated', details: [...finding.details, missed] }];
    return finding.outcome === 'holds' ? [finding, await this.#judgeDeletions([...present.keys()])] : [finding];
  }

  close(): void {
    for (const watcher of this.#watchers) watcher.close();
  }

  async #judgeDeletions(names: readonly string[]): Promise<Finding> {
    const { name: about } = this.#context;
    for (const name of names) {
      if (!(await this.#context.remove(`configmap/${name}`)))
        return unknownFinding(about, goneClaim, `${name} cannot be deleted`);
    }
    const missed = await this.#context.settle(() => {
      const faults = this.#watchers.flatMap((watcher) => watcher.unseenDeletions(names) ?? []);
      return faults.length === 0 ? null : faults.join('; ');
    });
    return findingOf(about, goneClaim, missed === null ? [] : [missed]);
  }
}
