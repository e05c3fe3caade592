/** Ends a worker thread from within. A killed process runs no `exit` listener, so those of the user must not run. */

let beforeKill = (): void => {};

/** Skips the listeners that are added from now on, if `isAbrupt` says that the thread has not finished its work. */
export function skipLaterExitListeners(isAbrupt: () => boolean): void {
  // With its first use, the output gets a listener that flushes it.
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
