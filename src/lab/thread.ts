/** A worker thread of Piscina for simulated trials. It shares its code with the modules of users' tests. */

export { runDesign } from './designs/compare-designs.ts';
export { recordTrial } from './engine/recorded-trial.ts';
