import { shown as shownValue } from '../../../base/argument-checks.ts';

/** An invalid fault plan. The message gives the location, the expected form and the actual value. */
export class FaultPlanError extends Error {
  /** The location in the plan, such as `steps[2].for`. Empty for the plan as a whole. */
  readonly path: string;
  /** A description of the expected value. */
  readonly expected: string;
  /** A description of the actual value. */
  readonly came: string;

  constructor(path: string, expected: string, came: string) {
    super(`invalid fault plan: ${path === '' ? '' : `${path}: `}expected ${expected}, but got ${came}`);
    this.name = 'FaultPlanError';
    this.path = path;
    this.expected = expected;
    this.came = came;
  }
}

/** Returns a value in the form for error messages. Long values are cut. */
export function shown(value: unknown): string {
  return value === undefined ? 'nothing' : shownValue(value);
}
