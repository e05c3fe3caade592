/** A program follows the votes of the store and the elections of the masters, on threads and in simulation. */
import { filter, firstValueFrom, ReplaySubject } from 'rxjs';
import { expect, test } from 'vitest';
import { Cluster, type ClusterOptions, type ObservedMessage, type RoleLeader } from '../../../src/index.ts';

export function testWatchedElections(options: ClusterOptions): void {
  const start = (more: ClusterOptions) => Cluster.start({ masters: 3, ...more, ...options });

  test('messages show who voted for the new leader, and in which term', async () => {
    await using cluster = await start({ kubernetes: false });
    const messages: ObservedMessage[] = [];
    cluster.messages$.subscribe((message) => messages.push(message));
    const next = (isMeant: (message: ObservedMessage) => boolean) =>
      firstValueFrom(cluster.messages$.pipe(filter(isMeant)));
    const former = await cluster.leader();
    // Each thread then reports its messages.
    for (const name of cluster.masters()) await next(({ from }) => from === `${name}/store`);
    await former.kill();
    await cluster.waitForNewLeader(former);
    await cluster.store.put('key', 'value', { timeoutMs: 30_000 });
    const { leader, term } = await firstValueFrom(cluster.storeLeader$);
    const winner = `${leader}/store`;
    const voter = `${cluster.masters().find((name) => name !== leader && name !== former.name)}/store`;
    await next(({ kind, from }) => kind === 'heartbeat' && from === winner);
    await next(({ kind, from }) => kind === 'heartbeatReply' && from === voter);
    const peer = { operation: 1, body: 'peer', term };
    for (const expected of [
      { kind: 'vote', from: winner, to: voter, ...peer },
      { kind: 'voteReply', from: voter, to: winner, granted: true, ...peer },
      { kind: 'append', from: winner, to: voter, ...peer },
      { kind: 'ask', from: 'main/bridge', operation: 2, body: 'request' },
    ])
      expect(messages).toContainEqual(expect.objectContaining(expected));
    expect(messages.filter((each) => !each.kind || (each.body !== 'peer' && 'term' in each))).toEqual([]);
  });

  test.each(['controllers', 'scheduler'] as const)('the leader of the %s can be followed', async (role) => {
    await using cluster = await start({ nodes: 0 });
    const leaders$ = new ReplaySubject<RoleLeader | null>();
    const tokens: number[] = [];
    cluster.roleLeader$(role).subscribe(leaders$);
    leaders$.subscribe((held) => held && tokens.push(held.fence.createRevision));
    const after = (token: number) =>
      firstValueFrom(leaders$.pipe(filter((held): held is RoleLeader => (held?.fence.createRevision ?? 0) > token)));
    const first = await after(0);
    expect(first.leader).toBe((await cluster.status()).leaders[role]);
    expect(await cluster.store.get(first.fence.key)).toMatchObject(first.fence);

    expect(await firstValueFrom(cluster.leaderOf$(role))).toBeNull();
    await cluster.winElection(role, 'ann', { ttlSeconds: 600 });
    expect(await firstValueFrom(cluster.leaderOf$(role))).toBe('ann');

    await cluster.kill(first.leader);
    const second = await after(first.fence.createRevision);
    expect(second.leader).not.toBe(first.leader);
    expect(await cluster.store.get(second.fence.key)).toMatchObject(second.fence);
    expect(tokens).toEqual([...new Set(tokens)].toSorted((left, right) => left - right));
  });
}
