/** The Java client fabric8, which opens watches, logs and commands as WebSockets. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { findClient, runClient } from './clients.ts';

const java = findClient('java');

function classPath(folder: string): string {
  const python = readdirSync(join(folder, 'lib')).find((name) => /^python3\.\d\d$/.test(name)) ?? '';
  return join(folder, 'lib', python, 'site-packages/pyspark/jars/*');
}

test.skipIf(java === null)('fabric8 watches, informs and runs a command', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 1 });
  const folder = java ?? '';
  const args = ['--class-path', classPath(folder), 'Client.java'];
  expect(await runClient(join(folder, 'bin/java'), args, { KUBECONFIG: cluster.kubeconfigPath })).toEqual([
    'watched: ADDED MODIFIED DELETED',
    'informed: added red, changed blue, deleted',
    'exec: hello 3',
  ]);
});
