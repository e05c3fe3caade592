/** Joins the additions to the lab, and to its clusters. */
import './cluster.ts';
import { labAdditions } from '../lab/common/lab-additions.ts';
import { checkContainer } from '../platform/io/programs/container-check.ts';

labAdditions.provide({
  checkContainer,
  loadClientNetwork: async () => (await import('../simulated-pods/nodejs/client-network.ts')).clientNetwork,
});
