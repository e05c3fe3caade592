/**
 * Tells the file calls of a module loader from those of the program. In the thread of a container, only a loader can
 * find code on the machine outside of the project, such as a package of the same workspace.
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
