/**
 * Usage: cluster-call.mjs DIRECTORY CALL [ARGUMENT]. Starts a cluster and makes one call, with file-faults.cjs armed
 * during that call. For `start`, it is armed during the start.
 */
import { Cluster } from 'threemaster';

const [dataDirectory, call, ...args] = process.argv.slice(2);
let cluster;
try {
  globalThis.armFileFaults(call === 'start');
  cluster = await Cluster.start({ nodes: 0, controllers: [], scheduler: false, dataDirectory });
  if (call === 'recover') for (const master of cluster.masters().slice(0, -1)) await cluster.kill(master);
  globalThis.armFileFaults(true);
  if (call !== 'start') await cluster[call](...args);
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
globalThis.armFileFaults(false);
await cluster?.stop();
