/** The script of the page. Its default export is what the test receives. */
import { simulatedRoles } from '../../../actors/entries/simulation.ts';
import { Cluster } from '../../../src/cluster/cluster.ts';
import type { ClusterOptions } from '../../../src/index.ts';
import { webPlatform } from '../../../src/platform/web/web-platform.ts';
import { traceHashes } from './scenario.ts';

const platform = webPlatform(simulatedRoles);
const start = (options: ClusterOptions): Promise<Cluster> => Cluster.startOn(platform, options);

export default { hashes: await traceHashes(start), onThreads: await start({}).catch(String) };
