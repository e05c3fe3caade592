import type { Cluster } from 'threemaster';

/** Lets one follower hear of each write 100 ms late. Resolves with its name and that of the leader. */
export async function delayFollower(cluster: Cluster): Promise<{ leader: string; follower: string }> {
  const { name: leader } = await cluster.leader();
  const follower = cluster.masters().find((master) => master !== leader) ?? '';
  await cluster.sleep(1_000);
  await cluster.disturb({ from: leader, to: follower, delayMinMs: 100 });
  return { leader, follower };
}
