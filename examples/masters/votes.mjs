// Kills the leader of the store, and prints the votes and the handover of the controllers and the scheduler.
import { Cluster } from 'threemaster';

const cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 1 } });
for (const role of ['controllers', 'scheduler'])
  cluster.roleLeader$(role).subscribe((held) => {
    console.log(held ? `${role}: ${held.leader} leads with the token ${held.fence.createRevision}` : `${role}: vacant`);
  });
cluster.messages$.subscribe(({ kind, from, to, term, granted }) => {
  if (kind === 'voteReply') console.log(`term ${term}: ${from} votes ${granted ? 'for' : 'against'} ${to}`);
});
await cluster.sleep(1_000);

// The three leaders are elected independently, but in a new cluster the first master usually wins each election.
const leader = await cluster.leader();
console.log(`killing ${leader.name}`);
await leader.kill();
await cluster.sleep(5_000);
await cluster.stop();
