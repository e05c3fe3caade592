/** The actors of simulated clusters. This bundle runs on the thread of the user's program. */
export { switchBugs } from '../../src/base/bugs.ts';
export { simulatedRoles } from './simulated-roles.ts';
