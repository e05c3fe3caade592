/** The flags of kube-apiserver that concern requests and connections. */
import { goDurationProblem, parseGoDuration } from '../../../base/go-duration.ts';
import { type FlagValues, lastOf } from './read-flags.ts';

export interface ServingFlags {
  readonly requestTimeoutMs?: number;
}

/** The default of `--request-timeout`. No request takes longer here, so a higher limit has no effect. */
const usualRequestTimeoutMs = 60_000;

/** Returns the settings, or the message with which kube-apiserver refuses the flags. */
export function readServingFlags(values: FlagValues): ServingFlags | string {
  const requestTimeoutMs = durationOf(values, 'request-timeout');
  if (typeof requestTimeoutMs === 'string') return requestTimeoutMs;
  return requestTimeoutMs > 0 && requestTimeoutMs <= usualRequestTimeoutMs ? { requestTimeoutMs } : {};
}

/** Returns whether a valid value of `--request-timeout` has no effect. */
export function isIgnoredRequestTimeout(text: string): boolean {
  const timeoutMs = parseGoDuration(text) ?? 0;
  return timeoutMs === 0 || timeoutMs > usualRequestTimeoutMs;
}

/** Returns whole milliseconds, which are 0 without the flag, or a string that says what is wrong. */
function durationOf(values: FlagValues, name: string): number | string {
  const text = lastOf(values, name) ?? '0';
  const problem = goDurationProblem(text);
  if (problem !== null) return `invalid argument ${JSON.stringify(text)} for "--${name}" flag: ${problem}`;
  const durationMs = parseGoDuration(text) ?? 0;
  return durationMs < 0 ? `--${name} can not be negative value` : Math.ceil(durationMs);
}
