/**
 * The entry points that the lab's worker threads offer for running simulated tests. A user's test module that is loaded
 * on such a thread shares this instance of the lab's code.
 */
import { holdGlobals } from '../platform/nodejs/scopes/simulated-globals.ts';
import { containTests } from './user-code/stray-errors.ts';

export { runDesign } from './designs/compare-designs.ts';
export { recordOnThread as recordTrial } from './replay/quiet-runs.ts';

containTests();
holdGlobals();
