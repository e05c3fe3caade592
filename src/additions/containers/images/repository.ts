/**
 * One repository of the cluster's built-in image registry (`registry.ts`): its tags, manifests and blobs, and the
 * document that stores them on disk.
 */
import { utf8 } from '../../../base/bytes.ts';
import { isDigest } from '../../../node/images/digest.ts';
import { parseObject } from '../../../node/images/json-object.ts';
import { isRepository, isTag } from '../../../node/images/reference.ts';
import { isMediaType } from './media-types.ts';

export interface StoredManifest {
  readonly mediaType: string;
  readonly sizeBytes: number;
}

export class Repository {
  readonly name: string;
  /** Sizes in bytes by digest. */
  readonly blobs = new Map<string, number>();
  /** Manifests by digest. */
  readonly manifests = new Map<string, StoredManifest>();
  /** Digests of manifests by tag. */
  readonly tags = new Map<string, string>();

  constructor(name: string) {
    this.name = name;
  }

  /** Returns the digest for a tag or a digest. Returns null if there is no such manifest. */
  find(reference: string): string | null {
    const digest = this.tags.get(reference) ?? reference;
    return this.manifests.has(digest) ? digest : null;
  }

  /** Removes a tag, or a manifest with all its tags. Returns false if it does not exist. */
  remove(reference: string): boolean {
    if (this.tags.delete(reference)) return true;
    for (const [tag, digest] of this.tags) if (digest === reference) this.tags.delete(tag);
    return this.manifests.delete(reference);
  }

  /** Returns whether the repository contains a blob or a manifest with this digest. */
  holds(digest: string): boolean {
    return this.blobs.has(digest) || this.manifests.has(digest);
  }

  document(): Uint8Array {
    const { name, blobs, manifests, tags } = this;
    return utf8(JSON.stringify({ name, blobs: [...blobs], manifests: [...manifests], tags: [...tags] }));
  }
}

/** Reads a document. Returns null if it is invalid. Entries are omitted if their blob is no longer on disk. */
export function readRepository(bytes: Uint8Array, hasBlob: (digest: string) => boolean): Repository | null {
  const { name, blobs, manifests, tags } = parseObject(bytes) ?? {};
  if (typeof name !== 'string' || !isRepository(name)) return null;
  const repository = new Repository(name);
  for (const [digest, sizeBytes] of pairs<number>(blobs)) {
    if (hasBlob(digest)) repository.blobs.set(digest, sizeBytes);
  }
  for (const [digest, manifest] of pairs<StoredManifest | null>(manifests)) {
    if (hasBlob(digest) && manifest !== null && isMediaType(manifest.mediaType))
      repository.manifests.set(digest, manifest);
  }
  for (const [tag, digest] of pairs<string>(tags)) {
    if (isTag(tag) && isDigest(digest) && repository.manifests.has(digest)) repository.tags.set(tag, digest);
  }
  return repository;
}

function pairs<Value>(value: unknown): readonly (readonly [string, Value])[] {
  if (!Array.isArray(value)) return [];
  return value.filter(
    (pair): pair is [string, Value] => Array.isArray(pair) && pair.length === 2 && typeof pair[0] === 'string',
  );
}

/** Returns the file name of a repository's document, which is valid on every operating system. */
export function documentNameOf(repository: string): string {
  return `${repository.replaceAll('_', '_u').replaceAll('/', '_s')}.json`;
}
