// A broken switch lets a follower send, but not receive. Such a partial partition caused Cloudflare's outage of November
// 2020. Without pre-vote and check-quorum, the follower never hears a leader, and deposes each new one.
import { Cluster } from 'threemaster';

for (const isOn of [true, false]) {
  const settings = { preVote: isOn, checkQuorum: isOn };
  const cluster = await Cluster.start({ masters: 3, nodes: 0, ...settings, simulated: { seed: 1 } });
  let elections = -1;
  cluster.storeLeader$.subscribe(() => (elections += 1));
  await cluster.faults.run({
    steps: [{ partition: [['master-0', 'master-1'], 'master-2'], oneWay: true, for: '10s' }],
  });
  console.log(`preVote and checkQuorum ${isOn}: ${elections} elections`);
  await cluster.stop();
}
