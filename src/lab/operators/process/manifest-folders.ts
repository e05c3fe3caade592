/** Reads manifests that can also be folders, as `kubectl apply` does with `-f` and `-k`. */

import { execFile } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { type Manifest, parseManifest, readManifest } from '../../../cluster/options/manifest.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import { nodeSystem } from '../../../platform/cluster/node-system.ts';
import { typedWord } from '../../../platform/system/user-shell.ts';

const kustomization = /^(kustomization\.ya?ml|Kustomization)$/;
const builders = [
  ['kustomize', 'build'],
  ['kubectl', 'kustomize'],
] as const;

/** Rejects like `readManifest`, and with ClusterOptionsError for a folder that cannot be used. */
export async function readObjects(manifests: readonly Manifest[]): Promise<readonly AnyObject[]> {
  return (await Promise.all(manifests.map(objectsAt))).flat();
}

async function objectsAt(manifest: Manifest): Promise<readonly AnyObject[]> {
  const path = manifest instanceof URL && manifest.protocol === 'file:' ? fileURLToPath(manifest) : manifest;
  if (typeof path !== 'string') return readManifest(manifest, nodeSystem);
  if (kustomization.test(basename(path))) return kustomized(dirname(path));
  const names = await readdir(path).catch(() => null);
  if (names === null) return readManifest(manifest, nodeSystem);
  if (names.some((name) => kustomization.test(name))) return kustomized(path);
  if (names.includes('Chart.yaml'))
    throw unrendered(`${path} is a chart`, `helm template --include-crds ${typedWord(path)}`);
  const files = names.filter((name) => /\.(ya?ml|json)$/.test(name)).toSorted();
  if (files.length === 0)
    throw new ClusterOptionsError(`${path} has no manifests: expected files ending in .yaml or .json`);
  return readObjects(files.map((name) => join(path, name)));
}

async function kustomized(folder: string): Promise<readonly AnyObject[]> {
  for (const [program, verb] of builders) {
    const built = await promisify(execFile)(program, [verb, folder], { maxBuffer: 256 * 1024 * 1024 }).catch(
      ({ code, message }: NodeJS.ErrnoException) =>
        code === 'ENOENT' ? null : Promise.reject(new ClusterOptionsError(message.trim())),
    );
    if (built !== null) return parseManifest(built.stdout);
  }
  const problem = `${folder} has a kustomization, but neither kustomize nor kubectl is installed`;
  throw unrendered(problem, `kustomize build ${typedWord(folder)}`);
}

function unrendered(problem: string, command: string): ClusterOptionsError {
  return new ClusterOptionsError(`${problem}; run \`${command} > rendered.yaml\`, and pass that file`);
}
