/** Archives of images: what is found in the layouts of Docker and OCI, and the way to a registry and back. */

import { describe, expect, test } from 'vitest';
import {
  type ArchivedImage,
  type ArchiveEntries,
  archivePath,
  findImages,
  nameInRegistry,
} from '../../../../src/additions/containers/images/archived-images.ts';
import { sessionOf } from '../../../../src/additions/containers/images/exchange.ts';
import {
  compressionOfBytes,
  indexType,
  manifestType,
} from '../../../../src/additions/containers/images/media-types.ts';
import { saveImage } from '../../../../src/additions/containers/images/save-flow.ts';
import {
  listImages,
  type RegistryEndpoint,
  uploadBlob,
  uploadManifests,
} from '../../../../src/additions/containers/images/upload-flow.ts';
import { concatBytes, emptyBytes, utf8, utf8Text } from '../../../../src/base/bytes.ts';
import { type ImageReference, parseReference } from '../../../../src/node/images/reference.ts';
import { digestOf, MemoryRegistry } from '../../../node/images/memory-registry.ts';

type Files = Readonly<Record<string, string>>;

/** Lists files as the reader of archives does. A value that begins with `->` is a link. */
function archive(files: Files): ArchiveEntries {
  return new Map(
    Object.entries(files).map(([path, text]) => {
      if (text.startsWith('->')) return [path, { type: 'link', path: text.slice(2) }] as const;
      const bytes = utf8(text);
      const compression = compressionOfBytes(bytes);
      const found = { digest: digestOf(bytes), sizeBytes: bytes.length, compression, text: bytes };
      return [path, { type: 'file', ...found }] as const;
    }),
  );
}

function found(files: Files): readonly ArchivedImage[] {
  const images = findImages(archive(files));
  if ('type' in images) throw new Error(images.message);
  return images;
}

function problem(files: Files): string {
  const images = findImages(archive(files));
  return 'type' in images ? images.message : 'no problem';
}

const digest = (text: string): string => digestOf(utf8(text));
const part = (mediaType: string, text: string): object => ({ mediaType, digest: digest(text), size: text.length });
const layerType = 'application/vnd.oci.image.layer.v1.tar';

/** An image in the layout of OCI: its files by path, and its descriptor. */
function image(config: string, layer: string): { readonly files: Files; readonly text: string } {
  const text = JSON.stringify({
    schemaVersion: 2,
    config: part('application/vnd.oci.image.config.v1+json', config),
    layers: [part(layerType, layer)],
  });
  return { files: { [`a/${config}`]: config, [`a/${layer}`]: layer, [`a/${text}`]: text }, text };
}

const docker: Files = {
  'manifest.json': JSON.stringify([
    { Config: 'c.json', RepoTags: ['nginx:1', 'ghcr.io/me/web:2'], Layers: ['a/layer.tar', 'b/layer.tar'] },
  ]),
  'c.json': '{"rootfs":{}}',
  'a/layer.tar': 'first',
  'b/layer.tar': '->d.tar',
  'd.tar': '\u001F\uFFFDsecond',
};

test.each([
  ['nginx', 'nginx:latest'],
  ['docker.io/library/nginx:1.27', 'nginx:1.27'],
  ['docker.io/me/shop:v1', 'me/shop:v1'],
  ['localhost/shop:v1', 'shop:v1'],
  ['ghcr.io/me/shop:v1', 'me/shop:v1'],
  ['127.0.0.1:5000/shop/web:v1', 'shop/web:v1'],
  ['Shop:v1', null],
])('%s is %s in the registry', (name, expected) => {
  const parsed = nameInRegistry(name);
  expect(parsed === null ? null : `${parsed.repository}:${parsed.tag}`).toBe(expected);
});

test('paths and links of archives', () => {
  expect(archivePath('./manifest.json')).toBe('manifest.json');
  expect(archivePath('a/layer.tar/../../d.tar')).toBe('d.tar');
});

describe('the layout of Docker', () => {
  test('has an image for each name, and follows links', () => {
    const images = found(docker);
    expect(images.map(({ name }) => name)).toEqual([
      { repository: 'nginx', tag: '1' },
      { repository: 'me/web', tag: '2' },
    ]);
    const [first] = images;
    expect(first?.blobs).toEqual([docker['c.json'], 'first', docker['d.tar']].map((text) => digest(text ?? '')));
    expect(JSON.parse(utf8Text(first?.manifests[0]?.bytes ?? emptyBytes))).toMatchObject({
      mediaType: manifestType,
      layers: [{ mediaType: layerType, digest: digest('first'), size: 5 }, { digest: digest(docker['d.tar'] ?? '') }],
    });
  });

  test('can have images without a name', () => {
    const text = JSON.stringify([{ Config: 'c.json', RepoTags: null, Layers: [] }]);
    expect(found({ 'manifest.json': text, 'c.json': '{}' })).toMatchObject([{ name: null }]);
  });

  test('is refused with the reason', () => {
    expect(problem({ 'etc/passwd': 'root' })).toMatch('neither manifest.json nor index.json');
    expect(problem({ 'manifest.json': '{}' })).toMatch('no list of images');
    expect(problem({ 'manifest.json': '[]' })).toMatch('no images');
    expect(problem({ 'manifest.json': '[{}]' })).toMatch('no configuration');
    expect(problem({ ...docker, 'd.tar': '->b/layer.tar' })).toMatch('b/layer.tar, which is missing');
    const twice = ['quay.io/me/web:1', 'ghcr.io/me/web:1'].map((name, at) => ({
      Config: 'c.json',
      RepoTags: [name],
      Layers: at === 0 ? [] : ['a/layer.tar'],
    }));
    expect(problem({ ...docker, 'manifest.json': JSON.stringify(twice) })).toMatch('would be called me/web:1');
  });
});

describe('the layout of OCI', () => {
  const [amd, arm] = [image('{"a":1}', 'amd'), image('{"a":2}', 'arm')];
  const index = (text: string, annotations: object, mediaType = manifestType): string =>
    JSON.stringify({ manifests: [{ ...part(mediaType, text), annotations }] });

  test.each([
    [{ 'io.containerd.image.name': 'docker.io/library/a:1' }, { repository: 'a', tag: '1' }],
    [{ 'org.opencontainers.image.ref.name': 'localhost/b:2' }, { repository: 'b', tag: '2' }],
    [{ 'org.opencontainers.image.ref.name': 'v1' }, null],
  ])('has names in annotations: %j', (annotations, name) => {
    const [only] = found({ ...amd.files, 'index.json': index(amd.text, annotations) });
    expect(only).toMatchObject({ name, blobs: [digest('{"a":1}'), digest('amd')] });
    expect(only?.manifests).toEqual([{ digest: null, mediaType: manifestType, bytes: utf8(amd.text) }]);
  });

  test('leaves out platforms that were not saved', () => {
    const both = JSON.stringify({ manifests: [amd, arm].map(({ text }) => part(manifestType, text)) });
    const top = { 'index.json': index(both, {}, indexType), both };
    const [whole] = found({ ...amd.files, ...arm.files, ...top });
    expect(whole?.manifests.map(({ bytes }) => utf8Text(bytes))).toEqual([amd.text, arm.text, both]);
    const [half] = found({ ...arm.files, ...top });
    expect(half?.manifests.map((each) => each.digest)).toEqual([digest(arm.text), null]);
    expect(utf8Text(half?.manifests[1]?.bytes ?? emptyBytes)).toBe(
      JSON.stringify({ manifests: [part(manifestType, arm.text)] }),
    );
    expect(problem(top)).toMatch('is missing');
  });
});

test('an archive is pushed to a registry in chunks and read back', () => {
  const owner = { username: 'admin', password: 'secret' };
  const registry = new MemoryRegistry({ users: {}, owner });
  const url = 'http://127.0.0.1:5000/v2/';
  const place: RegistryEndpoint = { registry: '127.0.0.1:5000', url, session: sessionOf([owner], '', url) };
  const contents = new Map(
    [...archive(docker).values()].flatMap((each) => (each.type === 'file' ? [[each.digest, each.text] as const] : [])),
  );
  const images = found(docker);
  for (const { name, blobs } of images) {
    for (const blob of blobs) {
      const bytes = contents.get(blob) ?? emptyBytes;
      const parts = name?.tag === '1' ? [bytes.slice(0, 3), bytes.slice(3), emptyBytes] : [];
      const flow = uploadBlob(place, name?.repository ?? '', blob, name?.tag === '1' ? null : 'nginx');
      let next = flow.next();
      while (next.done !== true) {
        const step = next.value;
        const read = (): Uint8Array => parts.shift() ?? expect.fail('the registry has this blob');
        next = flow.next(step.type === 'request' ? registry.answer(step.request) : { type: 'part', bytes: read() });
      }
      expect(next.value).toBeNull();
    }
  }
  for (const { name, manifests } of images) {
    const flow = uploadManifests(place, name ?? expect.fail('no name'), manifests);
    let next = flow.next();
    while (next.done !== true) next = flow.next(registry.answer(next.value.request));
    expect(next.value).toEqual({ type: 'stored', digest: digestOf(manifests[0]?.bytes ?? emptyBytes) });
  }

  const listing = listImages(place);
  let listed = listing.next();
  while (listed.done !== true) listed = listing.next(registry.answer(listed.value.request));
  const sizeBytes = concatBytes(
    [...contents].filter(([key]) => images[0]?.blobs.includes(key)).map(([, bytes]) => bytes ?? emptyBytes),
  ).length;
  expect(listed.value).toMatchObject({
    images: [{ repository: 'me/web', tag: '2', sizeBytes }, { repository: 'nginx' }],
  });

  const saved: Record<string, string> = {};
  const saving = saveImage(place, parseReference('127.0.0.1:5000/me/web:2') as ImageReference, 'amd64');
  let next = saving.next();
  while (next.done !== true) {
    const step = next.value;
    if (step.type === 'file') saved[step.path] = utf8Text(step.bytes);
    const response = step.type === 'file' ? null : registry.answer(step.request);
    if (step.type === 'blob' && response?.type === 'response') saved[step.path] = utf8Text(response.body);
    next = saving.next(step.type === 'request' && response !== null ? response : { type: 'stored' });
  }
  expect(next.value).toMatchObject({ type: 'saved', name: 'me/web:2' });
  expect(found(saved)).toEqual([images[1]]);
  delete saved['manifest.json'];
  expect(found(saved)).toEqual([images[1]]);
});
