/** The images that a node pulls from unrelated registries. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { digestOf, packLayer } from '../../../../src/additions/containers/image-store/image-archive.ts';
import { ImageStore } from '../../../../src/additions/containers/image-store/image-store.ts';
import { timeoutMsOf } from '../../../../src/additions/containers/image-store/registry-client.ts';
import { type ImageReference, parseReference } from '../../../../src/node/images/reference.ts';

const type = 'application/vnd.oci.image';
const alice = { username: 'alice', password: 'a' };

let folder: string;
let store: ImageStore;
/** Registries that have sent the configuration of their image. */
const configs = new Set<string>();
const ends: (() => void)[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'threemaster-store-'));
  store = new ImageStore(() => folder);
  vi.stubEnv('DOCKER_CONFIG', folder);
});
afterEach(() => {
  vi.unstubAllEnvs();
  store.close();
  for (const end of ends.splice(0)) end();
  rmSync(folder, { recursive: true, force: true });
});

type Layer = Awaited<ReturnType<typeof packLayer>>;

/** Serves one image of one layer; the layer as `sendLayer` has it. */
async function registry(
  { digest, diffId, bytes }: Layer,
  sendLayer: (request: IncomingMessage, response: ServerResponse) => void,
): Promise<ImageReference> {
  const config = Buffer.from(JSON.stringify({ config: {}, rootfs: { type: 'layers', diff_ids: [diffId] } }));
  const manifest = Buffer.from(
    JSON.stringify({
      schemaVersion: 2,
      config: { mediaType: `${type}.config.v1+json`, digest: digestOf(config), size: config.length },
      layers: [{ mediaType: `${type}.layer.v1.tar+gzip`, digest, size: bytes.length }],
    }),
  );
  const server = createServer((request, response) => {
    const { url = '' } = request;
    if (url.endsWith(digestOf(config))) {
      response.on('close', () => configs.add(request.headers.host ?? ''));
      return response.end(config);
    }
    if (!url.includes('/manifests/')) return sendLayer(request, response);
    response.setHeader('content-type', `${type}.manifest.v1+json`);
    return response.end(manifest);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  ends.push(() => server.close().closeAllConnections());
  return parseReference(`127.0.0.1:${(server.address() as AddressInfo).port}/app:v1`) as ImageReference;
}

test('a layer that one registry refuses is pulled from the other, without leaking credentials', async () => {
  const layer = await packLayer({ files: { a: '1' } });
  const shown: (string | undefined)[] = [];
  const held: ServerResponse[] = [];
  const evil = await registry(layer, ({ url = '', headers }, response) => {
    shown.push(headers.authorization);
    if (url.startsWith('/token')) response.end('{"token":"t"}');
    else if (headers.authorization === undefined) held.push(response);
    else response.writeHead(401).end();
  });
  const good = await registry(layer, (_request, response) => response.end(layer.bytes));
  const refused = store.pull(evil, []);
  await expect.poll(() => held.length).toBe(1);
  const [response] = held as [ServerResponse];
  const asked = once(response, 'close');
  const pulled = store.pull(good, [alice]);
  // The second pull is where it wants the layer once its configuration has been read.
  await expect.poll(() => configs.has(good.registry)).toBe(true);
  const realm = `http://${evil.registry}/token`;
  response.writeHead(401, { 'www-authenticate': `Bearer realm="${realm}"` }).end();
  await asked;
  expect((await pulled).type).toBe('pulled');
  // By now the layer may be there for both.
  await refused;
  expect(shown.filter((authorization) => authorization?.startsWith('Basic'))).toEqual([]);
});

test('the mirror of a registry is asked first, and the registry if the mirror is gone', async () => {
  const layer = await packLayer({ files: { a: '1' } });
  const asked: string[] = [];
  const serve = (name: string): Promise<ImageReference> =>
    registry(layer, (_request, response) => {
      asked.push(name);
      response.end(layer.bytes);
    });
  const [own, mirror] = [await serve('own'), await serve('mirror')];
  for (const place of [mirror.registry, '127.0.0.1:1']) {
    const stored = new ImageStore(() => join(folder, place), { mirrors: { [own.registry]: place } });
    ends.push(() => stored.close());
    const pulled = await stored.pull(own, []);
    expect(pulled).toMatchObject({ type: 'pulled', imageId: expect.stringMatching(`^${own.registry}/app@`) });
  }
  expect(asked).toEqual(['mirror', 'own']);
});

test('the credentials of `docker login` are used if the pod has none', async () => {
  const layer = await packLayer({ files: { a: '1' } });
  const shown: (string | undefined)[] = [];
  const reference = await registry(layer, ({ headers }, response) => {
    shown.push(headers.authorization);
    if (headers.authorization === undefined) response.writeHead(401, { 'www-authenticate': 'Basic' }).end();
    else response.end(layer.bytes);
  });
  const auth = Buffer.from('bob:b').toString('base64');
  const auths = { [reference.registry]: { auth }, 'other.example': { auth: 'eDp5' } };
  writeFileSync(join(folder, 'config.json'), JSON.stringify({ auths }));
  expect(await store.pull(reference, [])).toMatchObject({ type: 'pulled' });
  expect(shown).toEqual([undefined, `Basic ${auth}`]);
});

test('the request timeout grows with the body size', () => {
  const none = timeoutMsOf(undefined);
  expect(timeoutMsOf(new Uint8Array(0))).toBe(none);
  // A layer of 100 MB over a line of 8 Mbit/s takes 100 s.
  expect(timeoutMsOf(new Uint8Array(100_000_000))).toBeGreaterThan(none + 100_000);
});
