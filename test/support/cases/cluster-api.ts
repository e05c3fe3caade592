/** The promises of `Cluster` in docs/reference/api/cluster.md about members, faults and reports, in both modes. */
import { filter, firstValueFrom, type Observable, share, skip } from 'rxjs';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { Cluster, type ClusterOptions, putKey, revisionIs } from '../../../src/index.ts';
import { first } from './store-api.ts';
import watchingActor from './watching-actor.ts';

export function testClusterApi(options: ClusterOptions): void {
  let cluster: Cluster;
  const refused = { name: 'ClusterOptionsError' };
  const stateOf = async (path: string) => (await cluster.actors()).find((actor) => actor.path === path)?.state;
  const cutOff = async () => (await cluster.status()).masters.map(({ cutOffFrom = [] }) => cutOffFrom.length > 0);
  const disturbed = async () =>
    (await cluster.status()).masters.map(({ disturbedWith }) => disturbedWith !== undefined);

  beforeAll(async () => {
    cluster = await Cluster.start({ masters: 3, nodes: 1, ...options });
  });
  afterEach(() => cluster.ready());
  afterAll(() => cluster?.stop());

  test('names are checked', async () => {
    expect([cluster.masters(), cluster.nodes()]).toEqual([['master-0', 'master-1', 'master-2'], ['node-0']]);
    for (const name of ['master-0', 'node-0', 'master-0/store']) expect(cluster.member(name).name).toBe(name);
    for (const name of ['master-9', 'master-0/nothing', ''])
      for (const call of ['member', 'actor', 'apiOf'] as const)
        expect(() => cluster[call](name), `${call} ${name}`).toThrow(expect.objectContaining(refused));
    await cluster.spawn('taken', watchingActor);
    await expect(cluster.spawn('taken', watchingActor)).rejects.toMatchObject(refused);
    expect(await cluster.actor('taken').ask('watchOwnWrites', 'key')).toHaveLength(2);
  });

  test('actors are sorted by their paths, each of which names a member', async () => {
    const tree = await cluster.actors();
    const paths = tree.map(({ path }) => path);
    expect(paths).toEqual(paths.toSorted());
    const all = (actors: typeof tree): string[] => actors.flatMap(({ path, children }) => [path, ...all(children)]);
    for (const path of all(tree)) expect(cluster.member(path).name).toBe(path);
  });

  test.for([
    ['pause', 'paused', {}],
    ['slow', 'slowed', { runMs: 10, ofMs: 20 }],
  ] as const)('%s lasts until resume, or for forMs', async ([fault, state, fields]) => {
    const member = cluster.member('master-2/store');
    await member[fault](fields);
    expect(await stateOf(member.name)).toBe(state);
    await member.resume();
    expect(await stateOf(member.name)).toBe('running');
    const resumed = firstValueFrom(cluster.events$.pipe(filter(({ type }) => type === 'resumed')));
    const startMs = cluster.nowMs();
    await cluster[fault](member.name, { forMs: 200, ...fields });
    await resumed;
    expect(cluster.nowMs() - startMs).toBeGreaterThanOrEqual(195);
    expect(await stateOf(member.name)).toBe('running');
  });

  test('a killed member stays down until its restart, and the cluster is ready without it', async () => {
    const leaders$ = cluster.storeLeader$.pipe(share());
    const leaders = first(2, leaders$);
    // The current leader arrives as a message from its replica, which the kill could overtake.
    await firstValueFrom(leaders$);
    const former = await cluster.leader();
    await former.kill();
    const { name } = await cluster.waitForNewLeader(former);
    expect((await leaders).map(({ leader }) => leader)).toEqual([former.name, name]);
    await cluster.ready();
    await cluster.resume(former.name);
    expect(await stateOf(`${former.name}/store`)).toBe('killed');
    expect((await cluster.storeStatuses()).map((status) => status.name)).toEqual(
      cluster.masters().filter((master) => master !== former.name),
    );
    await former.restart();
    expect(await stateOf(`${former.name}/store`)).toBe('running');
  });

  test('ready reports each new thing that is missing once', async () => {
    const texts: string[] = [];
    await cluster.restart('master-1');
    await cluster.ready((text) => texts.push(text));
    expect(texts.filter((text, index) => text === texts[index - 1])).toEqual([]);
    expect(await cluster.status()).toMatchObject({ ready: true, missing: null });
  });

  test('a partition replaces the one before, and leaves other members and disturbances alone', async () => {
    await cluster.disturb({ from: 'master-0', to: 'master-1', delayMinMs: 1 });
    await cluster.isolate('master-0');
    await cluster.partition(['master-1'], ['master-2']);
    expect(await cutOff()).toEqual([false, true, true]);
    await cluster.partition();
    expect([await cutOff(), await disturbed()]).toEqual([
      [false, false, false],
      [true, true, false],
    ]);
    await cluster.disturb({ from: 'master-2', to: 'master-1', delayMinMs: 1 });
    expect(await disturbed()).toEqual([false, true, true]);
    await cluster.disturb();
    expect(await disturbed()).toEqual([false, false, false]);
  });

  /** Begins a plan, and resolves when its first `count` faults are in effect. */
  async function begin(steps: object[], count = steps.length) {
    const begins$ = cluster.events$.pipe(filter(({ type }) => type === 'faultBegan'));
    const began = firstValueFrom(begins$.pipe(skip(count - 1)));
    const report = cluster.faults.run({ steps });
    // A plan ends first if one of these faults cannot begin.
    expect(await Promise.race([began, report])).toMatchObject({ type: 'faultBegan' });
    return { report };
  }

  test('heal ends all network faults, and a plan goes on with its other faults and later steps', async () => {
    const { report } = await begin(
      [
        { isolate: 'master-2', for: '1h', name: 'cut' },
        { delay: 'master-1', by: '1ms', for: '1h' },
        { skewClock: 'master-0', by: '1ms', for: '1h' },
        { after: 'cut', compact: 'history' },
      ],
      3,
    );
    await cluster.partition(['master-0'], ['master-1']);
    await cluster.disturb({ from: 'master-0', to: 'master-1', delayMinMs: 1 });
    await cluster.heal();
    expect([...(await cutOff()), ...(await disturbed())]).not.toContain(true);
    expect(await cluster.faults.heal()).toMatchObject([{ fault: 'skewClock', targets: ['master-0'] }]);
    const { faults, isAborted } = await report;
    expect([faults.length, faults.at(-1).fault, isAborted]).toEqual([4, 'compact', false]);
  });

  test('faults.heal ends only the faults of the given kind and targets', async () => {
    const { report } = await begin([
      { slowDisk: 'master-0', by: '1ms', for: '1h' },
      { slowDisk: ['master-1', 'master-0'], by: '1ms', for: '1h' },
      { kill: 'master-2/scheduler', for: '1h' },
    ]);
    const stepsOf = async (options: object) => (await cluster.faults.heal(options)).map(({ step }) => step);
    expect(await stepsOf({ fault: 'kill', targets: ['master-0'] })).toEqual([]);
    expect(await stepsOf({ targets: ['master-0', 'master-1'] })).toEqual([1]);
    expect(await stepsOf({ fault: 'kill' })).toEqual([2]);
    expect(cluster.inspection.faults.isRunning('master-2/scheduler')).toBe(true);
    await expect(stepsOf({ fault: 'kil' })).rejects.toThrow('fault must be');
    expect(await stepsOf({})).toEqual([0]);
    await report;
  });

  test.each([
    ['resume', 'master-1', { slow: 'master-1', run: '90ms', of: '100ms' }],
    ['resume', 'master-1/controllers/job-controller', { pause: 'master-1/controllers/job-controller' }],
    ['restart', 'master-1/controllers/job-controller', { kill: 'master-1/controllers/job-controller' }],
  ])('%s of %s ends the fault of a plan', async (call, name, fault) => {
    const { report } = await begin([{ ...fault, for: '1h' }]);
    await cluster[call](name);
    expect(await cluster.faults.heal()).toEqual([]);
    await report;
  });

  test('a master is listed while it is a member, and repeated changes do nothing', async () => {
    const adding = cluster.addMaster();
    await firstValueFrom(cluster.events$.pipe(filter(({ type }) => type === 'actorStarted')));
    expect(cluster.masters()).toHaveLength(3);
    const { name } = await adding;
    expect((await cluster.status()).masters.at(-1)).toMatchObject({ name, ready: true });
    await cluster.promoteMaster(name);
    await cluster.kill(name);
    await cluster.removeMaster(name);
    await cluster.removeMaster(name);
    expect(cluster.masters()).toHaveLength(3);
    expect((await cluster.actors()).filter(({ path }) => path.startsWith(name))).toEqual([]);
  });

  test('a pod log is refused for a missing pod or instance, and a removed node loses its object', async () => {
    const { name } = await cluster.addNode();
    const spec = { nodeName: name, containers: [{ name: 'web', image: 'web' }] };
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec });
    await cluster.waitFor('pod/web', 'Ready');
    await expect(cluster.podLog('pod/none')).rejects.toMatchObject({ name: 'StatusError' });
    await expect(cluster.podLog('pod/web', { previous: true })).rejects.toMatchObject({ name: 'StatusError' });
    await cluster.pause(`${name}/kubelet`);
    await expect(cluster.podLog('pod/web', { timeoutMs: 200 })).rejects.toMatchObject({ name: 'StatusError' });
    await cluster.removeNode(name);
    expect(await cluster.api.list('nodes')).toHaveLength(1);
    expect(cluster.nodes()).toEqual(['node-0']);
  });

  test('a prefix reads its keys, and a revision guards a write', async () => {
    const { store } = cluster;
    for (const key of ['seat', 'seat/b', 'seat/a', 'seat0']) await store.put(key, '');
    const { keyValues } = await store.range('seat/');
    expect(keyValues.map(({ key }) => key)).toEqual(['seat/a', 'seat/b']);
    const write = async (key: string, revision: number) =>
      (await store.transaction({ compares: [revisionIs(key, revision)], success: [putKey(key, 'ann')] })).succeeded;
    const [{ modRevision }] = keyValues;
    expect([await write('seat/a', modRevision), await write('seat/a', modRevision)]).toEqual([true, false]);
    expect([await write('seat/', 0), await write('seat/', 0)]).toEqual([true, false]);
  });

  test('the timeout of a predicate says that it returned false', async () => {
    await cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'awaited' } });
    await expect(cluster.waitFor('configmap/awaited', () => false, { timeoutMs: 1_000 })).rejects.toThrow(
      'configmap/awaited to satisfy the predicate: the predicate returned false for the latest version',
    );
  });

  test('only a simulation has a trace hash', () => {
    expect(cluster.traceHash()).toEqual(options.simulated === undefined ? null : expect.any(String));
  });

  test.for([true, false])(
    'a stop completes all Observables, also later ones; the store runs: %s',
    async (isRunning) => {
      const own = await Cluster.start({ nodes: 0, ...options });
      const lock = await own.acquireLock('a');
      const open = new Set<string>();
      const subscribeAll = () =>
        Object.entries<Observable<unknown>>({
          events: own.events$,
          logs: own.logs$,
          messages: own.messages$,
          storeLeader: own.storeLeader$,
          leaderOf: own.leaderOf$('a'),
          roleLeader: own.roleLeader$('scheduler'),
          watch: own.store.watch('a'),
          watchFrom: own.store.watch('a', 1),
          lost: lock.lost$,
        }).forEach(([name, items$]) => {
          open.add(name);
          items$.subscribe({ complete: () => open.delete(name) });
        });
      subscribeAll();
      await own.sleep(50);
      if (!isRunning) await own.kill('master-0');
      await own.sleep(70);
      expect(await Promise.race([own.stop().then(() => 'first'), own.stop().then(() => 'second')])).toBe('first');
      expect([...open]).toEqual([]);
      subscribeAll();
      expect([...open]).toEqual([]);
    },
  );
}
