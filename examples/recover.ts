/** Two of three masters are lost for good. A new cluster is made of the third, and grows to three again. */
import { Cluster } from 'threemaster';

const cluster = await Cluster.start({ masters: 3, nodes: 1, simulated: { seed: 1 } });
await cluster.apply('{ apiVersion: v1, kind: ConfigMap, metadata: { name: lamp }, data: { is: bright } }');
await cluster.kill('master-0');
await cluster.kill('master-1');
console.log((await cluster.recover()).text);
await cluster.addMaster();
await cluster.addMaster();
console.log(`${cluster.masters().join(', ')}: the lamp is ${(await cluster.api.get('configmap/lamp')).data.is}`);
await cluster.stop();
