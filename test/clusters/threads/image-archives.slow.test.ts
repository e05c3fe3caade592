/** Archives of images: from a cluster's registry to a file and back, and what is said about bad files. */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  listImages,
  loadImages,
  type OwnRegistry,
  saveImage,
} from '../../../src/additions/containers/image-archives.ts';
import { registryOwner } from '../../../src/cluster/access.ts';
import { Cluster } from '../../../src/index.ts';

let cluster: Cluster;
let own: OwnRegistry;
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'threemaster-archives-'));
  cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', registry: true });
  own = { registry: cluster.access.registry ?? '', owner: registryOwner(cluster.access) };
});
afterAll(async () => {
  await cluster?.stop();
  await rm(folder, { recursive: true, force: true });
});

/** Larger than the parts in which layers are sent. */
const big = randomBytes(20 * 1024 * 1024);

async function archive(): Promise<string> {
  const files = { 'main.mjs': 'setInterval(() => {}, 1_000);', big };
  await cluster.pushImage('shop/web:v1', { files, entrypoint: ['node', '/main.mjs'] });
  const file = join(folder, 'web.tar');
  expect(await saveImage(own, 'shop/web:v1', file)).toMatchObject({ name: 'shop/web:v1' });
  return file;
}

test('an image can be saved, loaded and run', async () => {
  const [loaded] = await loadImages(own, await archive(), 'other/web:v2');
  const image = `${own.registry}/other/web:v2`;
  expect(loaded?.image).toBe(image);
  const images = await listImages(own);
  expect(images).toMatchObject([{ image }, { image: `${own.registry}/shop/web:v1` }]);
  expect(images.every(({ sizeBytes }) => sizeBytes > big.length)).toBe(true);
  const spec = { containers: [{ name: 'main', image }] };
  await cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec }));
  await cluster.waitFor('pod/web', 'Ready');
});

test('an image that the registry does not have leaves no file', async () => {
  const file = join(folder, 'none.tar');
  await expect(saveImage(own, 'none:v1', file)).rejects.toThrow('has no image none:v1');
  expect(existsSync(file) || existsSync(`${file}.draft`)).toBe(false);
});

test('bad files are refused with what was expected', async () => {
  const file = join(folder, 'bad.tar');
  const refusal = async (name: string | null = null): Promise<string> =>
    loadImages(own, file, name).then(
      () => 'loaded',
      ({ message }: Error) => message,
    );
  expect(await refusal()).toMatch('there is no such file');
  await writeFile(file, 'hello');
  expect(await refusal()).toMatch(/is not a complete tar archive .*: expected an archive of `docker save`/);
  await writeFile(file, gzipSync(randomBytes(1_000)).subarray(0, 500));
  expect(await refusal()).toMatch('is not a complete gzip archive');
  const whole = await archive();
  await truncate(whole, 5_000_000);
  await expect(loadImages(own, whole, null)).rejects.toThrow('is not a complete tar archive');
  await expect(loadImages(own, folder, null)).rejects.toThrow('is not a regular file');
});
