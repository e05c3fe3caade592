/** The error for invalid options and arguments of a cluster, and a helper that throws it if a check fails. */
import { argumentProblem, type Check } from '../../base/argument-checks.ts';

/** An invalid option. The message says in one line what is allowed. */
export class ClusterOptionsError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'ClusterOptionsError';
  }
}

/** Throws ClusterOptionsError if the value of an option fails the check. */
export function requireOption(name: string, check: Check, value: unknown): void {
  const message = argumentProblem(name, check, value);
  if (message !== null) throw new ClusterOptionsError(message);
}
