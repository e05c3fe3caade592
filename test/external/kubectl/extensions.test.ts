/** Goal: unmodified kubectl works with the kinds of an extension API server that only has OpenAPI v2 documents. */
import type { Server } from 'node:https';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { closeServer, startFlunderServer } from '../../support/flunder-server.ts';
import { FlunderStore, flunder } from '../../support/flunders.ts';
import { type Binary, kubectlBinaries } from './binaries.ts';
import { Kubectl } from './kubectl.ts';

const binaries = kubectlBinaries();
const none: Binary = { path: '', version: '(skipped: there is no kubectl on this machine)' };
const store = new FlunderStore();

let cluster: Cluster;
let server: Server;

beforeAll(async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 0 });
  server = await startFlunderServer(cluster, store);
});

afterAll(async () => {
  closeServer(server);
  await cluster?.stop();
});

describe
  .skipIf(binaries.length === 0)
  .each(binaries.length === 0 ? [none] : [binaries[0] as Binary, binaries.at(-1) as Binary])(
  'kubectl $version',
  (binary) => {
    test('creates, gets and deletes an object, and explains it from converted OpenAPI v3 (the oldest kubectl also from v2)', async () => {
      using kubectl = new Kubectl(binary, cluster.kubeconfigPath);
      await kubectl.ok('create -f -', JSON.stringify(flunder('one')));
      expect(await kubectl.ok('get flunders -o name')).toBe('flunder.wardle.example.com/one\n');
      expect(await kubectl.ok('explain flunder.spec')).toContain('What it refers to.');
      if (binary === binaries[0]) {
        const explained = await kubectl.ok('explain flunder.spec --output=plaintext-openapiv2');
        expect(explained).toContain('What it refers to.');
      }
      await kubectl.ok('delete flunder one --timeout=20s');
      expect(store.names).toEqual([]);
    });
  },
);
