/**
 * A test suite starts many clusters in one process. From the second one on they run on the threads of the first, and
 * nothing of the earlier ones remains: no object, no open file, no memory.
 */
import { ok } from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { getHeapSpaceStatistics } from 'node:v8';
import { Cluster } from 'threemaster';

const clusters = 200;
/** After these, the code is compiled, and V8 has its memory. */
const first = 60;
/** The objects of the other clusters would need four times as much. Garbage and compiled code vary by half of it. */
const growthMaxBytes = 100e6;

const openFiles = (): number => (existsSync('/proc/self/fd') ? readdirSync('/proc/self/fd').length : 0);

/** V8 doubles the young generation of the main thread at moments of its own. */
function residentBytes(): number {
  const young = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space');
  return process.memoryUsage().rss - (young?.physical_space_size ?? 0);
}

let threads = 0;
process.on('worker', () => {
  threads += 1;
});
let files = 0;
let bytes = 0;
for (let number = 1; number <= clusters; number += 1) {
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, log: () => {} });
  const found = await cluster.api.list('configmaps', { namespace: 'default' });
  ok(found.every(({ metadata }) => metadata.name === 'kube-root-ca.crt'));
  await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `made-${number}` } });
  if (number !== first) continue;
  files = openFiles();
  bytes = residentBytes();
}
// On a busy machine, a thread may end its work too late to be used again.
ok(threads < clusters, `${threads} threads for ${clusters} clusters, which have at least three each`);
ok(openFiles() <= files, `${openFiles()} open files instead of ${files}`);
const grown = residentBytes() - bytes;
ok(grown < growthMaxBytes, `the memory has grown by ${grown} bytes`);
