/**
 * The built-in stress workload `reads`. Reads in all ways, from all masters: lists with selectors and pages, at old and
 * new versions, single objects, and watches that begin at a list and move between API servers. A simulation compares
 * each reply with the committed log. The workload itself checks that each watch arrives at the final state.
 */

import type { Observable, Subscription } from 'rxjs';
import type { Random } from '../../../base/random.ts';
import { buildRequest } from '../../../cluster/api/build-request.ts';
import type { ApiEvent } from '../../../cluster/api/retry-watcher.ts';
import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import { keyOf, prefixOf, type Selection, versionsOf, versionsProblem } from '../../checks/core/view.ts';
import { selectedAt } from '../../checks/stored-state.ts';
import type { Attempt } from '../../common/attempt.ts';
import { builtInResource, configMaps, Reader } from '../reader.ts';
import { Workload } from '../workload.ts';

/** A watch, and the versions of the objects that it has shown. */
interface Follower {
  readonly selection: Selection;
  readonly versions: Map<string, number>;
  readonly stream: Subscription;
}

const others = [builtInResource('', 'pods'), builtInResource('apps', 'replicasets'), builtInResource('', 'nodes')];
const resources = [configMaps, configMaps, builtInResource('', 'pods'), ...others];
const notes = 6;
const followersMax = 8;
const revisionsBack = 60;

export class Reads extends Workload {
  readonly #lists = this.invariant('each list, and the watch that follows it, has the state of the store');
  readonly #followers: Follower[] = [];
  #revision = 1;

  async operate(_client: number, random: Random): Promise<Attempt<unknown>> {
    await this.request(this.#lists, () => this.#write(random));
    return this.request(this.#lists, () => this.#read(random));
  }

  override async judge(): Promise<void> {
    const { cluster } = this;
    const problemOf = async ({ selection, versions, stream }: Follower): Promise<string | null> => {
      const stored = await this.read(async () => selectedAt(cluster, selection, await cluster.store.revision()));
      if (stored === null) this.#lists.doubt = 'the store does not respond';
      const problem = stored && versionsProblem(versions, stored.value);
      return problem === null || stream.closed ? null : `a watch ${problem}`;
    };
    for (const follower of this.#followers) {
      this.#lists.note(await this.settle(() => problemOf(follower)));
      if (follower.stream.closed) this.#lists.skip('the version of a watch was compacted');
    }
  }

  /** Objects come and go, and move into and out of selections. */
  #write(random: Random): Promise<unknown> {
    const name = `${this.prefix}-${random.integer(1, notes)}`;
    const labels = { half: random.pick(['a', 'b']) };
    if (random.chance(0.25)) return this.cluster.api.delete(`configmap/${name}`);
    return this.cluster.api.apply(this.own('ConfigMap', name, { data: { value: `${random.uint32()}` } }, { labels }));
  }

  async #read(random: Random): Promise<void> {
    const resource = random.pick(resources);
    const selectors = [{}, { labelSelector: 'half=a' }, { fieldSelector: `metadata.name!=${this.prefix}-1` }];
    const ofPods = resource.resource === 'pods' ? [{ fieldSelector: 'spec.nodeName=node-0' }] : [];
    const selection = { resource, namespace: random.pick(['', 'default']), ...random.pick([...selectors, ...ofPods]) };
    const old = Math.max(1, this.#revision - random.integer(0, revisionsBack));
    const at = random.pick([
      {},
      { resourceVersion: '0' },
      { resourceVersion: `${this.#revision}`, resourceVersionMatch: 'NotOlderThan' },
      { resourceVersion: `${old}`, resourceVersionMatch: 'Exact' },
    ]);
    const limit = random.pick([{}, {}, { limit: `${random.pick([1, 2, 3, notes - 1, notes])}` }]);
    const reader = new Reader(this, selection, random);
    const { items, version } = await reader.list({ ...limit, ...at });
    const versions = new Map(versionsOf(prefixOf(resource), items));
    this.#revision = Math.max(this.#revision, version);
    const problem = this.isSimulated
      ? null
      : versionsProblem(versions, await selectedAt(this.cluster, selection, version));
    if (problem !== null) this.#lists.note(`a list at ${version} ${problem}`);
    // After a pause, a watch begins in the history.
    if (random.chance(0.4)) this.#follow(selection, versions, reader.watch(version, [3, 30, 300], [20, 200, 600]));
    const { name = '', namespace = '' } = items[0]?.metadata ?? {};
    if (name !== '') await reader.anyServer().request(buildRequest('get', resource, { namespace }, { name }));
  }

  #follow(selection: Selection, versions: Follower['versions'], events$: Observable<ApiEvent>): void {
    const stream = events$.subscribe(({ type, object }) => {
      const key = keyOf(prefixOf(selection.resource), object as KubeObject);
      if (type === 'DELETED') versions.delete(key);
      else if (type !== 'BOOKMARK') versions.set(key, Number(object.metadata.resourceVersion));
    });
    this.subscriptions.add(stream);
    if (this.#followers.push({ selection, versions, stream }) > followersMax)
      this.#followers.shift()?.stream.unsubscribe();
  }
}
