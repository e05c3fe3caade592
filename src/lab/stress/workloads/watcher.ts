/**
 * One watcher of the stress workload `watchers`. It watches ConfigMaps with numbered versions (the notes) in one of
 * three ways, and checks that it sees every version once and in order.
 */

import { defer, type Observable, repeat, retry, switchMap, tap } from 'rxjs';
import { Random } from '../../../base/random.ts';
import type { ApiEvent } from '../../../cluster/api/retry-watcher.ts';
import { storePath } from '../../../cluster/topology/names.ts';
import { registryPrefix } from '../../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import type { KubernetesObject } from '../../../kubernetes/api/kubernetes-object.ts';
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import { StoreRequestError } from '../../../store/client/store-request-error.ts';
import type { Event } from '../../../store/mvcc/event.ts';
import { prefixRange } from '../../../store/mvcc/key-range.ts';
import { SeenVersions } from '../core/seen-versions.ts';
import type { WorkloadInvariant } from '../core/workload-invariant.ts';
import type { Listed } from '../reader.ts';
import { configMaps, Reader } from '../reader.ts';
import { Workload } from '../workload.ts';

export interface Note extends KubernetesObject {
  /** `number` is the version, from 1. `atMs` is the time when it was written. */
  data: { number: string; atMs: string };
}

const folder = `${registryPrefix}configmaps/default/`;
const reopenMs = 20;

export class Watcher {
  readonly seenVersions = new SeenVersions();
  readonly gone = new Set<string>();
  readonly #workload: Workload;
  readonly #names: readonly string[];
  readonly #random: Random;
  readonly #note: (problem: string | null) => void;
  readonly #soon = { delay: (): Promise<void> => this.#workload.cluster.sleep(reopenMs) };

  /** `names` are those of all notes. */
  constructor(workload: Workload, client: number, claim: WorkloadInvariant, names: readonly string[]) {
    this.#workload = workload;
    this.#names = names;
    this.#random = workload.randomOf(client);
    this.#note = (problem) => claim.note(problem && `watcher ${client}: ${problem}`);
  }

  /**
   * Watches through any replica, and continues with another one if that fails. If the history is compacted, reads the
   * current state and continues from there.
   */
  atStore(from: number): Observable<unknown> {
    const { cluster } = this.#workload;
    const prefix = `${folder}${this.#workload.prefix}-`;
    let next: number | null = from;
    const begin = async (): Promise<number> => {
      if (next !== null) return next;
      const { keyValues, revision } = await cluster.store.range(prefixRange(prefix));
      this.#takeList(keyValues.map(({ key, version }) => [key.slice(folder.length), version]));
      next = revision + 1;
      return next;
    };
    const take = ({ type, keyValue: { key, version, modRevision } }: Event): void => {
      next = modRevision + 1;
      this.#take(key.slice(folder.length), type === 'delete' ? null : version, false);
    };
    const error = (cause: unknown): void => {
      if (cause instanceof StoreRequestError && cause.code === 'compacted') next = null;
    };
    const watch = (revision: number): Observable<Event> =>
      cluster.store.watch(prefix, revision, {
        replica: storePath(this.#random.pick(cluster.inspection.roster.withPart('store'))),
      });
    return defer(begin).pipe(switchMap(watch), tap({ next: take, error }), retry(this.#soon), repeat(this.#soon));
  }

  /** Watches with the library, which continues a watch by itself. */
  withLibrary(): Observable<unknown> {
    const { cluster, prefix } = this.#workload;
    const events$ = cluster.api.watch<Note>('configmaps', { selector: `stress=${prefix}` });
    return events$.pipe(tap((event) => this.#takeEvent(event)));
  }

  /** Lists and watches as other clients of Kubernetes do, and often continues at another API server. */
  moving(): Observable<unknown> {
    const selection = { resource: configMaps, labelSelector: `stress=${this.#workload.prefix}` };
    const reader = new Reader(this.#workload, selection, this.#random);
    let reached = 0;
    // A client that continues from the reached version would lose a change that is not newer.
    const take = (event: ApiEvent): void => {
      const { name, resourceVersion } = event.object.metadata;
      if (event.type !== 'BOOKMARK' && Number(resourceVersion) <= reached)
        this.#note(`${name} changed at resourceVersion ${resourceVersion}, but the watch had reached ${reached}`);
      reached = Number(resourceVersion);
      this.#takeEvent(event as ApiEvent<Note>);
    };
    const watch = ({ items, version }: Listed): Observable<ApiEvent> => {
      this.#takeList(items.map((item) => [nameOf(item), Number((item as unknown as Note).data.number)]));
      reached = version;
      return reader.watch(version, [1, 3, 10], [reopenMs]);
    };
    return defer(() => reader.list()).pipe(switchMap(watch), tap(take), retry(this.#soon), repeat(this.#soon));
  }

  /** Notes that are not in a list have been deleted. */
  #takeList(listed: readonly (readonly [name: string, number: number])[]): void {
    const numbers = new Map(listed);
    for (const name of this.#names) this.#take(name, numbers.get(name) ?? null, true);
  }

  #takeEvent(event: ApiEvent<Note>): void {
    if (event.type === 'BOOKMARK') return;
    const { type, object, isAfterGap = false } = event;
    const { cluster, meter } = this.#workload;
    if (type === 'MODIFIED') meter.add('seen', cluster.nowMs() - Number(object.data.atMs));
    const number = type === 'DELETED' ? null : Number(object.data.number);
    this.#take(object.metadata.name ?? '', number, type === 'ADDED' || isAfterGap);
  }

  /** `number` is null for a deleted note. */
  #take(key: string, number: number | null, isListed: boolean): void {
    if (number === null) this.gone.add(key);
    else this.#note(this.seenVersions.take({ key, number, isListed }));
  }
}
