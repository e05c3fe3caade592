/** Reports each assertion that fails, at the moment of its failure, and so even if its error is caught later. */
import { AssertionError } from 'node:assert';
import { type Restore, redefine, replace, restoreAll } from './patch.ts';

/** Calls `onFailure` in the scope of the assertion, with an error that is still being constructed. */
export function followAssertions(onFailure: (error: Error) => void): Restore {
  const { captureStackTrace } = Error;
  // The errors of Chai, and so those of Vitest, capture their stack with this call.
  function capture(error: object, above: Parameters<typeof captureStackTrace>[1] = capture): void {
    captureStackTrace(error, above);
    if (error instanceof Error && error.constructor.name === 'AssertionError') onFailure(error);
  }
  // The constructor of Node.js assigns this property.
  function set(this: Error, value: boolean): void {
    Object.defineProperty(this, 'generatedMessage', { value, configurable: true, enumerable: true, writable: true });
    onFailure(this);
  }
  const restores = [
    replace(Error, 'captureStackTrace', capture),
    redefine(AssertionError.prototype, 'generatedMessage', { get: () => undefined, set, enumerable: false }),
  ];
  return () => restoreAll(restores);
}
