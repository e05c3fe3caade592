// A follower is cut off for a while. Without pre-vote, it returns with a later term and deposes the leader.
import { writeFileSync } from 'node:fs';
import { Cluster } from 'threemaster';
import { Timeline } from 'threemaster/lab';

for (const preVote of [true, false]) {
  const cluster = await Cluster.start({ masters: 3, nodes: 0, preVote, simulated: { seed: 1 } });
  const term = async () => Math.max(...(await cluster.storeStatuses()).map((status) => status.term));
  const [timeline, before] = [new Timeline(cluster), await term()];
  await cluster.faults.run({ steps: [{ at: '1s', isolate: 'follower', for: '3s' }] });
  await cluster.sleep(2_000);
  console.log(`preVote ${preVote}: ${(await term()) === before ? 'the leader stays' : 'the leader is deposed'}`);
  writeFileSync(`pre-vote-${preVote}.svg`, timeline.toSvg());
  await cluster.stop();
}
