/**
 * A program for version 0.1.0 on the simulator: the store, locks, metrics, and adding and removing members. Do not
 * change it.
 */
import assert from 'node:assert/strict';
import {
  Cluster,
  type CoordinationOptions,
  type FaultRule,
  type Held,
  type Leadership,
  type MetricValue,
  type StoreClient,
  type StoreMemberStatus,
  StoreRequestError,
  type StoreRequestOptions,
  StreamEndedError,
  textOf,
} from 'threemaster';

const run = async (seed: number): Promise<string | null> => {
  const cluster = await Cluster.start({ masters: 3, nodes: 2, simulated: { seed } });
  const leaders: Leadership[] = [];
  cluster.leadership$.subscribe((leadership) => leaders.push(leadership));
  const messages: string[] = [];
  const observed = cluster.messages$.subscribe(({ from, to }) => messages.push(`${from} ${to}`));

  const store: StoreClient = cluster.store;
  const patient: StoreRequestOptions = { timeoutMs: 10_000 };
  const revision = await store.put('a/1', 'one', patient);
  await store.put('a/2', new Uint8Array([50]));
  const found = await store.get('a/1');
  assert.ok(found !== undefined);
  assert.deepEqual([textOf(found), found.modRevision], ['one', revision]);
  const { keyValues } = await store.range({ start: 'a/', end: 'a0' });
  assert.deepEqual(keyValues.map(textOf), ['one', '2']);
  assert.equal(await store.delete('a/2'), true);
  const lease = await store.grantLease(60);
  await store.put('b', 'leased', { lease });
  await store.keepLease(lease);
  await store.revokeLease(lease);
  assert.equal(await store.get('b'), undefined);
  await assert.rejects(store.keepLease(lease), StoreRequestError);
  const { succeeded } = await store.transaction({
    compares: [
      { type: 'value', range: { start: 'a/1', end: 'a/1\0' }, operator: '=', operand: new TextEncoder().encode('two') },
    ],
    success: [],
    failure: [{ type: 'deleteRange', range: { start: 'a/1', end: 'a/1\0' }, previous: false }],
  });
  assert.equal(succeeded, false);
  const events: string[] = [];
  const watching = store.watch('a/', revision).subscribe({
    next: ({ type }) => events.push(type),
    error: (error) => assert.ok(error instanceof StreamEndedError),
  });

  const brief: CoordinationOptions = { ttlSeconds: 2 };
  const lock: Held = await cluster.acquireLock('deploy', brief);
  assert.ok(lock.fence !== undefined);
  await lock.release();
  const office = await cluster.winElection('boss', 'me', brief);
  await office[Symbol.asyncDispose]();

  const queue: MetricValue = { name: 'queue', value: '15', labels: { shard: 'a' } };
  await cluster.metrics.publish(queue);
  assert.equal(await cluster.metrics.withdraw({ name: 'queue', labels: { shard: 'a' } }), true);

  const slow: FaultRule = { from: 'master-0', to: '*', delayMinMs: 5, delayMaxMs: 20, drop: 0.01 };
  await cluster.disturb(slow);
  await cluster.sleep(100);
  await cluster.disturb();
  const node = await cluster.addNode();
  await cluster.waitFor(`node/${node.name}`, 'Ready');
  await cluster.removeNode(node.name);
  const master = await cluster.addMaster();
  const replicas: StoreMemberStatus[] = await cluster.storeStatuses();
  assert.equal(replicas.length, 4);
  await cluster.removeMaster(master.name);

  assert.deepEqual(events.slice(0, 2), ['put', 'put']);
  assert.ok(leaders.length > 0 && messages.length > 0 && cluster.nowMs() > 0);
  watching.unsubscribe();
  observed.unsubscribe();
  const hash = cluster.traceHash();
  await cluster.stop();
  return hash;
};

assert.equal(await run(11), await run(11));
