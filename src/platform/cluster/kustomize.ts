/** Renders a kustomization folder to YAML with the `kustomize` or `kubectl` that the user has installed. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { ClusterOptionsError } from '../../cluster/options/options-error.ts';

const builders = [
  ['kustomize', 'build'],
  ['kubectl', 'kustomize'],
] as const;

/** Resolves with the rendered manifests, or with null if neither program is installed. */
export async function kustomize(folder: string): Promise<string | null> {
  for (const [program, verb] of builders) {
    const built = await promisify(execFile)(program, [verb, folder], { maxBuffer: 256 * 1024 * 1024 }).catch(
      ({ code, message }: NodeJS.ErrnoException) =>
        code === 'ENOENT' ? null : Promise.reject(new ClusterOptionsError(message.trim())),
    );
    if (built !== null) return built.stdout;
  }
  return null;
}
