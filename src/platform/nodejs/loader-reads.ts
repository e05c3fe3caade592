/**
 * Marks file system calls as coming from a module loader, as opposed to the program. A container that runs on a worker
 * thread can only see its own project. The loader is exempt, so that it can find code elsewhere on the machine, such as
 * another package of the same workspace.
 */
let depth = 0;

/** Returns a function whose synchronous file calls count as those of a loader. */
export function asLoader<Args extends unknown[], Result>(work: (...args: Args) => Result): (...args: Args) => Result {
  return (...args) => {
    depth += 1;
    try {
      return work(...args);
    } finally {
      depth -= 1;
    }
  };
}

export function isLoading(): boolean {
  return depth > 0;
}
