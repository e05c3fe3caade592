/** The entry point of the worker thread on which `stress/histories.ts` checks histories for linearizability. */
export { judgeHistory, judgeUsedKey } from './core/linearizability/windows.ts';
