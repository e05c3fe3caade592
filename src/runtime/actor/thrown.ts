/** Errors as plain data, so that they can travel between threads. */

export interface ThrownError {
  readonly name: string;
  readonly message: string;
  readonly stack: string;
  readonly code?: string | number;
  readonly cause?: ThrownError;
}

/** Causes can form a circle. */
const causesMax = 8;

export function describeError(error: unknown, causes = causesMax): ThrownError {
  if (!(error instanceof Error)) return { name: 'Error', message: String(error), stack: '' };
  const { name, message, stack = '', cause, code } = error as Error & { readonly code?: unknown };
  return {
    name,
    message,
    stack,
    ...(typeof code === 'string' || typeof code === 'number' ? { code } : {}),
    ...(cause === undefined || causes === 0 ? {} : { cause: describeError(cause, causes - 1) }),
  };
}

/** Returns an Error with the name, message and stack of the original, but not with its class. */
export function reviveError({ message, cause, ...fields }: ThrownError): Error {
  return Object.assign(new Error(message, cause === undefined ? {} : { cause: reviveError(cause) }), fields);
}
