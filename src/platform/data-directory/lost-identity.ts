/**
 * Reports that an existing cluster has lost its identity file, which has its CA and its tokens, when the cluster
 * starts.
 */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { kubeconfigFileName } from '../../base/data-layout.ts';
import { ClusterOptionsError } from '../../cluster/options/options-error.ts';

/**
 * Warns that the cluster gets a new identity, or throws ClusterOptionsError if the user has not accepted that. The user
 * accepts it by deleting the kubeconfig of the data directory, which is useless without the old identity.
 */
export function reportLostIdentity(file: string, progress: (text: string) => void): void {
  const kubeconfig = join(dirname(file), kubeconfigFileName);
  if (existsSync(kubeconfig)) {
    throw new ClusterOptionsError(
      `${file} is missing. It has the CA and the tokens of the cluster, so put it back from a copy. Or delete ${kubeconfig} and start again: the cluster then keeps its data and gets a new CA and new tokens, and existing kubeconfigs stop working`,
    );
  }
  const message = `${file} was gone, so the cluster has a new CA and new tokens. Existing kubeconfigs no longer work`;
  progress(message);
  process.emitWarning(message);
}
