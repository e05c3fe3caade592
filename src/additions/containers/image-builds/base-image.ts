/**
 * Pulls the base images of a Dockerfile for `threemaster image build`. Their layers stay in the build cache exactly as
 * they are in the registry.
 */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { namesInMirror } from '../../../node/images/mirrors.ts';
import { type ImageReference, parseReference, withRegistry } from '../../../node/images/reference.ts';
import { ownArchitecture } from '../image-store/architecture.ts';
import { storedCredentials } from '../image-store/docker-config.ts';
import { download, request } from '../image-store/registry-client.ts';
import { pullFromSources } from '../images/image-sources.ts';
import type { PullResponse, PullStep } from '../images/pull-flow.ts';
import type { BuildCache } from './build-cache.ts';
import type { StoredLayer } from './layer-writer.ts';
import type { BuiltImage } from './stage-build.ts';

const { signal } = new AbortController();

/** `registry` is asked first for images of docker.io. Rejects with a message for users. */
export async function pullBase(image: string, registry: string | null, cache: BuildCache): Promise<BuiltImage> {
  const reference = parseReference(withRegistry(image));
  if (reference === null) throw new Error(`${JSON.stringify(image)} is not a valid image name`);
  const source = async (each: ImageReference) => ({ reference: each, credentials: await storedCredentials(each) });
  const near = registry === null ? [] : namesInMirror(reference, { 'docker.io': registry });
  const flow = pullFromSources(await source(reference), await Promise.all(near.map(source)), ownArchitecture);
  const layers = new Map<string, StoredLayer>();
  let next = flow.next();
  while (next.done !== true) next = flow.next(await perform(next.value, cache, layers));
  if (next.value.type === 'failed') throw new Error(next.value.message);
  const { config, layers: digests } = next.value;
  return { config, layers: digests.flatMap((digest) => layers.get(digest) ?? []) };
}

async function perform(step: PullStep, cache: BuildCache, layers: Map<string, StoredLayer>): Promise<PullResponse> {
  if (step.type === 'request') return request(step.request, signal);
  const { diffId } = step;
  const { digest, sizeBytes, mediaType } = step.layer;
  const file = cache.fileOf(digest);
  if (!existsSync(file)) {
    const draft = `${file}.${process.pid}`;
    const reply = await download(step.request, draft, sizeBytes, signal);
    if (reply !== null) return reply;
    const hash = createHash('sha256');
    await pipeline(createReadStream(draft), hash);
    const found = `sha256:${hash.digest('hex')}`;
    if (found !== digest) {
      await rm(draft);
      return { type: 'failed', message: `layer ${digest} is ${found}` };
    }
    await rename(draft, file);
  }
  layers.set(digest, { digest, diffId, sizeBytes, mediaType, file });
  return { type: 'stored' };
}
