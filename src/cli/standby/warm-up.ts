/**
 * Warms up the standby process of `threemaster prewarm`, so that the code of a start is loaded and compiled before a
 * command needs it.
 */
import { Cluster } from '../../platform/cluster/node-platform.ts';
import { holdWorkers } from '../../platform/threads/spare-workers.ts';
import { parse } from '../run-command.ts';
import { defaults } from '../saved-options.ts';

/** Starts and stops a cluster that nobody uses. Only its threads remain. A second one would make a start no faster. */
export async function warmUp(): Promise<void> {
  parse(['start']);
  await import('../demo/cluster.ts');
  holdWorkers();
  const cluster = await Cluster.start({ name: 'standby', ...defaults });
  await cluster.stop();
}
