// Two of three masters are lost for good. A new cluster is made of the third, and grows to three again.
import { writeFileSync } from 'node:fs';
import { Cluster } from 'threemaster';
import { Timeline } from 'threemaster/lab';

const cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 1 } });
const timeline = new Timeline(cluster);
await cluster.apply('{ apiVersion: v1, kind: ConfigMap, metadata: { name: lamp }, data: { is: bright } }');
await cluster.sleep(500).then(() => Promise.all([cluster.kill('master-0'), cluster.kill('master-1')]));
await cluster.sleep(1_500);
console.log((await cluster.recover()).text);
while (cluster.masters().length < 3) await cluster.addMaster().then(() => cluster.sleep(500));
console.log(`${cluster.masters().join(', ')}: the lamp is ${(await cluster.api.get('configmap/lamp')).data.is}`);
writeFileSync('recover.svg', timeline.toSvg());
await cluster.stop();
