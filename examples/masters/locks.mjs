// The master of a lock's holder is paused. For how long do two actors believe that they hold the lock?
import { writeFileSync } from 'node:fs';
import { Cluster } from 'threemaster';
import { Timeline } from 'threemaster/lab';
import holder from './actors/lock-holder.mjs';

const cluster = await Cluster.start({ masters: 3, kubernetes: false, profile: 'kubernetes', simulated: { seed: 1 } });
const timeline = new Timeline(cluster);
await cluster.spawn('first', holder, { member: 'master-0' });
await cluster.sleep(1_000);
await cluster.spawn('second', holder, { member: 'master-2' });
await cluster.faults.run({ steps: [{ at: '2s', pause: 'master-0', for: '12s' }] });
await cluster.sleep(3_000);
writeFileSync('locks.svg', timeline.toSvg());
await cluster.stop();
