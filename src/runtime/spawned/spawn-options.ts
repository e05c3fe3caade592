/** The options that `cluster.spawn` and an actor's `context.spawn` have in common. */
import { type Check, exactFields, numberFrom, numberWithin, oneOf, shown } from '../../base/argument-checks.ts';
import { restartByDefault, type Supervision } from '../actor/supervision.ts';

export interface ChildOptions<Args = unknown> {
  /** The value of `context.args` in the actor. It is copied like a message. */
  readonly args?: Args;
  /**
   * The supervision strategy after a crash. The default is `restart`; pass an object to tune its backoff and limits.
   */
  readonly supervision?: 'restart' | 'stop' | 'escalate' | RestartOptions;
  /**
   * The name of a thread that the actor shares with all actors that give the same name and live on the same `member`.
   * Default: a child runs on its parent's thread, and any other actor has a thread of its own.
   */
  readonly thread?: string;
}

export interface RestartOptions {
  /** The delay of the first restart. It doubles with each crash. Default: 20. */
  readonly backoffMinMs?: number;
  /** Default: 5,000. */
  readonly backoffMaxMs?: number;
  /** The randomized fraction of the delay, from 0 to 1. Default: 0.2. */
  readonly jitter?: number;
  /** The delay is reset to its minimum once an incarnation has run for this long. Default: 30,000. */
  readonly resetAfterMs?: number;
  /**
   * After more restarts than this within `windowMs`, the crash of a child is escalated, and a top-level actor
   * stays down. Default: 10.
   */
  readonly restartsMax?: number;
  /** Default: 60,000. */
  readonly windowMs?: number;
}

const policyName = oneOf('restart', 'stop', 'escalate');
const atLeastZero = numberFrom(0);
const restarts = exactFields(
  {},
  {
    backoffMinMs: atLeastZero,
    backoffMaxMs: atLeastZero,
    jitter: numberWithin('a probability from 0 to 1', { minimum: 0, maximum: 1 }),
    resetAfterMs: atLeastZero,
    restartsMax: atLeastZero,
    windowMs: atLeastZero,
  },
);
export const supervisionCheck: Check = (value) => (typeof value === 'object' ? restarts : policyName)(value);

/** Returns why `name` cannot be the name of an actor or a thread, or null. */
export function nameProblem(what: 'an actor' | 'a thread', name: string): string | null {
  if (/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(name)) return null;
  const tooLong = name.length > 63 ? `, and can have at most 63 characters, not ${name.length}` : '';
  return `the name of ${what} must consist of lower-case letters, digits and hyphens, not ${shown(name)}${tooLong}`;
}

export function policyOf(supervision: ChildOptions['supervision'] = 'restart'): Supervision {
  if (supervision === 'restart') return restartByDefault;
  if (typeof supervision === 'string') return { type: supervision };
  const given = Object.entries(supervision).filter(([, value]) => value !== undefined);
  return { ...restartByDefault, ...Object.fromEntries(given) };
}

/** The cluster restarts an actor that escalates, which must not override a limit that the user has set. */
export function topLevelPolicyOf(supervision: ChildOptions['supervision']): Supervision {
  const policy = policyOf(supervision);
  const hasLimit = typeof supervision === 'object' && (supervision.restartsMax ?? supervision.windowMs) !== undefined;
  return hasLimit && policy.type === 'restart' ? { stopsAtLimit: true, ...policy } : policy;
}

/**
 * Returns the name of the thread that the actors with the option `thread` share. A thread lives on one member, so each
 * member has its own. The dot sets these names apart from those of actors and members.
 */
export function sharedThreadName(thread: string, member = 'thread'): string {
  return `${member}.${thread}`;
}
