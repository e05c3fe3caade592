/** The functions of the thread for simulated trials. It shares their code with the modules of users' tests. */
import { holdGlobals } from '../platform/nodejs/scopes/simulated-globals.ts';
import { containTests } from './user-code/stray-errors.ts';

export { runDesign } from './designs/compare-designs.ts';
export { recordTrial } from './engine/recorded-trial.ts';

containTests();
holdGlobals();
