/** The roles of simulated masters that can have known bugs. */
export { switchBugs } from '../../../src/base/bugs.ts';
export { simulatedRoles } from '../../cluster/fabric/simulated-roles.ts';
