/** The Python client on Python 3.13 or newer, which verifies certificates strictly. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { findClient, runClient } from './clients.ts';

const python = findClient('python');

test.skipIf(python === null)('the Python client writes, watches, applies and runs a command', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 1 });
  const variables = { KUBECONFIG: cluster.kubeconfigPath, TMPDIR: join(cluster.kubeconfigPath, '..') };
  expect(await runClient(join(python ?? '', 'bin/python'), ['client.py'], variables)).toEqual([
    'strict: True',
    'watched: Running',
    'log: started',
    'exec: hello 3',
    'applied: red by python',
    'refused: 404',
  ]);
});
