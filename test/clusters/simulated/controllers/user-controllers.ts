/**
 * Controllers for the tests of `defineController`. They reconcile the ConfigMaps that have the label `test`, and log
 * what they see.
 */
import { type ControllerOptions, defineActor, defineController, type KubernetesObject } from 'threemaster';

const base = { name: 'site-controller', kind: 'configmaps', watches: { configmaps: { selector: 'test' } } };
const secret = (metadata: object) => ({ apiVersion: 'v1', kind: 'Secret', metadata });

/** Keeps one Secret with a generated name, and so creates more if its cache is behind. */
const generating: ControllerOptions = {
  ...base,
  owns: ['secrets'],
  async reconcile(site, { api, cache, log, name }) {
    const owned = cache.owned('secrets');
    log('reconcile', { site: site.metadata.name, owned: owned.length });
    if (site.metadata.deletionTimestamp !== undefined) return;
    await api.patch(`configmap/${site.metadata.name}`, { metadata: { annotations: { by: name } } });
    if (owned.length === 0) await api.create(secret({ generateName: `${site.metadata.name}-` }));
  },
};

export const generator = defineController(import.meta.url, generating);
export const staleGenerator = defineController(import.meta.url, { ...generating, readOwnWrites: false });
export const unelected = defineController(import.meta.url, { ...generating, leaderElection: false });

/** Copies the data of each site into a Secret with a blind write. */
const copying: ControllerOptions = {
  ...base,
  async reconcile({ metadata: { name = '' }, data }, { api }) {
    await api.apply({ ...secret({ name }), stringData: data });
  },
};

export const copier = defineController(import.meta.url, copying);
export const unfencedCopier = defineController(import.meta.url, { ...copying, fence: false });

/** Does what the key `step` of a site says. */
const scripting: ControllerOptions = {
  ...base,
  owns: ['secrets'],
  workers: 2,
  async reconcile(site, context) {
    const { log, nowMs } = context;
    log('begin', { site: site.metadata.name, atMs: nowMs() });
    try {
      return await steps[site['data'].step]?.(site, context);
    } finally {
      log('end', { site: site.metadata.name });
    }
  },
};

export const scripted = defineController(import.meta.url, scripting);
export const unelectedScripted = defineController(import.meta.url, { ...scripting, leaderElection: false });

let failures = 0;

const steps: Record<string, ControllerOptions['reconcile']> = {
  slow: (_site, { sleep }) => sleep(100),
  requeue: () => ({ requeueAfterMs: 500 }),
  wrongRequeue: () => ({ requeueAfter: 500 }) as never,
  flaky() {
    failures += 1;
    if (failures <= 4) throw new RangeError('not yet');
  },
  unawaited: (_site, { api }) => void api.get('secret/none'),
  unwatched: (_site, { cache }) => void cache.list('pods'),
  unindexed: (_site, { cache }) => void cache.list('secrets', { index: { colour: 'red' } }),
  foreign: (_site, { api }) => api.create(secret({ name: 'far', namespace: 'kube-system' })),
  async adopting(_site, { api }) {
    await api.create(secret({ name: 'of-the-user', ownerReferences: [] })).catch(() => {});
    await api.apply(secret({ name: 'of-the-user', labels: { seen: 'yes' } }));
  },
  noStatus: (site, { api }) => api.updateStatus(site, { phase: 'Done' }),
  async deletes(_site, { api, log }) {
    const child = () => api.create(secret({ name: 'child', ownerReferences: [] }));
    const first = await child();
    const results: unknown[] = [await api.delete(first), await api.delete(first)];
    const second = await child();
    results.push(await api.delete(first));
    await api.patch('secret/child', { metadata: { labels: { changed: 'yes' } } });
    const { resourceVersion } = second.metadata;
    results.push(await api.delete(second, { resourceVersion }).catch(({ status }) => status.reason));
    results.push((await api.list('secrets')).length, await api.delete('secret/child'));
    log('results', { results });
  },
  async outlasting(_site, { api, cache, log }) {
    log('owned', { owned: cache.owned('secrets').length });
    if (cache.owned('secrets').length > 0) return;
    await Promise.all([api.create(secret({ generateName: 'late-' })), Promise.reject(new Error('at once'))]);
  },
  async delayedWrite(_site, { api, sleep, log }) {
    await sleep(1_000);
    await api.create(secret({ name: 'late' })).catch(({ name }) => log('rejected', { name }));
  },
  async lateWrites(_site, { store, sleep, log, name, signal }) {
    await store.put('writer', name);
    await sleep(1_000);
    const late = await store.put('writer', name).then(
      () => 'written',
      ({ code }) => code,
    );
    log('late', { late, isAborted: signal.aborted });
  },
};

/** Follows the Secret that each site names, except for changes of annotations. */
export const follower = defineController(import.meta.url, {
  ...base,
  namespace: 'default',
  watches: {
    configmaps: {
      selector: 'test',
      indexes: { secret: (site) => site['data'].secret },
      filter: (change) => change.type !== 'updated' || change.old['data'].secret !== change.object['data'].secret,
    },
    secrets: {
      map({ metadata: { name = '' } }, cache) {
        if (name === 'poison') throw new Error('poisoned');
        return cache.list('configmaps', { index: { secret: name } });
      },
    },
  },
  finalizer: {
    name: 'example.com/follower',
    async finalize({ metadata: { name, annotations } }: KubernetesObject, { api, log }) {
      log('finalize', { site: name });
      const rounds = annotations?.['rounds'] ?? '';
      await api.patch(`configmap/${name}`, { metadata: { annotations: { rounds: `${rounds}x` } } });
      return rounds === '' ? { requeueAfterMs: 1_000 } : undefined;
    },
  },
  reconcile(site, { cache, log }) {
    const { name, finalizers } = site.metadata;
    log('reconcile', { site: name, finalizers, hasSecret: cache.get('secrets', site['data'].secret) !== undefined });
    site['data'].secret = 'only a copy';
  },
});

export const backingUp = defineController(import.meta.url, {
  ...base,
  owns: ['secrets'],
  finalizer: {
    name: 'example.com/backup',
    finalize: async (_site, { api }) => void (await api.apply(secret({ name: 'backup' }))),
  },
  reconcile() {},
});

/** Remembers only in its memory which sites have their Secret. */
const served = new Set<unknown>();
export const forgetful = defineController(import.meta.url, {
  ...base,
  async reconcile({ metadata: { name }, data }, { api, name: replica }) {
    if (data?.done) return;
    if (!served.has(replica)) await api.create(secret({ generateName: `${name}-` }));
    served.add(replica);
    await api.patch(`configmap/${name}`, { data: { done: 'yes' } });
  },
});

export const ofMissingKind = defineController(import.meta.url, { ...base, owns: ['widgets'], reconcile() {} });
export const ofTwoNames = defineController(import.meta.url, { ...base, owns: ['cm'], reconcile() {} });

export const watcher = defineActor(import.meta.url, ({ api, log }) => ({
  run() {
    api.watch$('configmaps', { selector: 'test' }).subscribe(({ type }) => log('plain', { type }));
    api.watch$('configmaps', { selector: 'none', emitSynced: true }).subscribe(({ type }) => log('empty', { type }));
    api.watch$('configmaps', { selector: 'test', emitSynced: true }).subscribe(({ type }) => log('marked', { type }));
  },
}));
