/** Makes the code of a start warm, by starting clusters that nobody uses. Only their threads remain. */
import { Cluster } from '../../cluster/cluster.ts';
import { holdWorkers } from '../../threads/spare-workers.ts';
import { defaults } from '../start.ts';

/** Further rounds make a start no faster. */
const rounds = 2;

export async function warmUp(): Promise<void> {
  holdWorkers();
  for (let round = 0; round < rounds; round += 1) {
    const cluster = await Cluster.start({ name: 'standby', ...defaults });
    await cluster.stop();
  }
}
