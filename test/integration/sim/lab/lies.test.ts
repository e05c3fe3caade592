/**
 * Tests the verdict of `stress`: each cluster here gives one type of wrong response, through the public calls, and
 * exactly that error is reported.
 */
import { filter, startWith } from 'rxjs';
import { afterEach, expect, test, vi } from 'vitest';
import { ApiClient } from '../../../../src/cluster/api/api-client.ts';
import { Cluster } from '../../../../src/index.ts';
import type { KubernetesObject, NewObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import { stress, type WorkloadName } from '../../../../src/lab/index.ts';
import { paced } from '../../../../src/lab/stress/catalog.ts';
import { noLease } from '../../../../src/store/mvcc/key-value.ts';

type Lie = (cluster: Cluster) => void;

/** Replaces a method of one object. */
function replace<Target extends object, Name extends keyof Target>(
  target: Target,
  name: Name,
  make: (original: Target[Name]) => Target[Name],
): void {
  const original = target[name] as Target[Name] & ((...args: unknown[]) => unknown);
  Object.defineProperty(target, name, { value: make(original.bind(target) as Target[Name]) });
}

/** True each time that a multiple of `every` is reached. */
function nowAndThen(every: number): () => boolean {
  let count = 0;
  return () => {
    count += 1;
    return count % every === 0;
  };
}

const staleRead: Lie = ({ store }) => {
  const isLie = nowAndThen(50);
  /** The first thing that was ever read there: what was read just before may still be right, while somebody writes. */
  const former = new Map<string, Awaited<ReturnType<typeof store.get>>>();
  replace(store, 'get', (get) => async (key, options) => {
    const found = await get(key, options);
    if (!former.has(key)) former.set(key, found);
    return isLie() ? former.get(key) : found;
  });
};

const staleObject: Lie = (cluster) => {
  replace(cluster, 'apiOf', (apiOf) => (master) => {
    const api = apiOf(master);
    staleRead({ store: api } as never);
    return api;
  });
};

/** A patch that changes nothing is answered with the first version that such a patch has found. */
const stalePatch = atEachServer((api) => {
  const former = new Map<string, unknown>();
  replace(api, 'patch', (patch) => async (reference: string, body: object, options?: object) => {
    const found = await patch(reference, body as never, options);
    if (Object.keys(body).length > 0) return found as never;
    if (!former.has(reference)) former.set(reference, found);
    return former.get(reference) as never;
  });
});

/** Often enough that one of them is read before somebody writes there again. */
const lostWrite: Lie = ({ store }) => {
  const isLie = nowAndThen(10);
  replace(
    store,
    'put',
    (put) => async (key, value, options) => (isLie() ? store.revision() : put(key, value, options)),
  );
};

const lostUpdate: Lie = ({ api }) => {
  const isLie = nowAndThen(20);
  replace(api, 'update', (update) => (async (object: never) => (isLie() ? object : update(object))) as typeof update);
};

const lostPod: Lie = ({ api, store }) => {
  const isLie = nowAndThen(5);
  const create = api.create.bind(api);
  const lying = async (object: Parameters<typeof create>[0]): Promise<unknown> => {
    if (!isLie()) return create(object);
    return { ...object, metadata: { ...object.metadata, resourceVersion: String(await store.revision()) } };
  };
  replace(api, 'create', () => lying as typeof create);
};

/** Each client of `stress` has its own view of the cluster, so this lie is in all of them. */
const twoHolders: Lie = () => {
  const { acquireLock } = Cluster.prototype;
  let contenders = 0;
  vi.spyOn(Cluster.prototype, 'acquireLock').mockImplementation(function lie(this: Cluster, name, options) {
    contenders += 1;
    return acquireLock.call(this, `${name}-${contenders % 2}`, options);
  });
};

afterEach(() => {
  vi.restoreAllMocks();
});

const watchWithGap: Lie = ({ store }) => {
  const isLie = nowAndThen(30);
  replace(
    store,
    'watch',
    (watch) => (range, from, options) => watch(range, from, options).pipe(filter(() => !isLie())),
  );
};

const lies: readonly (readonly [string, WorkloadName, Lie, string])[] = [
  ['a stale read', 'registers', staleRead, 'no linearization explains'],
  ['a lost write', 'registers', lostWrite, 'no linearization explains'],
  ['a stale object', 'objects', staleObject, 'no linearization explains'],
  ['a stale answer to an empty patch', 'objects', stalePatch, 'no linearization explains'],
  ['a lost update', 'counters', lostUpdate, 'increments were acknowledged'],
  ['a lost pod', 'pods', lostPod, 'was acknowledged at revision'],
  ['a watch with a gap', 'watchers', watchWithGap, 'came after'],
];

test.each(lies)('%s is found by %s', async (_lie, workload, lie, detail) => {
  await using cluster = await Cluster.start({ nodes: 1, simulated: { seed: 31 } });
  expect(await stress(cluster, { workloads: [workload], seconds: 1 })).toMatchObject({ outcome: 'ok' });
  lie(cluster);
  // Registers get few lies in a second, and the next write can cover each one.
  const verdict = await stress(cluster, { workloads: [workload], seconds: workload === 'registers' ? 5 : 1 });
  const violated = verdict.findings.filter(({ outcome }) => outcome !== 'holds');
  expect(violated).toMatchObject([{ about: workload, outcome: 'violated' }]);
  expect(violated[0]?.details.join()).toContain(detail);
  expect(verdict.ok).toBe(false);
});

/** Returns the details of the claims of `locks` that do not hold. */
async function violationsOfLocks(lie: Lie, steps: object[]): Promise<Record<string, string>> {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 31 } });
  lie(cluster);
  const faults = steps.length === 0 ? undefined : { steps };
  const { findings } = await stress(cluster, {
    workloads: [{ run: 'locks', clients: 4 }],
    seconds: steps.length * 4 + 1,
    faults,
  });
  const violated = findings.filter(({ outcome }) => outcome !== 'holds');
  return Object.fromEntries(violated.map(({ claim, details }) => [claim, details.join()]));
}

const toldInTime = 'a holder is told of its loss before the next one takes over';

test('a lock with two holders is found by locks', async () => {
  expect(await violationsOfLocks(twoHolders, [])).toEqual({
    'one holder at a time': expect.stringContaining('held it until'),
    [toldInTime]: expect.stringContaining('still believed it held it'),
  });
});

test('a holder that is told too late is found by locks, unless it is paused', async () => {
  const toldLate: Lie = () => {
    const { acquireLock } = Cluster.prototype;
    vi.spyOn(Cluster.prototype, 'acquireLock').mockImplementation(async function lie(this: Cluster, name, options) {
      const held = await acquireLock.call(this, name, options);
      const late = new AbortController();
      held.lost$.subscribe(() => this.inspection.clock.after(700, () => late.abort()));
      return { ...held, signal: late.signal };
    });
  };
  // One of the four clients has the lock at almost any time.
  const each = (fault: string) =>
    [0, 1, 2, 3, 0, 1, 2, 3].map((client, turn) => ({
      at: `${turn * 4 + 1}s`,
      [fault]: `client-${client}`,
      for: '3s',
    }));
  expect(await violationsOfLocks(() => {}, each('isolate'))).toEqual({});
  expect(await violationsOfLocks(() => {}, each('pause'))).toEqual({});
  expect(await violationsOfLocks(toldLate, each('isolate'))).toEqual({
    [toldInTime]: expect.stringContaining('still believed it held it'),
  });
});

/** Lets the clients of all API servers lie. */
function atEachServer(lie: (api: Cluster['api']) => void): Lie {
  return (cluster) =>
    replace(cluster, 'apiOf', (apiOf) => (master) => {
      const api = apiOf(master);
      lie(api);
      return api;
    });
}

/** Stores the objects of a kind with other fields in their spec. */
function withSpec(kind: string, fields: object): Lie {
  return ({ api }) => {
    const changed = (object: NewObject): NewObject =>
      object.kind === kind ? { ...object, spec: { ...(object['spec'] as object), ...fields } } : object;
    replace(api, 'create', (create) => ((object: NewObject) => create(changed(object))) as typeof create);
  };
}

const oneCompare: Lie = ({ store }) =>
  replace(store, 'transaction', (run) => (sent) => run({ ...sent, compares: sent.compares.slice(0, 1) }));

const otherReplica: Lie = ({ store }) =>
  replace(store, 'request', (request) => async (sent, expected, options) => {
    const reply = await request(sent, expected, options);
    return sent.type === 'hash' && options?.replica === 'master-1/store' ? { ...reply, digest: 'other' } : reply;
  });

const lostRenewal: Lie = ({ store }) => replace(store, 'keepLease', () => async () => {});

const keyWithoutLease: Lie = ({ store }) =>
  replace(store, 'transaction', (run) => (sent) => {
    const success = sent.success.map((put, index) => (index === 0 ? put : { ...put, lease: noLease }));
    return run({ ...sent, success });
  });

const repeatedEvent = atEachServer((api) =>
  replace(api, 'stream', (stream) => (request) => {
    const resourceVersion = String(Number(request.parameters['resourceVersion']) - 1);
    return stream({ ...request, parameters: { ...request.parameters, resourceVersion } });
  }),
);

const ignoredFinalizer = atEachServer((api) =>
  replace(api, 'delete', (remove) => async (reference) => {
    await api.patch(reference, { metadata: { finalizers: null } });
    return remove(reference);
  }),
);

const ignoredRefusal = atEachServer((api) =>
  replace(api, 'create', (create) => ((object: never) => create(object).catch(() => object)) as typeof create),
);

const ignoredPrecondition = atEachServer((api) =>
  replace(api, 'delete', (remove) => (reference, options) => remove(reference, options).catch(() => ({}) as never)),
);

const notFoundYet = atEachServer((api) =>
  replace(api, 'patch', (patch) => ((reference: string, body: never) => patch(`${reference}-x`, body)) as typeof patch),
);

const newerPage = atEachServer((api) =>
  replace(api, 'request', (request) => async (sent) => {
    const page = await request(sent);
    const items = page['items'] as readonly KubernetesObject[] | undefined;
    if (items === undefined) return page;
    return { ...page, items: await Promise.all(items.map(({ metadata }) => api.get(`configmap/${metadata.name}`))) };
  }),
);

const earlyBookmark = atEachServer((api) =>
  replace(api, 'stream', (stream) => (request) => {
    const resourceVersion = String(Number(request.parameters['resourceVersion']) + 5);
    return stream(request).pipe(startWith({ type: 'BOOKMARK', object: { metadata: { resourceVersion } } } as never));
  }),
);

const lostTransfer: Lie = ({ store }) =>
  replace(
    store,
    'request',
    (request) => (sent, expected, options) =>
      request(sent.type === 'transferLeadership' ? { ...sent, to: 99 as never } : sent, expected, options),
  );

const droppedFence: Lie = () => {
  const { request } = ApiClient.prototype;
  vi.spyOn(ApiClient.prototype, 'request').mockImplementation(function lie(this: ApiClient, sent) {
    return request.call(this, { ...sent, fence: null });
  });
};

const collectedEarly: Lie = ({ api }) =>
  replace(api, 'delete', (remove) => async (reference) => {
    await remove(reference.replace('secret/', 'configmap/'));
    return remove(reference);
  });

const patientPods = withSpec('Pod', { tolerations: [{ operator: 'Exists' }] });

const brokenPromises: readonly (readonly [string, WorkloadName, Lie, string])[] = [
  ['an ignored compare', 'transfers', oneCompare, 'transfers keep the sum of all accounts'],
  ['a replica that differs', 'replicas', otherReplica, 'all replicas have the same keys at one revision'],
  ['a lost renewal', 'leases', lostRenewal, 'a key exists while its lease is renewed'],
  ['a key that survives its lease', 'leases', keyWithoutLease, 'a key is gone when its lease has ended'],
  ['a repeated event', 'watchers', repeatedEvent, 'each watcher sees every change once, in order'],
  ['an early bookmark', 'watchers', earlyBookmark, 'each watcher sees every change once, in order'],
  ['an object that goes first', 'owners', collectedEarly, 'an object exists as long as its owner'],
  ['a leader that does not hand over', 'handovers', lostTransfer, 'the leader hands over to any voter'],
  ['an API server that drops a fence', 'locks', droppedFence, 'nobody writes without the lock'],
  ['a page with newer objects', 'pages', newerPage, 'all pages of a list show one state'],
  ['an ignored finalizer', 'finalizers', ignoredFinalizer, 'an object exists as long as it has a finalizer'],
  ['an exceeded quota', 'quotas', ignoredRefusal, 'a quota is not exceeded'],
  ['a second creation', 'races', ignoredRefusal, 'only one creation of a name succeeds'],
  ['a server that misses a new object', 'races', notFoundYet, 'an object can be changed as soon as it is created'],
  ['an ignored precondition', 'races', ignoredPrecondition, 'only one write of a version succeeds'],
  ['a pod that stays on a dead node', 'evictions', patientPods, 'the pods of a dead node are evicted'],
];

test.each(brokenPromises)('%s is found by %s', async (_lie, workload, lie, claim) => {
  await using cluster = await Cluster.start({ masters: 2, nodes: 1, simulated: { seed: 31 } });
  const options = { workloads: paced([workload]), seconds: 2 };
  expect(await stress(cluster, options)).toMatchObject({ outcome: 'ok' });
  lie(cluster);
  const { findings } = await stress(cluster, options);
  // Some of the lies also reach the general checks.
  const violated = findings.filter(({ about, outcome }) => outcome !== 'holds' && about !== 'cluster');
  expect(violated).toMatchObject([{ about: workload, claim, outcome: 'violated' }]);
});
