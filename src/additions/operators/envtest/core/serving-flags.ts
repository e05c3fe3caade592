/** The flags of kube-apiserver that concern requests and connections. */
import { goDurationProblem, parseGoDuration } from '../../../../base/go-duration.ts';
import { type FlagValues, lastOf } from './read-flags.ts';

export interface ServingFlags {
  readonly requestTimeoutMs?: number;
  readonly shutdownDelayMs?: number;
  readonly goawayChance?: number;
}

/** The default of `--request-timeout`. No request takes longer here, so a higher limit has no effect. */
const usualRequestTimeoutMs = 60_000;

/** Returns the settings, or the message with which kube-apiserver refuses the flags. */
export function readServingFlags(values: FlagValues): ServingFlags | string {
  const requestTimeoutMs = durationOf(values, 'request-timeout');
  if (typeof requestTimeoutMs === 'string') return requestTimeoutMs;
  const shutdownDelayMs = durationOf(values, 'shutdown-delay-duration');
  if (typeof shutdownDelayMs === 'string') return shutdownDelayMs;
  const chance = lastOf(values, 'goaway-chance') ?? '0';
  if (!/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(chance)) {
    const text = JSON.stringify(chance);
    return `invalid argument ${text} for "--goaway-chance" flag: strconv.ParseFloat: parsing ${text}: invalid syntax`;
  }
  const goawayChance = Number(chance);
  if (goawayChance < 0 || goawayChance > 0.02) return '--goaway-chance can not be less than 0 or greater than 0.02';
  return {
    ...(requestTimeoutMs > 0 && requestTimeoutMs <= usualRequestTimeoutMs && { requestTimeoutMs }),
    ...(shutdownDelayMs > 0 && { shutdownDelayMs }),
    ...(goawayChance > 0 && { goawayChance }),
  };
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
