// A follower is cut off for a while. Without pre-vote, it returns with a later term and deposes the leader.
import { Cluster } from 'threemaster';

for (const preVote of [true, false]) {
  const cluster = await Cluster.start({ masters: 3, nodes: 0, preVote, simulated: { seed: 1 } });
  const term = async () => Math.max(...(await cluster.storeStatuses()).map((status) => status.term));
  const before = await term();
  await cluster.faults.run({ steps: [{ isolate: 'follower', for: '3s' }] });
  await cluster.sleep(2_000);
  console.log(`preVote ${preVote}: ${(await term()) === before ? 'the leader stays' : 'the leader is deposed'}`);
  await cluster.stop();
}
