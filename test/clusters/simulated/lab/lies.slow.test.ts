/**
 * Tests the verdict of `stress`: each cluster here gives one type of wrong response, through the public calls, and
 * exactly that error is reported.
 */

import { filter, startWith } from 'rxjs';
import { afterEach, expect, test, vi } from 'vitest';
import { ApiClient } from '../../../../src/cluster/api/api-client.ts';
import { Cluster } from '../../../../src/index.ts';
import type { KubernetesObject, NewObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import { historyChecks } from '../../../../src/lab/checks/core/history-checks.ts';
import { ServiceClient } from '../../../../src/lab/common/service-client.ts';
import { catalog, paced } from '../../../../src/lab/stress/catalog.ts';
import { modestLabel } from '../../../../src/lab/stress/core/app-manifests.ts';
import { stress as runStress, type WorkloadName } from '../../../../src/lab.ts';
import { StoreClient } from '../../../../src/store/client/store-client.ts';
import { noLease } from '../../../../src/store/mvcc/key-value.ts';

type Lie = (cluster: Cluster) => void;

/** Whether each check of a workload has failed in some test. */
const hasFailed = new Map<string, boolean>();

async function stress(cluster: Cluster, options: object) {
  const verdict = await runStress(cluster, options);
  for (const { about, claim, outcome } of verdict.findings) {
    const check = `${about}: ${claim.replace(/^\d+ /, '')}`;
    if (about !== 'cluster' && about !== 'actors' && claim !== 'it was tested' && !(claim in historyChecks))
      hasFailed.set(check, hasFailed.get(check) || outcome === 'violated');
  }
  return verdict;
}

/** The workloads that have passed without a lie. */
const controlled = new Set<WorkloadName>();

/** Runs the control of a workload, unless an earlier test has. */
async function expectOkWithoutLie(cluster: Cluster, workload: WorkloadName, options: object): Promise<void> {
  if (!controlled.has(workload)) expect(await stress(cluster, options)).toMatchObject({ outcome: 'ok' });
  controlled.add(workload);
}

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

test.each(lies)('%s is detected by %s', async (_lie, workload, lie, detail) => {
  await using cluster = await Cluster.start({ nodes: 1, simulated: { seed: 31 } });
  await expectOkWithoutLie(cluster, workload, { workloads: [workload], seconds: 1 });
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

test('a lock with two holders is detected by locks', async () => {
  expect(await violationsOfLocks(twoHolders, [])).toEqual({
    'one holder at a time': expect.stringContaining('held it until'),
    [toldInTime]: expect.stringContaining('still believed it held it'),
  });
});

test('a holder that is told too late is detected by locks, unless it is paused', async () => {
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
  // The lie shows only if a client is cut off while it holds the lock, as it does at its first write.
  const holder = { when: 'any client sends put stress-*/work', isolate: 'that member', for: '3s' };
  const violations = await violationsOfLocks(toldLate, [holder]);
  expect(violations).toEqual({ [toldInTime]: expect.stringContaining('still believed it held it') });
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

const repeatedWrite: Lie = () => {
  const { fencedTransaction } = StoreClient.prototype;
  vi.spyOn(StoreClient.prototype, 'fencedTransaction').mockImplementation(async function lie(
    this: StoreClient,
    ...args
  ) {
    await fencedTransaction.apply(this, args);
    return fencedTransaction.apply(this, args);
  });
};

const deniedWrite: Lie = () => {
  const { fencedTransaction } = StoreClient.prototype;
  vi.spyOn(StoreClient.prototype, 'fencedTransaction').mockImplementation(function lie(this: StoreClient, ...args) {
    return fencedTransaction.apply(this, args).then(() => null);
  });
};

const fencedOnce = 'a fenced write is applied at most once, and as its reply says';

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

const keptFinalizer = atEachServer((api) =>
  replace(
    api,
    'patch',
    (patch) => (reference, body) => patch(reference, body.metadata?.finalizers === null ? {} : body),
  ),
);

const keptDependent: Lie = ({ api }) =>
  replace(
    api,
    'create',
    (create) => (object) =>
      create(
        object.kind === 'ConfigMap'
          ? { ...object, metadata: { ...object.metadata, finalizers: ['example.com/keep'] } }
          : object,
      ),
  );

const lostImage: Lie = ({ api }) => {
  const isLie = nowAndThen(3);
  replace(
    api,
    'patch',
    (patch) =>
      (reference, ...rest) =>
        isLie() ? api.get(reference) : patch(reference, ...rest),
  );
};

const hiddenDeletions = atEachServer((api) =>
  replace(api, 'stream', (stream) => (request) => stream(request).pipe(filter((event) => event.type !== 'DELETED'))),
);

const brokenJoin: Lie = (cluster) => replace(cluster, 'addMaster', () => () => Promise.reject(new TypeError('broken')));

const oddRefusal: Lie = ({ api }) =>
  replace(api, 'scale', (scale) => (reference, _replicas, options) => scale(reference, -1, options));

const unreadyPods: Lie = ({ api }) =>
  replace(api, 'list', (list) => async (resource, options) => {
    const found = await list(resource, options);
    return options?.selector === modestLabel ? [{ metadata: { name: 'modest' } }] : found;
  });

const brokenPromises: readonly (readonly [string, WorkloadName, Lie, string])[] = [
  ['an ignored compare', 'transfers', oneCompare, 'transfers keep the sum of all accounts'],
  ['a replica that differs', 'replicas', otherReplica, 'all replicas have the same keys at one revision'],
  ['a lost renewal', 'leases', lostRenewal, 'a key exists while its lease is renewed'],
  ['a key that survives its lease', 'leases', keyWithoutLease, 'a key is gone when its lease has ended'],
  ['a repeated event', 'watchers', repeatedEvent, 'each watcher sees every change once, in order'],
  ['an early bookmark', 'watchers', earlyBookmark, 'each watcher sees every change once, in order'],
  ['an object that goes first', 'owners', collectedEarly, 'an object exists as long as its owner'],
  ['a leader that does not hand over', 'handovers', lostTransfer, 'the leader hands over to any voter'],
  ['a fenced write that is sent twice', 'locks', repeatedWrite, fencedOnce],
  ['a fenced write that is denied', 'elections', deniedWrite, fencedOnce],
  ['an API server that drops a fence', 'locks', droppedFence, 'nobody writes without the lock'],
  ['a page with newer objects', 'pages', newerPage, 'all pages of a list show one state'],
  ['an ignored finalizer', 'finalizers', ignoredFinalizer, 'an object exists as long as it has a finalizer'],
  ['an exceeded quota', 'quotas', ignoredRefusal, 'a quota is not exceeded'],
  ['a second creation', 'races', ignoredRefusal, 'only one creation of a name succeeds'],
  ['a server that misses a new object', 'races', notFoundYet, 'an object can be changed as soon as it is created'],
  ['an ignored precondition', 'races', ignoredPrecondition, 'only one write of a version succeeds'],
  ['a finalizer that stays', 'finalizers', keptFinalizer, 'a deleted object is gone with its last finalizer'],
  ['a dependent that stays', 'owners', keptDependent, 'an object is deleted with its owner'],
  ['a lost image', 'rollouts', lostImage, 'the last acknowledged image runs everywhere'],
  ['a deletion without an event', 'watchers', hiddenDeletions, 'each watcher sees every deletion'],
  [
    'a watch without deletions',
    'reads',
    hiddenDeletions,
    'each list, and the watch that follows it, has the state of the store',
  ],
  ['a join that breaks off', 'masters', brokenJoin, 'each change of the masters is done completely, or is refused'],
  ['a refusal of a valid request', 'apps', oddRefusal, 'requests fail only for lack of service or by a conflict'],
  [
    'a pod that never gets ready',
    'apps',
    unreadyPods,
    'pods that any node can run get ready, and then no more are created',
  ],
  ['a pod that stays on a dead node', 'evictions', patientPods, 'the pods of a dead node are evicted'],
];

const denser = {
  apps: [{ run: 'apps', rate: 30 }],
  reads: [{ run: 'reads', rate: 30 }],
  leases: [{ run: 'leases', rate: 5 }],
};

test.each(brokenPromises)('%s is detected by %s', async (_lie, workload, lie, claim) => {
  await using cluster = await Cluster.start({ masters: 2, nodes: 1, simulated: { seed: 31 } });
  const options = { workloads: denser[workload] ?? paced([workload]), seconds: 2 };
  await expectOkWithoutLie(cluster, workload, options);
  lie(cluster);
  const { findings } = await stress(cluster, options);
  // Some of the lies also reach the general checks.
  const violated = findings.filter(({ about, outcome }) => outcome !== 'holds' && about !== 'cluster');
  expect(violated).toMatchObject([{ about: workload, claim, outcome: 'violated' }]);
});

test('a lost request is detected by service under faults that do not explain it, and is undecided under unknown ones', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 1, simulated: { seed: 31 } });
  const { get } = ServiceClient.prototype;
  let isLie = nowAndThen(10);
  vi.spyOn(ServiceClient.prototype, 'get').mockImplementation(async function (this: ServiceClient, ...given) {
    return isLie() ? { type: 'lost', pod: 'running', message: 'a lie' } : get.apply(this, given);
  });
  const judged = async (faults: unknown): Promise<string[]> => {
    const { findings } = await stress(cluster, { workloads: ['service'], seconds: 1, faults });
    return findings.filter(({ about }) => about === 'service').map(({ outcome }) => outcome);
  };
  expect(await judged({ steps: [{ slowDisk: 'follower', by: '20ms', for: '1s' }] })).toEqual(['violated', 'holds']);
  expect(await judged(async () => {})).toEqual(['unknown', 'holds']);
  isLie = () => true;
  expect(await judged(undefined)).toEqual(['violated', 'violated', 'unknown']);
});

test('an election with two leaders and without a fence is detected by elections', async () => {
  const { winElection } = Cluster.prototype;
  let candidates = 0;
  vi.spyOn(Cluster.prototype, 'winElection').mockImplementation(function lie(this: Cluster, name, ...rest) {
    candidates += 1;
    return winElection.call(this, `${name}-${candidates % 2}`, ...rest);
  });
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, simulated: { seed: 31 } });
  droppedFence(cluster);
  const { findings } = await stress(cluster, { workloads: ['elections'], seconds: 2 });
  expect(findings.filter(({ about }) => about === 'elections').map(({ outcome }) => outcome)).toEqual([
    'violated',
    'violated',
    'violated',
    'holds',
  ]);
});

test('each check of each workload has failed in a test above', () => {
  expect([...hasFailed].filter(([, failed]) => !failed)).toEqual([]);
  // These have only specs, checks of histories, checks of a journal, or the general checks, which other files test.
  const tested = new Set([
    'actors',
    'conformance',
    'jobs',
    'ordinals',
    'placements',
    'ranges',
    ...[...hasFailed.keys()].map((check) => check.split(':')[0]),
  ]);
  expect(Object.keys(catalog).filter((workload) => !tested.has(workload))).toEqual([]);
});
