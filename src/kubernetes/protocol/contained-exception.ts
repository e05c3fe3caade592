/**
 * How controllers, the scheduler and kubelets report an exception that they have contained to one object. It is always
 * a bug, so it is logged as an error, which the lab treats like a crash. Users see a Warning event.
 */
import type { Effect } from '../../runtime/actor/effect.ts';
import { describeError } from '../../runtime/actor/thrown.ts';

export const exceptionLogMessage = 'an exception occurred while processing an object';
export const exceptionReason = 'InternalError';

interface ExceptionEvent {
  readonly type: 'Warning';
  readonly reason: string;
  readonly message: string;
  readonly fieldPath: '';
}

/** Assertions can quote whole objects. */
const errorLengthMax = 500;

/** Returns the log entry, with the stack. `key` names the object or the work. */
export function exceptionLog(key: string, error: unknown): Effect {
  return { type: 'log', level: 'error', message: exceptionLogMessage, fields: { key, error: describeError(error) } };
}

/** Returns the event for the object. `component` is such as `scheduler`. */
export function exceptionEvent(component: string, error: unknown): ExceptionEvent {
  const { name, message } = describeError(error);
  const advice = 'This is a bug in Threemaster: report it with the stack from the log, and change or delete the object';
  return {
    type: 'Warning',
    reason: exceptionReason,
    message: `the ${component} threw ${name}: ${message.slice(0, errorLengthMax)}. It retries with backoff. ${advice}`,
    fieldPath: '',
  };
}
