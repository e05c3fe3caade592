/**
 * Reads and applies the manifests of the option `apply`. They are read before the cluster starts, so that an invalid
 * one is reported without the delay of a start.
 */
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import { StatusError } from '../../kubernetes/api/status.ts';
import type { ApiClient } from '../api/api-client.ts';
import type { Environment } from '../options/environment.ts';
import { isFile, type Manifest, warnsOfDuplicates } from '../options/manifest.ts';
import { objectsToApply } from '../options/manifest-folders.ts';
import { ClusterOptionsError } from '../options/options-error.ts';

export interface StartManifest {
  /** The path, or the place in the option. */
  readonly name: string;
  readonly objects: readonly AnyObject[];
}

/** Rejects with ClusterOptionsError. */
export async function readStartManifests(
  manifests: readonly Manifest[],
  environment: Environment,
): Promise<readonly StartManifest[]> {
  const read: StartManifest[] = [];
  // kubectl accepts duplicate keys, so rendered charts often have some.
  const reading = warnsOfDuplicates(environment);
  for (const [index, manifest] of manifests.entries()) {
    const objects = await objectsToApply(manifest, environment.os, reading).catch((cause: Error) => {
      throw new ClusterOptionsError(`apply: ${cause.message}`, { cause });
    });
    read.push({ name: isFile(manifest) ? String(manifest) : `apply[${index}]`, objects });
  }
  return read;
}

/** Applies the objects in order, as strictly as kubectl does. Rejects with ClusterOptionsError if one is refused. */
export async function applyStartManifests(
  manifests: readonly StartManifest[],
  api: ApiClient,
  progress: (text: string) => void,
): Promise<void> {
  for (const { name, objects } of manifests) {
    for (const object of objects) {
      await api.apply(object).catch((cause: unknown) => {
        throw cause instanceof StatusError ? new ClusterOptionsError(cause.message, { cause }) : cause;
      });
    }
    progress(`applied ${objects.length} ${objects.length === 1 ? 'object' : 'objects'} of ${name}`);
  }
}
