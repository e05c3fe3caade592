/** Processing layers with real files: valid and invalid archives, and the protection of the machine's own files. */

import {
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as zlib from 'node:zlib';
import { Header, type HeaderData, Pax } from 'tar';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { readBuildFolder } from '../../../../src/additions/containers/image-builds/build-folder.ts';
import { writeLayer } from '../../../../src/additions/containers/image-builds/layer-writer.ts';
import { digestOf, packLayer } from '../../../../src/additions/containers/image-store/image-archive.ts';
import { layOut, merge, unpack } from '../../../../src/additions/containers/image-store/image-work.ts';
import { makeNativeRoot } from '../../../../src/additions/containers/image-store/native-root.ts';
import { layerNamesMax, layerUnpackedBytesMax } from '../../../../src/additions/containers/images/limits.ts';
import type { ImageLayer } from '../../../../src/node/images/content.ts';
import { has } from '../../../support/needs.ts';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'threemaster-layers-'));
});
const { gzipSync } = zlib;

afterEach(() => rmSync(folder, { recursive: true }));

async function unpackBytes(
  name: string,
  bytes: Uint8Array,
  digest = digestOf(bytes),
  diffId = digest,
  compression: 'none' | 'gzip' | 'zstd' = 'none',
): Promise<string> {
  const file = join(folder, `${name}.fetched`);
  const place = join(folder, 'layers', name);
  mkdirSync(join(folder, 'layers'), { recursive: true });
  writeFileSync(file, bytes);
  await unpack({ file, folder: place, digest, diffId, compression });
  return place;
}

/** Lays layers out; returns the folder. */
async function laidOut(...layers: readonly ImageLayer[]): Promise<string> {
  const places: string[] = [];
  for (const [index, layer] of layers.entries()) {
    const { bytes, digest, diffId } = await packLayer(layer);
    places.push(await unpackBytes(String(index), bytes, digest, diffId, 'gzip'));
  }
  merge({ layers: places, file: join(folder, 'tree.json') });
  layOut({ tree: join(folder, 'tree.json'), root: join(folder, 'root') });
  return join(folder, 'root');
}

type ObjectEvent = Partial<HeaderData> & { readonly body?: string };

/** An archive of entries as they are told, sensible or not. */
function archive(...entries: readonly ObjectEvent[]): Buffer {
  const blocks = entries.flatMap(({ body = '', ...data }) => {
    const block = Buffer.alloc(512);
    const header = new Header({
      mode: 0o644,
      uid: 0,
      gid: 0,
      mtime: new Date(0),
      type: 'File',
      ...data,
      size: body.length,
    });
    header.encode(block);
    // The temporary folder can have a longer path than a header holds.
    const extended = (data.linkpath ?? '').length > 99 ? [new Pax({ linkpath: data.linkpath ?? '' }).encode()] : [];
    return [...extended, block, Buffer.from(body.padEnd(Math.ceil(body.length / 512) * 512, '\0'))];
  });
  return Buffer.concat([...blocks, Buffer.alloc(1_024)]);
}

test.runIf(has('symbolicLinks', 'fileModes'))(
  'packing and unpacking a folder preserves contents, modes, links and long names',
  async () => {
    const source = join(folder, 'source');
    const long = `${'long-name/'.repeat(20)}end`;
    mkdirSync(join(source, 'bin'), { recursive: true });
    mkdirSync(join(source, long, '..'), { recursive: true });
    writeFileSync(join(source, 'bin/run'), '#!/bin/sh\n', { mode: 0o755 });
    writeFileSync(join(source, long), 'x'.repeat(100_000));
    writeFileSync(join(source, 'empty'), '');
    symlinkSync('/bin/run', join(source, 'run'));
    const root = await laidOut({ directory: source, files: { 'more/ünïcode.txt': 'ü' } });
    expect(readFileSync(join(root, long), 'utf8')).toBe('x'.repeat(100_000));
    expect(readFileSync(join(root, 'more/ünïcode.txt'), 'utf8')).toBe('ü');
    expect(lstatSync(join(root, 'bin/run')).mode & 0o777).toBe(0o755);
    expect(lstatSync(join(root, 'empty')).size).toBe(0);
    // The image's root is this folder, for whoever knows nothing of it.
    expect(readlinkSync(join(root, 'run'))).toBe('bin/run');
    expect(readFileSync(join(root, 'run'), 'utf8')).toBe('#!/bin/sh\n');
  },
);

test('packing the same files always gives the same layer', async () => {
  const one = await packLayer({ files: { a: '1' }, removed: ['b'] });
  expect((await packLayer({ files: { a: '1' }, removed: ['/b/'] })).digest).toBe(one.digest);
});

test('an empty layer is valid', async () => {
  const root = await laidOut({ files: { a: '1' } }, {});
  expect(readdirSync(root)).toEqual(['a']);
  const none = await unpackBytes('none', Buffer.alloc(0));
  expect(readFileSync(join(none, 'index.json'), 'utf8')).toBe('[]');
});

test('a container can change its files without changing the layer', async () => {
  const root = await laidOut({ files: { a: 'as built' } });
  writeFileSync(join(root, 'a'), 'changed');
  layOut({ tree: join(folder, 'tree.json'), root: join(folder, 'other') });
  expect(readFileSync(join(folder, 'other/a'), 'utf8')).toBe('as built');
});

describe('entries that escape the root are rejected and leave nothing behind', () => {
  test.each<[string, ObjectEvent]>([
    ['a path that goes up', { path: '../escaped', body: 'x' }],
    ['a path through the root', { path: 'a/../../escaped', body: 'x' }],
    ['a link up', { path: 'l', type: 'SymbolicLink', linkpath: '../../' }],
    ['another name for a file of the machine', { path: 'l', type: 'Link', linkpath: '../../../etc/passwd' }],
  ])('%s', async (_name, entry) => {
    await expect(unpackBytes('bad', archive({ path: 'good', body: 'x' }, entry))).rejects.toThrow(
      'leads out of the image',
    );
    expect(readdirSync(join(folder, 'layers'))).toEqual([]);
    expect(existsSync(join(folder, 'escaped'))).toBe(false);
  });

  test.runIf(has('posixFileNames'))(
    'a file through a link is written into the image, wherever the link points on the machine',
    async () => {
      const outside = join(folder, 'outside');
      mkdirSync(outside);
      const bytes = archive({ path: 'l', type: 'SymbolicLink', linkpath: outside }, { path: 'l/file', body: 'x' });
      const layer = await unpackBytes('link', bytes);
      merge({ layers: [layer], file: join(folder, 'tree.json') });
      layOut({ tree: join(folder, 'tree.json'), root: join(folder, 'root') });
      expect(readdirSync(outside)).toEqual([]);
      expect(readFileSync(join(folder, 'root', outside, 'file'), 'utf8')).toBe('x');
    },
  );

  test('an absolute path is resolved against the image root', async () => {
    const layer = await unpackBytes('absolute', archive({ path: '/etc/passwd', body: 'ours' }));
    merge({ layers: [layer], file: join(folder, 'tree.json') });
    layOut({ tree: join(folder, 'tree.json'), root: join(folder, 'root') });
    expect(readFileSync(join(folder, 'root/etc/passwd'), 'utf8')).toBe('ours');
  });
});

test('a layer can be compressed by zstd', async () => {
  const plain = archive({ path: 'a', body: 'text' });
  const packed = zlib.zstdCompressSync(plain);
  const unpacked = unpackBytes('zstd', packed, digestOf(packed), digestOf(plain), 'zstd');
  expect(readFileSync(join(await unpacked, '0'), 'utf8')).toBe('text');
});

test('an archive that does not fill its last block is complete', async () => {
  const body = 'x'.repeat(1_000_000);
  const place = await unpackBytes('short', archive({ path: 'a', body }).subarray(0, 512 + body.length));
  expect(readFileSync(join(place, '0'), 'utf8')).toBe(body);
});

test.skipIf(process.getuid?.() !== 0)(
  'Linux containers get the owners, permissions, times and links of the layers',
  async () => {
    const mtime = new Date(1_000_000_000_000);
    const layer = archive(
      { path: 'srv/', type: 'Directory', mode: 0o1777, uid: 5, gid: 6, mtime },
      { path: 'srv/su', body: 'su', mode: 0o4755, uid: 0, gid: 7, mtime },
      { path: 'srv/same', type: 'Link', linkpath: 'srv/su' },
      { path: 'srv/run', type: 'SymbolicLink', linkpath: '/run', uid: 8, gid: 9, mtime },
    );
    merge({ layers: [await unpackBytes('native', layer)], file: join(folder, 'tree.json') });
    const root = join(folder, 'native-root');
    makeNativeRoot({ tree: join(folder, 'tree.json'), root });
    const found = (path: string): unknown => {
      const { mode, uid, gid, ino } = lstatSync(join(root, path));
      return { mode: mode & 0o7777, uid, gid, ino };
    };
    expect(found('srv')).toMatchObject({ mode: 0o1777, uid: 5, gid: 6 });
    expect(lstatSync(join(root, 'srv')).mtime).toEqual(mtime);
    expect(found('srv/su')).toMatchObject({ mode: 0o4755, uid: 0, gid: 7 });
    expect(found('srv/same')).toEqual(found('srv/su'));
    expect(found('srv/run')).toMatchObject({ uid: 8, gid: 9 });
    expect(readlinkSync(join(root, 'srv/run'))).toBe('/run');
    expect(lstatSync(join(root, 'srv/run')).mtime).toEqual(mtime);
  },
);

test('the paths of a layer are limited together, because they are read into memory', async () => {
  const path = 'long-name/'.repeat(400);
  const header = Buffer.alloc(512);
  const data = {
    path,
    linkpath: '',
    mode: 0o755,
    uid: 0,
    gid: 0,
    mtime: new Date(0),
    type: 'Directory',
    size: 0,
  } as const;
  new Header(data).encode(header, 0);
  const entry = Buffer.concat([new Pax(data).encode(), header]);
  const count = Math.ceil(layerNamesMax / path.length) + 1;
  const bytes = Buffer.concat([...new Array<Buffer>(count).fill(entry), Buffer.alloc(1_024)]);
  await expect(unpackBytes('long', bytes)).rejects.toThrow('the names of the layer have more than');
});

test.skipIf(process.getuid?.() !== 0)('a built layer stores hard-linked files once', async () => {
  const source = join(folder, 'source');
  mkdirSync(source);
  for (const name of ['a', 'other']) writeFileSync(join(source, name), 'text');
  linkSync(join(source, 'a'), join(source, 'b'));
  utimesSync(join(source, 'a'), new Date(-1_000_000), new Date(-1_000_000));
  const files = Array.from((await readBuildFolder(source, '')).all());
  const layer = await writeLayer(folder, files, null);
  const place = await unpackBytes('built', readFileSync(layer.file), layer.digest, layer.diffId, 'gzip');
  merge({ layers: [place], file: join(folder, 'tree.json') });
  const root = join(folder, 'root');
  makeNativeRoot({ tree: join(folder, 'tree.json'), root });
  const [a, b, other] = ['a', 'b', 'other'].map((name) => lstatSync(join(root, name)));
  expect([a?.nlink, b?.ino, other?.nlink]).toEqual([2, a?.ino, 1]);
  expect(a?.mtimeMs).toBe(-1_000_000);
});

test.skipIf(process.getuid?.() !== 0)('image files are not hard-linked, even if images share a layer', async () => {
  const shared = await unpackBytes('shared', archive({ path: 'file', body: 'text', mode: 0o600, uid: 5 }));
  const roots = ['one', 'two', 'three'].map((name) => {
    merge({ layers: [shared], file: join(folder, `${name}.json`) });
    const root = join(folder, name);
    makeNativeRoot({ tree: join(folder, `${name}.json`), root });
    return root;
  });
  for (const root of roots) {
    expect(lstatSync(join(root, 'file'))).toMatchObject({ nlink: 1, uid: 5, size: 4 });
    expect(readFileSync(join(root, 'file'), 'utf8')).toBe('text');
  }
});

test('a layer is limited to the remaining size budget of its image', async () => {
  const bytes = archive({ path: 'a', body: 'x'.repeat(10_000) });
  const task = { file: join(folder, 'fetched'), folder: join(folder, 'layer'), compression: 'none' } as const;
  writeFileSync(task.file, bytes);
  const digests = { digest: digestOf(bytes), diffId: digestOf(bytes) };
  await expect(unpack({ ...task, ...digests, bytesMax: 9_000 })).rejects.toThrow('unpacks to more than 9000 bytes');
  expect(existsSync(task.folder)).toBe(false);
  expect(await unpack({ ...task, ...digests, bytesMax: bytes.length })).toBe(bytes.length);
});

describe('corrupt layers are rejected and leave nothing behind', () => {
  const good = archive({ path: 'a', body: 'x'.repeat(10_000) });
  const spoilt = Buffer.from(good);
  spoilt[3] = 0xff;
  const zstdMagic = Buffer.from([0x28, 0xb5, 0x2f, 0xfd]);
  const endless = Buffer.alloc(1_024);
  new Header({ path: 'a', mode: 0o644, mtime: new Date(0), type: 'File', size: layerUnpackedBytesMax + 1 }).encode(
    endless,
  );

  test.each<[string, Parameters<typeof unpackBytes>, RegExp]>([
    ['another digest', ['x', good, digestOf(Buffer.from('other'))], /the layer is sha256:\w+, which is not the digest/],
    ['another content', ['x', good, digestOf(good), digestOf(Buffer.from('other'))], /the unpacked layer is sha256/],
    ['no archive', ['x', Buffer.from('hello'.repeat(1_000))], /./],
    ['a header that was changed', ['x', spoilt], /Unrecognized archive format/],
    ['an archive that was cut', ['x', good.subarray(0, 5_000)], /./],
    ['no gzip', ['x', good, digestOf(good), digestOf(good), 'gzip'], /incorrect header/],
    [
      'gzip that was cut',
      ['x', gzipSync(good).subarray(0, 40), digestOf(gzipSync(good).subarray(0, 40)), digestOf(good), 'gzip'],
      /unexpected end/,
    ],
    ['gzip that its manifest does not declare', ['x', gzipSync(good)], /the layer is compressed/],
    [
      'gzip within gzip',
      ['x', gzipSync(gzipSync(good)), digestOf(gzipSync(gzipSync(good))), digestOf(gzipSync(good)), 'gzip'],
      /the layer is compressed/,
    ],
    ['zstd that its manifest does not declare', ['x', Buffer.concat([zstdMagic, good])], /the layer is compressed/],
    ['more than a layer may have', ['x', endless], /unpacks to more than/],
  ])('%s', async (_name, args, message) => {
    await expect(unpackBytes(...args)).rejects.toThrow(message);
    expect(readdirSync(join(folder, 'layers'))).toEqual([]);
  });
});
