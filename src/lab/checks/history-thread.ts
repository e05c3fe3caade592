/** A worker thread of Piscina that checks histories. */
export { judgeHistory, judgeUsedKey } from './core/linearizability/windows.ts';
