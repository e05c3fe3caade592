/**
 * Assertions. They stay on in production: a broken invariant must stop its actor at once, before it damages the state
 * of others. The host of the actor catches an `InvariantError`, and the supervision decides what follows. Only
 * controllers, the scheduler and kubelets catch it themselves, to keep it to one object.
 */

/** A bug: an assumption of the code was wrong. `details` contains the values. */
export class InvariantError extends Error {
  readonly details: Readonly<Record<string, unknown>>;

  constructor(message: string, details: Readonly<Record<string, unknown>> = {}) {
    super(Object.keys(details).length === 0 ? message : `${message} ${describeDetails(details)}`);
    this.name = 'InvariantError';
    this.details = details;
  }
}

/**
 * Throws InvariantError if `condition` is false. `details` is created at each call, so keep it cheap in frequent code.
 */
export function assert(
  condition: boolean,
  message: string,
  details?: Readonly<Record<string, unknown>>,
): asserts condition {
  if (!condition) throw new InvariantError(message, details);
}

/** Returns `value`. Throws InvariantError if it is absent. */
export function must<T>(value: T | undefined | null, message: string): T {
  if (value === undefined || value === null) throw new InvariantError(message);
  return value;
}

/** Marks a branch that the type checker proves unreachable. Throws InvariantError if it is reached nevertheless. */
export function unreachable(value: never): never {
  throw new InvariantError('unreachable value', { value });
}

function describeDetails(details: Readonly<Record<string, unknown>>): string {
  return JSON.stringify(details, (_key, value: unknown) => (typeof value === 'bigint' ? `${value}n` : value));
}
