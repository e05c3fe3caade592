/**
 * Merges the file of `threemaster start --config` into the options of a start. The options in the file count as flags
 * that come before those of the command line.
 */
import type { ClusterOptions } from '../cluster/options/options.ts';
import { nodeEnvironment } from '../platform/cluster/node-system.ts';
import type { StartRequest } from './core/start-request.ts';
import { libraryOptions } from './library-options.ts';
import { savedOptions } from './saved-options.ts';
import type { ServeOrder } from './start.ts';

/**
 * Resolves with the start order, extended by the options in its config file. The name in the file is used if the
 * command line has none (`isUnnamed`). Rejects with ClusterOptionsError.
 */
export async function withConfig(order: ServeOrder, isUnnamed: boolean): Promise<ServeOrder> {
  const { config } = order.request;
  if (config === undefined) return order;
  const { readConfig } = await import('../cluster/options/config-file.ts');
  const requestWith = (written: ClusterOptions): StartRequest => ({ ...written, ...order.request }) as StartRequest;
  const { name = order.name, ...written } = await readConfig(config, nodeEnvironment, (some) =>
    libraryOptions(savedOptions(requestWith(some), undefined), requestWith(some)),
  );
  return { name: isUnnamed ? name : order.name, request: requestWith(written) };
}
