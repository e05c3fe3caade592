/** Joins the additions to the lab, and to its clusters. */
import './cluster.ts';
import { labAdditions } from '../lab/common/lab-additions.ts';
import { checkContainer } from './node-pods/projects/container-check.ts';

labAdditions.provide({
  checkContainer,
  loadClientNetwork: async () => (await import('./node-pods/simulated-nodejs/client-network.ts')).clientNetwork,
});
