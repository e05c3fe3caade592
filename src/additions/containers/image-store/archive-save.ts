/** Writes an image from a registry to a tar archive, for `threemaster image save`. */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { appendFile, rename, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { Header } from 'tar';
import type { ImageReference } from '../../../node/images/reference.ts';
import { prepareOutputFile } from '../../../platform/io/files/output-file.ts';
import { draftPath } from '../../../platform/io/files/spare-paths.ts';
import { type SavedImage, type SaveResponse, type SaveStep, saveImage } from '../images/save-flow.ts';
import type { RegistryEndpoint } from '../images/upload-flow.ts';
import { ownArchitecture } from './architecture.ts';
import { download, request } from './registry-client.ts';

const blockBytes = 512;
const { signal } = new AbortController();

/**
 * Saves an image. Afterwards, `file` is complete, or is as it was before. Rejects with the error of the registry or of
 * the file system.
 */
export async function saveArchive(
  endpoint: RegistryEndpoint,
  reference: ImageReference,
  file: string,
): Promise<SavedImage> {
  const there = await stat(file).catch(() => null);
  if (there !== null && !there.isFile())
    throw new Error(`${file} is not a regular file, so no archive can be saved there`);
  prepareOutputFile(file);
  const draft = draftPath(file);
  try {
    await writeFile(draft, '');
    const flow = saveImage(endpoint, reference, ownArchitecture);
    let next = flow.next();
    while (next.done !== true) next = flow.next(await perform(draft, next.value));
    if (next.value.type === 'failed') throw new Error(next.value.message);
    await appendFile(draft, new Uint8Array(2 * blockBytes));
    await rename(draft, file);
    return next.value;
  } finally {
    await rm(draft, { force: true });
  }
}

async function perform(file: string, step: SaveStep): Promise<SaveResponse> {
  if (step.type === 'request') return request(step.request, signal);
  if (step.type === 'file') {
    const { path, bytes } = step;
    await appendFile(file, Buffer.concat([headerOf(path, bytes.length), bytes, paddingOf(bytes.length)]));
    return { type: 'stored' };
  }
  const { path, digest, sizeBytes } = step;
  const { size: before } = await stat(file);
  await appendFile(file, headerOf(path, sizeBytes));
  const response = await download(step.request, file, sizeBytes, signal, 'a');
  if (response !== null) {
    // The registry may want a password first, so the same blob can follow.
    await truncate(file, before);
    return response;
  }
  const hash = createHash('sha256');
  await pipeline(createReadStream(file, { start: before + blockBytes }), hash);
  const found = `sha256:${hash.digest('hex')}`;
  if (found !== digest) return { type: 'failed', message: `${path} is ${found}, which is not its digest` };
  await appendFile(file, paddingOf(sizeBytes));
  return { type: 'stored' };
}

function headerOf(path: string, size: number): Buffer {
  const block = Buffer.alloc(blockBytes);
  new Header({ path, mode: 0o644, uid: 0, gid: 0, size, mtime: new Date(0), type: 'File' }).encode(block, 0);
  return block;
}

function paddingOf(size: number): Uint8Array {
  return new Uint8Array((blockBytes - (size % blockBytes)) % blockBytes);
}
