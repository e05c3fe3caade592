/** One watcher of the workload `watchers`, which notes what it sees. */
import { Subscription, takeWhile } from 'rxjs';
import { registryPrefix } from '../../../../src/control-plane/apiserver/objects/storage/storage-prefix.ts';
import type { KubernetesObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import type { ResourceInfo } from '../../../../src/kubernetes/kinds/registry.ts';
import { prefixRange } from '../../../../src/store/mvcc/key-range.ts';
import type { KeyValue } from '../../../../src/store/mvcc/key-value.ts';
import { type Sighting, Sightings } from '../../../../src/tools/lab/stress/sightings.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import type { ApiClient } from '../../../cluster/api/api-client.ts';
import { buildRequest } from '../../../cluster/api/build-request.ts';
import type { ApiEvent } from '../../../cluster/api/retry-watcher.ts';
import { StoreRequestError } from '../../../cluster/api/store-client.ts';
import { storePath } from '../../../cluster/topology/names.ts';
import { attempt } from '../../attempt.ts';
import type { WorkloadContext } from '../context.ts';

export interface Note extends KubernetesObject {
  /** `number` is the version, from 1. `atMs` is the time when it was written. */
  data: { number: string; atMs: string };
}

const folder = `${registryPrefix}configmaps/default/`;
const reopenMs = 20;
/** The chance that a watcher that moves between API servers does so after an event. */
const moveChance = 0.2;

export class Watcher {
  readonly #context: WorkloadContext;
  readonly #client: number;
  readonly #invariant: WorkloadInvariant;
  readonly #names: readonly string[];
  readonly #sightings = new Sightings();
  readonly #gone = new Set<string>();
  #subscription = new Subscription();
  #isOver = false;

  /** `names` are those of all notes. */
  constructor(context: WorkloadContext, client: number, claim: WorkloadInvariant, names: readonly string[]) {
    this.#names = names;
    this.#context = context;
    this.#client = client;
    this.#invariant = claim;
  }

  /**
   * Watches through any replica, and continues with another one if that fails. If the history is compacted, reads the
   * present state and continues from there.
   */
  openStore(from: number): void {
    let next = from;
    const again = (): void => this.#soon(() => this.openStore(next));
    const replica = storePath(this.#anyMaster());
    this.#subscription = this.#context.cluster.store.watch(this.#keyPrefix, from, { replica }).subscribe({
      next: ({ type, keyValue }) => {
        next = keyValue.modRevision + 1;
        if (type === 'delete') this.#gone.add(nameOf(keyValue));
        else this.#take({ key: nameOf(keyValue), number: keyValue.version, isListed: false });
      },
      error: (error: unknown) => {
        if (error instanceof StoreRequestError && error.code === 'compacted') void this.#readStore();
        else again();
      },
      complete: again,
    });
  }

  /** Watches with the library, which continues a watch by itself. */
  openApi(): void {
    const { cluster, prefix } = this.#context;
    this.#subscription = cluster.api.watch<Note>('configmaps', { selector: `stress=${prefix}` }).subscribe((event) => {
      if (event.type !== 'BOOKMARK') this.#takeEvent(event.type, event.object, event.isAfterGap);
    });
  }

  /**
   * Watches as other clients of Kubernetes do: lists, watches from the version of the list, and often continues at
   * another API server from the version of the last event or bookmark.
   */
  async openMoving(info: ResourceInfo): Promise<void> {
    const parameters = { labelSelector: `stress=${this.#context.prefix}` };
    const listAgain = (): void => this.#soon(() => void this.openMoving(info));
    const list = await attempt(() => this.#anyServer().request(buildRequest('list', info, {}, { parameters })));
    if (list.type !== 'done') return listAgain();
    const notes = list.value['items'] as readonly Note[];
    for (const note of notes) this.#takeEvent('ADDED', note);
    this.#noteMissing(notes.map(({ metadata }) => metadata.name));
    const watchFrom = (resourceVersion = ''): void => {
      let goOn = (): void => this.#soon(() => watchFrom(resourceVersion));
      const from = { resourceVersion, allowWatchBookmarks: 'true' };
      const request = buildRequest('watch', info, {}, { parameters: { ...parameters, ...from } });
      let reached = Number(resourceVersion);
      this.#subscription = this.#anyServer()
        .stream(request)
        .pipe(takeWhile(() => !this.#context.randomOf(this.#client).chance(moveChance), true))
        .subscribe({
          next: (event) => {
            if (event.type === 'ERROR') goOn = listAgain;
            else {
              goOn = () => this.#soon(() => watchFrom(event.object.metadata.resourceVersion));
              reached = this.#takeAfter(reached, event as ApiEvent<Note>);
            }
          },
          error: () => goOn(),
          complete: () => goOn(),
        });
    };
    if (!this.#isOver) watchFrom(list.value.metadata.resourceVersion);
  }

  close(): void {
    this.#isOver = true;
    this.#subscription.unsubscribe();
  }

  /** Returns the difference between the seen and the present state, or null. */
  difference(present: ReadonlyMap<string, number>): string | null {
    const difference = this.#sightings.difference(present);
    return difference === null ? null : `watcher ${this.#client}: ${difference}`;
  }

  unseenDeletions(names: readonly string[]): string | null {
    const unseen = names.filter((name) => !this.#gone.has(name));
    return unseen.length === 0 ? null : `watcher ${this.#client} did not see the deletion of ${unseen.join(', ')}`;
  }

  get #keyPrefix(): string {
    return `${folder}${this.#context.prefix}-`;
  }

  async #readStore(): Promise<void> {
    const read = await attempt(() => this.#context.cluster.store.range(prefixRange(this.#keyPrefix)));
    if (read.type !== 'done') return this.#soon(() => void this.#readStore());
    const { keyValues, revision } = read.value;
    for (const each of keyValues) this.#take({ key: nameOf(each), number: each.version, isListed: true });
    this.#noteMissing(keyValues.map(nameOf));
    if (!this.#isOver) this.openStore(revision + 1);
  }

  /** Notes that are not in a list have been deleted. */
  #noteMissing(listed: readonly (string | undefined)[]): void {
    for (const name of this.#names) if (!listed.includes(name)) this.#gone.add(name);
  }

  #soon(open: () => void): void {
    void this.#context.cluster.sleep(reopenMs).then(() => this.#isOver || open());
  }

  #anyMaster(): string {
    return this.#context.randomOf(this.#client).pick(this.#context.cluster.masters());
  }

  #anyServer(): ApiClient {
    return this.#context.apiOf(this.#anyMaster());
  }

  /**
   * Takes an event of a watch that has reached a version, and returns the version of the event. A client that continues
   * from the reached version would lose a change that is not newer.
   */
  #takeAfter(reached: number, { type, object }: ApiEvent<Note>): number {
    const version = Number(object.metadata.resourceVersion);
    if (type === 'BOOKMARK') return version;
    if (version <= reached) {
      const change = `${object.metadata.name} changed at resourceVersion ${version}`;
      this.#invariant.note(`watcher ${this.#client}: ${change}, but the watch had reached ${reached}`);
    }
    this.#takeEvent(type, object);
    return version;
  }

  #takeEvent(
    type: 'ADDED' | 'MODIFIED' | 'DELETED',
    { metadata: { name: key = '' }, data }: Note,
    isAfterGap = false,
  ): void {
    const { cluster, meter } = this.#context;
    if (type === 'MODIFIED') meter.add('seen', cluster.nowMs() - Number(data.atMs));
    if (type === 'DELETED') this.#gone.add(key);
    else this.#take({ key, number: Number(data.number), isListed: type === 'ADDED' || isAfterGap });
  }

  #take(sighting: Sighting): void {
    const fault = this.#sightings.take(sighting);
    if (fault !== null) this.#invariant.note(`watcher ${this.#client}: ${fault}`);
  }
}

function nameOf({ key }: KeyValue): string {
  return key.slice(folder.length);
}
