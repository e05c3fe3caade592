/** A worker thread of Piscina for simulated trials. It shares its code with the modules of users' tests. */

export { recordTrial } from './engine/recorded-trial.ts';
export { runDesign } from './measurements/compare-designs.ts';
