/**
 * Reads in all ways, from all masters: lists with selectors and pages, at old and new versions, single objects, and
 * watches that begin at a list and move between API servers. A simulation compares each answer with the committed log.
 * The workload itself checks that each watch arrives at the final state.
 */
import { Subscription, take } from 'rxjs';
import type { Random } from '../../../../src/base/random.ts';
import type { KubeObject } from '../../../../src/kubernetes/api/object-meta.ts';
import { builtInRegistry, type ResourceInfo } from '../../../../src/kubernetes/kinds/registry.ts';
import { prefixRange } from '../../../../src/store/mvcc/key-range.ts';
import type { Revision } from '../../../../src/store/mvcc/key-value.ts';
import { rangeQuery } from '../../../../src/store/mvcc/transaction.ts';
import { keyOf, prefixOf, type Selection, versionsFault, versionsOf } from '../../../../src/tools/lab/checks/view.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import type { Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import { buildRequest, type RequestDetails } from '../../../cluster/api/build-request.ts';
import { storePath } from '../../../cluster/topology/names.ts';
import { attempt } from '../../attempt.ts';
import { selectedAt } from '../../checks/stored-state.ts';
import type { Workload, WorkloadContext } from '../context.ts';

interface Query extends Selection {
  readonly resource: ResourceInfo;
}

interface List {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  readonly items: readonly KubeObject[];
}

/** A watch, and the versions of the objects that it has shown. */
interface Follower {
  readonly query: Query;
  readonly versions: Map<string, number>;
  version: string;
  stream: Subscription;
}

const resources = ['/configmaps', '/configmaps', '/pods', '/pods', 'apps/replicasets', '/nodes'].map((name) => {
  const [group = '', resource = ''] = name.split('/');
  return builtInRegistry().resource({ group, version: 'v1', resource }) as ResourceInfo;
});
const notes = 6;
const followersMax = 8;
const revisionsBack = 60;
const pausesMs = [20, 200, 600];

export class Reads implements Workload {
  readonly #context: WorkloadContext;
  readonly #lists: WorkloadInvariant;
  readonly #followers = new Set<Follower>();
  #revision = 1;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#lists = context.invariant('each list, and the watch that follows it, has the state of the store');
  }

  async operate(client: number): Promise<OutcomeKind> {
    const random = this.#context.randomOf(client);
    await this.#context.request(this.#lists, () => this.#write(random));
    return this.#context.request(this.#lists, () =>
      random.chance(0.2) ? this.#readStore(random) : this.#read(random),
    );
  }

  async judge(): Promise<readonly Finding[]> {
    const { cluster } = this.#context;
    const faultOf = async (follower: Follower): Promise<string | null> => {
      const { query, versions } = follower;
      const stored = await attempt(async () => selectedAt(cluster, query, await cluster.store.revision()));
      const fault = stored.type === 'done' ? versionsFault(versions, stored.value) : null;
      return fault === null || !this.#followers.has(follower) ? null : `a watch at ${follower.version} ${fault}`;
    };
    for (const follower of this.#followers) this.#lists.note(await this.#context.settle(() => faultOf(follower)));
    return [this.#lists.finding()];
  }

  close(): void {
    for (const follower of this.#followers) this.#drop(follower);
  }

  clear(): Promise<void> {
    return this.#context.removeOwn('configmaps');
  }

  /** Objects come and go, and move into and out of selections. */
  async #write(random: Random): Promise<void> {
    const { cluster, prefix } = this.#context;
    const name = `${prefix}-${random.integer(1, notes)}`;
    const metadata = { name, labels: { stress: prefix, half: random.pick(['a', 'b']) } };
    if (random.chance(0.25)) await cluster.api.delete(`configmap/${name}`);
    else
      await cluster.api.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { value: `${random.uint32()}` } });
  }

  async #read(random: Random): Promise<void> {
    const { cluster, prefix, isSimulated } = this.#context;
    const resource = random.pick(resources);
    const selectors = [{}, { labelSelector: 'half=a' }, { fieldSelector: `metadata.name!=${prefix}-1` }];
    const ofPods = resource.resource === 'pods' ? [{ fieldSelector: 'spec.nodeName=node-0' }] : [];
    const query = { resource, namespace: random.pick(['', 'default']), ...random.pick([...selectors, ...ofPods]) };
    const version = random.pick([
      {},
      { resourceVersion: '0' },
      { resourceVersion: `${this.#revision}`, resourceVersionMatch: 'NotOlderThan' },
      { resourceVersion: `${this.#oldRevision(random)}`, resourceVersionMatch: 'Exact' },
    ]);
    const limit = random.pick([{}, {}, { limit: `${random.integer(2, 5)}` }]);
    const ask = (verb: 'get' | 'list', { namespace }: Query, details: RequestDetails): Promise<unknown> =>
      this.#context
        .apiOf(random.pick(cluster.masters()))
        .request(buildRequest(verb, resource, { namespace: namespace ?? '' }, details));
    let page = (await ask('list', query, { parameters: { ...selectorsOf(query), ...limit, ...version } })) as List;
    const items = [...page.items];
    while (page.metadata.continue) {
      const parameters = { ...selectorsOf(query), ...limit, continue: page.metadata.continue };
      page = (await ask('list', query, { parameters })) as List;
      items.push(...page.items);
    }
    const { resourceVersion } = page.metadata;
    const versions = new Map(versionsOf(prefixOf(resource), items));
    this.#revision = Math.max(this.#revision, Number(resourceVersion));
    const fault = isSimulated
      ? null
      : versionsFault(versions, await selectedAt(cluster, query, Number(resourceVersion)));
    if (fault !== null) this.#lists.note(`a list at ${resourceVersion} ${fault}`);
    if (random.chance(0.4))
      this.#follow({ query, versions, version: resourceVersion, stream: Subscription.EMPTY }, random);
    const { name = '', namespace } = items[0]?.metadata ?? {};
    if (name !== '') await ask('get', { ...query, namespace }, { name });
  }

  /** Reads and watches the keys of ConfigMaps at one replica, from an old revision. */
  async #readStore(random: Random): Promise<void> {
    const { store } = this.#context.cluster;
    const range = prefixRange('/registry/configmaps/');
    const revision = this.#oldRevision(random) as Revision;
    const options = { replica: storePath(random.pick(this.#context.cluster.masters())) };
    const query = rangeQuery(range, { revision, limit: random.integer(0, 4) });
    const watch = store.watch(range, revision, options).subscribe({ error: () => {} });
    await store
      .request({ type: 'range', query, serializable: random.chance(0.5) }, 'range', options)
      .finally(() => watch.unsubscribe());
  }

  #oldRevision(random: Random): number {
    return Math.max(1, this.#revision - random.integer(0, revisionsBack));
  }

  #follow(follower: Follower, random: Random): void {
    const [oldest] = this.#followers;
    if (oldest !== undefined && this.#followers.size >= followersMax) this.#drop(oldest);
    this.#followers.add(follower);
    this.#openSoon(follower, random);
  }

  /** The watch then begins in the history. */
  #openSoon(follower: Follower, random: Random): void {
    void this.#context.cluster.sleep(random.pick(pausesMs)).then(() => this.#open(follower, random));
  }

  /** Continues at any API server from the last version, for a few events. */
  #open(follower: Follower, random: Random): void {
    const { cluster } = this.#context;
    const { query, versions, version } = follower;
    if (!this.#followers.has(follower)) return;
    const parameters = { ...selectorsOf(query), allowWatchBookmarks: 'true', resourceVersion: version };
    const request = buildRequest('watch', query.resource, { namespace: query.namespace ?? '' }, { parameters });
    const events$ = this.#context.apiOf(random.pick(cluster.masters())).stream(request);
    const again = (): void => this.#openSoon(follower, random);
    follower.stream = events$.pipe(take(random.pick([3, 30, 300]))).subscribe({
      next: ({ type, object }) => {
        if (type === 'ERROR') return object.code === 410 ? this.#drop(follower) : undefined;
        const key = keyOf(prefixOf(query.resource), object as KubeObject);
        follower.version = object.metadata.resourceVersion ?? '';
        if (type === 'DELETED') versions.delete(key);
        else if (type !== 'BOOKMARK') versions.set(key, Number(follower.version));
      },
      error: again,
      complete: again,
    });
  }

  #drop(follower: Follower): void {
    this.#followers.delete(follower);
    follower.stream.unsubscribe();
  }
}

function selectorsOf({ labelSelector = '', fieldSelector = '' }: Query): Readonly<Record<string, string>> {
  return { labelSelector, fieldSelector };
}
