/**
 * Ends the current worker thread from within, to imitate `kill -9`. A killed process runs no `exit` listeners, so those
 * that the user's code has added are removed first.
 */

let beforeKill = (): void => {};

/** Skips the listeners that are added from now on, if `isAbrupt` says that the thread has not finished its work. */
export function skipLaterExitListeners(isAbrupt: () => boolean): void {
  // The first access to `process.stdout` adds an `exit` listener that flushes it, which must be among the kept ones.
  void process.stdout;
  const kept = process.listeners('exit');
  beforeKill = (): void => {
    if (!isAbrupt()) return;
    for (const listener of process.listeners('exit')) if (!kept.includes(listener)) process.off('exit', listener);
  };
}

export function killThisThread(): never {
  beforeKill();
  return process.exit();
}
