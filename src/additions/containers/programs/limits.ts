/**
 * The limits and timeouts for containers that run real programs, under the runtimes `worker`, `process` and
 * `containers`.
 */

/** Processes of one program. If it has more, it is killed as a fork bomb. */
export const processesMax = 256;
/** How often the memory and the processes of programs are checked. */
export const processCheckMs = 100;
/** If a thread does not report its memory within this time, the last value is used. */
export const measureWaitMs = 100;
/** The size of a file from which a container gets variables. */
export const volumeFileBytesMax = 1024 * 1024;
/** The size of /etc/passwd and /etc/group of an image. */
export const accountsBytesMax = 4 * 1024 * 1024;
/** The time in which a killed thread can end by itself. */
export const killWaitMs = 200;
/** How long a fault waits for a thread that does not yield. */
export const faultWaitMs = 2_000;
/** Memory that the containers of one pod can share, in bytes. */
export const sharedMemoryBytesMax = 64 * 1024 * 1024;
/** The minimum heap of a worker in MiB, even if its limit is lower, because a thread cannot start with less. */
export const workerHeapMbMin = 16;
/** Symbolic links in a path, as in Linux. */
export const linksMax = 40;
/** Nested folders that are open at the same time while a volume is searched. */
export const openFoldersMax = 256;

/** A worker whose module blocks, or waits at its top level, counts as started after this time. */
export const firstTurnWaitMs = 2_000;
/** The input that a terminal accepts before its program reads it. */
export const typeaheadBytesMax = 64 * 1024;
