/**
 * Ends a worker thread only after its child processes. Node.js never waits for the child of a thread that has ended, so
 * that child would stay a zombie until the whole process ends.
 */

/** Each function ends a child of this thread, and resolves when it is gone. */
export const childEnders = new Set<() => Promise<void>>();

/** Ends this thread after these children, and at once if there are none. */
export function exitThread(code?: number): void {
  if (childEnders.size === 0) process.exit(code);
  void Promise.allSettled([...childEnders].map((end) => end())).then(() => process.exit(code));
}
