/** Witnesses for the known bugs of the store. Each resolves with what it has seen. */
import type { Cluster } from 'threemaster';
import { delayFollower } from './late-follower.ts';

export const storeWitnesses = {
  async 'stale-follower'(cluster: Cluster): Promise<string> {
    await cluster.store.put('light', 'red');
    const { leader, follower } = await delayFollower(cluster);
    await cluster.store.put('light', 'green', { replica: `${leader}/store` });
    const read = await cluster.store.get('light', { replica: `${follower}/store` });
    return `after a change to green, the light is ${new TextDecoder().decode(read?.value)}`;
  },

  async 'stuck-lease'(cluster: Cluster): Promise<string> {
    await cluster.store.put('leader', 'ann', { lease: await cluster.store.grantLease(1) });
    await cluster.sleep(5_000);
    return `5 s after the last renewal of a lease of 1 s, its key ${await presenceOf(cluster, 'leader')}`;
  },

  async 'early-lease'(cluster: Cluster): Promise<string> {
    const lease = await cluster.store.grantLease(1);
    await cluster.store.put('leader', 'ann', { lease });
    for (let renewal = 0; renewal < 10; renewal += 1) {
      await cluster.sleep(200);
      if ((await cluster.store.get('leader')) === undefined) break;
      await cluster.store.keepLease(lease);
    }
    return `while a lease is renewed, its key ${await presenceOf(cluster, 'leader')}`;
  },

  async 'no-fence'(cluster: Cluster): Promise<string> {
    const lock = await cluster.acquireLock('printer');
    // The same happens when the lease of a paused holder ends.
    await cluster.store.delete(lock.fence.key);
    return `a write with a lost lock is ${await outcomeOf(lock.put('printer/user', 'ann'))}`;
  },

  async 'two-leaders'(cluster: Cluster): Promise<string> {
    // A replica checks its votes before it stores them. After a second vote in a term, it stops.
    const failures: string[] = [];
    cluster.events$.subscribe((event) => {
      if (event.type === 'actorFailed') failures.push(event.fault.error.message.replace(/ \{.*/, ''));
    });
    // If messages take about as long as the election timeout, two masters often stand for election at the same time.
    const slow = { delay: 'every master', by: ['100ms', '250ms'], for: '40s' } as const;
    await cluster.faults.run({ seed: 1, steps: [slow, { every: '1s', times: 40, kill: 'leader', for: '900ms' }] });
    return `in 40 s of elections, ${failures[0] === undefined ? 'no replica stops' : `a replica stops: ${failures[0]}`}`;
  },

  async 'lost-event'(cluster: Cluster): Promise<string> {
    let events = 0;
    cluster.store.watch('page/', (await cluster.store.revision()) + 1).subscribe(() => {
      events += 1;
    });
    for (let page = 0; page < 100; page += 1) await cluster.store.put(`page/${page}`, 'text');
    await cluster.sleep(1_000);
    return `a watch shows ${events} of 100 writes`;
  },

  async 'early-answer'(cluster: Cluster): Promise<string> {
    const leader = await cluster.leader();
    await cluster.isolate(leader.name);
    const outcome = await outcomeOf(cluster.store.put('order', 'paid', { replica: `${leader.name}/store` }));
    await leader.kill();
    await cluster.waitForNewLeader(leader);
    return `a write to a disconnected leader is ${outcome}, and its key ${await presenceOf(cluster, 'order')}`;
  },
};

async function presenceOf(cluster: Cluster, key: string): Promise<string> {
  return (await cluster.store.get(key)) === undefined ? 'is missing' : 'exists';
}

function outcomeOf(write: Promise<unknown>): Promise<string> {
  return write.then(
    () => 'accepted',
    () => 'not accepted',
  );
}
