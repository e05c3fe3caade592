/** Reads manifests that can also be folders, as `kubectl apply` does with `-f` and `-k`. */

import { quoted } from '../../base/shell-word.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import { badRequest } from '../../kubernetes/api/status-errors.ts';
import type { OperatingSystem } from './environment.ts';
import { isFile, type Manifest, type ManifestReading, parseManifestFile, readManifest } from './manifest.ts';
import { ClusterOptionsError } from './options-error.ts';
import { manifestCharactersMax } from './yaml-file.ts';

const kustomization = /^(kustomization\.ya?ml|Kustomization)$/;
/** Other objects are refused until these exist. The names of files say nothing about that order. */
const firstKinds = ['Namespace', 'CustomResourceDefinition', 'PriorityClass', 'RuntimeClass', 'ServiceAccount'];

/**
 * Resolves with the objects of a manifest or a folder. Rejects like `readManifest`, and with ClusterOptionsError for a
 * folder that cannot be used.
 */
export function readObjects(
  manifest: Manifest,
  os: OperatingSystem | null,
  reading: ManifestReading,
): Promise<readonly AnyObject[]> {
  return os !== null && isFile(manifest) ? objectsAt(manifest, os, reading) : readManifest(manifest, os, reading);
}

/** Does the same as `readObjects`, but rejects an empty manifest, as kubectl does. */
export async function objectsToApply(
  manifest: Manifest,
  os: OperatingSystem | null,
  reading: ManifestReading,
): Promise<readonly AnyObject[]> {
  const objects = await readObjects(manifest, os, reading);
  // A program that computes its objects can have none.
  if (objects.length > 0 || Array.isArray(manifest)) return objects;
  throw badRequest(`no objects passed to apply: ${isFile(manifest) ? manifest : 'the manifest'} is empty`);
}

/** Returns the paths of the manifests directly in a folder, by name. Editors and macOS leave hidden files there. */
export function manifestsIn(folder: string, os: OperatingSystem): readonly string[] {
  return os
    .namesIn(folder)
    .filter((name) => /^[^.].*\.(ya?ml|json)$/i.test(name))
    .toSorted()
    .map((name) => os.joinPath(folder, name))
    .filter((path) => os.fileType(path) !== 'folder');
}

async function objectsAt(
  location: string | URL,
  os: OperatingSystem,
  reading: ManifestReading,
): Promise<readonly AnyObject[]> {
  const path = os.pathOf(location);
  if (os.fileType(path) === 'folder') return objectsInFolder(path, os, reading);
  const isKustomization = kustomization.test(path.split(/[\\/]/).at(-1) ?? '');
  return isKustomization ? kustomized(os.joinPath(path, '..'), os, reading) : readManifest(path, os, reading);
}

async function objectsInFolder(
  folder: string,
  os: OperatingSystem,
  reading: ManifestReading,
): Promise<readonly AnyObject[]> {
  const names = os.namesIn(folder);
  if (names.some((name) => kustomization.test(name))) return kustomized(folder, os, reading);
  if (names.includes('Chart.yaml'))
    throw unrendered(`${folder} is a chart`, `helm template --include-crds ${quoted(folder, os.shell())}`);
  const files = manifestsIn(folder, os);
  if (files.length === 0)
    throw new ClusterOptionsError(`${folder} has no manifests: expected files ending in .yaml or .json`);
  const objects: AnyObject[][] = [];
  for (const file of files)
    objects.push(parseManifestFile(await os.readTextFile(file, manifestCharactersMax), file, reading));
  return objects.flat().toSorted((one, other) => rankOf(one) - rankOf(other));
}

function rankOf({ kind = '' }: AnyObject): number {
  return firstKinds.includes(kind) ? firstKinds.indexOf(kind) : firstKinds.length;
}

async function kustomized(
  folder: string,
  os: OperatingSystem,
  reading: ManifestReading,
): Promise<readonly AnyObject[]> {
  const built = await os.kustomize(folder);
  if (built !== null) return parseManifestFile(built, folder, reading);
  const problem = `${folder} has a kustomization, but neither kustomize nor kubectl is installed`;
  throw unrendered(problem, `kustomize build ${quoted(folder, os.shell())}`);
}

function unrendered(problem: string, command: string): ClusterOptionsError {
  return new ClusterOptionsError(`${problem}; run \`${command} > rendered.yaml\`, and pass that file`);
}
