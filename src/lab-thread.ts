/** A worker thread of Piscina for simulated trials. Static imports would be compiled before the cache is enabled. */
import { enableCompileCache } from './platform/nodejs/compile-cache.ts';

enableCompileCache();

await import('./additions/lab.ts');
export const { recordTrial, runDesign } = await import('./lab/thread-tasks.ts');
