/** Joins the additions to the lab, and to its clusters. */
import { checkServer } from './node-pods/servers/server-check.ts';
import './cluster.ts';
import { labAdditions } from '../lab/common/lab-additions.ts';
import { checkContainer } from './node-pods/projects/container-check.ts';

labAdditions.provide({
  checkContainer: (container, images, isSimulated) => ({
    ...checkContainer(container, images, isSimulated),
    ...checkServer(container, images),
  }),
  loadClientNetwork: async () => (await import('./node-pods/simulated-nodejs/client-network.ts')).clientNetwork,
});
