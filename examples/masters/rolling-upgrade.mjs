// Masters go from 1.33 to 1.34, which brings DeviceClasses. Until all have it, the response depends on the master.
import { writeFileSync } from 'node:fs';
import { Cluster } from 'threemaster';
import { Timeline } from 'threemaster/lab';

const cluster = await Cluster.start({ masters: 3, emulatedVersion: '1.33', loadBalancer: {}, simulated: { seed: 1 } });
const timeline = new Timeline(cluster);
const list = { type: 'resource', verb: 'list', group: 'resource.k8s.io', version: 'v1', resource: 'deviceclasses' };
const ask = async () => (await cluster.api.send(list).finally(() => cluster.sleep(300))).status;
for (const master of cluster.masters()) {
  await cluster.faults.run({ steps: [{ upgrade: master, version: '1.34', for: '500ms' }] }).then(() => cluster.ready());
  console.log(`after ${master}:`, await ask(), await ask(), await ask());
}
writeFileSync('rolling-upgrade.svg', timeline.toSvg());
await cluster.stop();
