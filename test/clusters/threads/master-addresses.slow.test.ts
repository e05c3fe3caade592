/** Each address in the Endpoints `kubernetes` works for a client that verifies the certificate. */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { get } from 'node:https';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import type { Endpoints } from '../../../src/kubernetes/kinds/endpoints/types.ts';
import { makeCertificates, makeServingCertificate } from '../../../src/platform/data-directory/certificates.ts';
import { has } from '../../support/needs.ts';

const bare = { nodes: 0, controllers: [], scheduler: false, emulatedVersion: '1.34' } as const;
/** API servers change the endpoints when they renew their leases, every 10 s. */
const patience = { timeout: 40_000 };

async function versionAt(host: string, port: number, ca: string): Promise<string> {
  const [response] = await once(get({ host, port, ca, path: '/version', agent: false }), 'response');
  return ((await json(response)) as { readonly emulationMinor: string }).emulationMinor;
}

/** Resolves with the version that each listed address serves. */
async function served(cluster: Cluster, ca = cluster.access.authority): Promise<object> {
  const { subsets: [{ addresses = [], ports = [] } = {}] = [] } = (await cluster.api.get(
    'endpoints/kubernetes',
  )) as Endpoints;
  const ask = async ({ ip }: { readonly ip: string }) => [ip, await versionAt(ip, ports[0]?.port ?? 0, ca)];
  return Object.fromEntries(await Promise.all(addresses.map(ask)));
}

function portOf({ access }: Cluster): number {
  return Number(new URL(access.url).port);
}

test.runIf(has('loopbackNetwork'))('each address leads to its own master, also that of a new one', async () => {
  await using cluster = await Cluster.start({ ...bare, masters: 1 });
  await expect.poll(() => served(cluster), patience).toEqual({ '127.0.0.1': '34' });
  await cluster.addMaster({ emulatedVersion: '1.35' });
  await cluster.addMaster({ emulatedVersion: '1.36' });
  await expect
    .poll(() => served(cluster), patience)
    .toEqual({ '127.0.0.2': '34', '127.0.0.3': '35', '127.0.0.4': '36' });
  const ask = (host: string) => versionAt(host, portOf(cluster), cluster.access.authority);
  await cluster.kill('master-1/api');
  await expect(ask('127.0.0.3')).rejects.toMatchObject({ code: 'ECONNRESET' });
  await cluster.restart('master-1/api');
  await expect.poll(() => ask('127.0.0.3'), patience).toBe('35');
  await cluster.removeMaster('master-2');
  await expect.poll(() => ask('127.0.0.4').catch(({ code }) => code), patience).toBe('ECONNREFUSED');
  await expect.poll(() => served(cluster), patience).toEqual({ '127.0.0.2': '34', '127.0.0.3': '35' });
});

test.runIf(has('loopbackNetwork'))("if the port is taken at one address, only the cluster's is listed", async () => {
  const other = createServer().listen(0, '127.0.0.3');
  onTestFinished(() => void other.close());
  await once(other, 'listening');
  const { port } = other.address() as { readonly port: number };
  const warnings: string[] = [];
  await using cluster = await Cluster.start({
    ...bare,
    masters: 2,
    port,
    log: ({ message }) => warnings.push(message),
  });
  await expect.poll(() => served(cluster), patience).toEqual({ '127.0.0.1': '34' });
  expect(warnings).toContainEqual(expect.stringContaining('cannot have its own address'));
});

test("with a certificate for 127.0.0.1 alone, only the cluster's address is listed", async () => {
  const authority = await makeCertificates();
  const apiServer = await makeServingCertificate(authority, '127.0.0.1');
  await using cluster = await Cluster.start({ ...bare, masters: 2, apiServer });
  await expect.poll(() => served(cluster, authority.authority), patience).toEqual({ '127.0.0.1': '34' });
});

test('after a restart from a data directory, the addresses work and a new master has the upgraded version', async () => {
  const dataDirectory = await mkdtemp(join(tmpdir(), 'master-addresses-'));
  onTestFinished(() => rm(dataDirectory, { recursive: true, force: true }));
  const options = { ...bare, masters: 2, dataDirectory };
  {
    await using cluster = await Cluster.start(options);
    for (const master of ['master-0', 'master-1']) {
      await cluster.restart(master, { emulatedVersion: '1.35' });
      await cluster.ready();
    }
  }
  await using cluster = await Cluster.start(options);
  const { name } = await cluster.addMaster();
  expect(await cluster.apiOf(name).request({ type: 'nonResource', path: '/version' })).toMatchObject({
    emulationMinor: '35',
  });
  const hosts = has('loopbackNetwork') ? ['127.0.0.2', '127.0.0.3', '127.0.0.4'] : ['127.0.0.1'];
  await expect.poll(() => served(cluster), patience).toEqual(Object.fromEntries(hosts.map((host) => [host, '35'])));
});
