/** A worker thread of Piscina for simulated runs. It shares its code with the modules of users' tests. */
export { tryOut } from '../fuzz/try-out.ts';
export { repeat } from '../replay/repeat.ts';
