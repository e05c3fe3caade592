/**
 * The protocol between the CLI and the control server of a running cluster (../control-server.ts), and the parser of
 * its commands. Each command and each response is one JSON object. Only the cluster's own user can reach the server,
 * but its input is checked like any input from outside.
 */
import { type RecoveryOptions } from '../../cluster/reports/core/recovery-report.ts';

/** An action on a member or one of its parts. */
type MemberAction = 'kill' | 'pause' | 'resume' | 'restart';

/** A disturbance of the messages in one direction, in the form that `cluster.disturb` takes. */
export interface LinkDisturbance {
  readonly from: string;
  readonly to: string;
  readonly drop?: number;
  readonly delayMinMs?: number;
  readonly delayMaxMs?: number;
  readonly duplicate?: number;
  readonly reorder?: number;
}

export type ControlCommand =
  /** `rollouts`: the response also has the workloads whose rollout is not complete. */
  | { readonly type: 'status'; readonly rollouts?: true }
  /**
   * The response explains the state of an object, such as `pod/web`. Null: the namespace `default`, and all steps that
   * are known.
   */
  | {
      readonly type: 'why';
      readonly object: string;
      readonly namespace: string | null;
      readonly sinceMs: number | null;
    }
  | { readonly type: Exclude<MemberAction, 'pause'>; readonly member: string }
  /** `forMs` is null for a pause until `resume`. */
  | { readonly type: 'pause'; readonly member: string; readonly forMs: number | null }
  /** `forMs` is null for a slowdown until `resume`. */
  | {
      readonly type: 'slow';
      readonly member: string;
      readonly runMs: number;
      readonly ofMs: number;
      readonly forMs: number | null;
    }
  /** The response has the tree of the `actors` at or below `path`. Null: all actors. */
  | { readonly type: 'actors'; readonly path: string | null }
  | { readonly type: 'partition'; readonly groups: readonly (readonly string[])[] }
  | { readonly type: 'disturb'; readonly rules: readonly LinkDisturbance[] }
  | { readonly type: 'heal' }
  /** The response has the name of the new master, as `member`. */
  | { readonly type: 'addMaster'; readonly learner?: true }
  | { readonly type: 'promoteMaster' | 'removeMaster'; readonly member: string }
  /** The response is a `RecoveryReport`. */
  | { readonly type: 'recover'; readonly options?: RecoveryOptions }
  /** `group` is null for a node without a group. The response has the name of the node, as `member`. */
  | { readonly type: 'addNode'; readonly group: string | null }
  | { readonly type: 'removeNode'; readonly member: string }
  /**
   * The cluster checks the plan. The response is the report of the plan, after all faults have ended. If the client
   * disconnects, the plan ends.
   */
  | { readonly type: 'runFaults'; readonly plan: object }
  /** The same for one fault, as people type it: `fields` are strings such as `for=3s`. */
  | { readonly type: 'injectFault'; readonly kind: string; readonly target: string; readonly fields: readonly string[] }
  /** The response is a line of `LockEvent` at each change. The lock is held while the client is connected. */
  | {
      readonly type: 'holdLock';
      readonly lock: string;
      readonly ttlSeconds: number;
      readonly waits: boolean;
      readonly renewals?: true;
    }
  /** The response has the address of the page. `port` is null for any port. */
  | { readonly type: 'dashboard'; readonly port: number | null }
  /** The response has the URL of the API for other machines, and a token with which they can join. */
  | { readonly type: 'joinToken' }
  /** `path` is absolute. The response has the number of keys and their revision. */
  | { readonly type: 'saveSnapshot'; readonly path: string }
  /** The response is a `Pong`. It needs nothing but the main thread, so it comes at once. */
  | { readonly type: 'ping' }
  | { readonly type: 'stop' };

export interface Pong {
  /** Why the cluster cannot serve other commands now, and what to do about it. */
  readonly obstacle?: string;
}

/** The commands that correspond to a command of the command line. */
export type PlainCommand = Exclude<
  ControlCommand,
  { readonly type: 'runFaults' | 'injectFault' | 'holdLock' | 'ping' }
>;

/** `taken` is sent only if the client does not want to wait. After `held`, only `lost` can follow. */
export type LockEvent =
  /** Nobody else can get the lock within `validMs`. With `renewals`, this comes again after each renewal. */
  | { readonly type: 'held'; readonly validMs?: number }
  | { readonly type: 'taken' | 'lost' }
  | { readonly type: 'failed'; readonly message: string };

export type ParsedControlCommand =
  | { readonly type: 'command'; readonly command: ControlCommand }
  | { readonly type: 'malformed'; readonly message: string };

/** The path of the control address. */
export const controlPath = '/control';
/** The largest body, in bytes. */
export const controlBodyMax = 64 * 1024;

/** Parses the body of a request. */
export function parseControlCommand(text: string): ParsedControlCommand {
  let tree: unknown;
  try {
    tree = JSON.parse(text);
  } catch {
    return malformed('expected a JSON object');
  }
  if (typeof tree !== 'object' || tree === null) return malformed('expected a JSON object');
  return parseFields(tree as Record<string, unknown>);
}

function parseFields(fields: Record<string, unknown>): ParsedControlCommand {
  const { type, member, groups, rules, group = null, rollouts, learner } = fields;
  const { plan, port = null, path, lock, ttlSeconds, waits = true } = fields;
  switch (type) {
    case 'status':
      return { type: 'command', command: rollouts === true ? { type, rollouts } : { type } };
    case 'why':
      return parseWhy(fields);
    case 'recover':
      // The cluster checks the options.
      return { type: 'command', command: { type, options: fields['options'] ?? {} } };
    case 'injectFault':
      return parseFault(fields);
    case 'addMaster':
      return { type: 'command', command: learner === true ? { type, learner } : { type } };
    case 'heal':
    case 'joinToken':
    case 'ping':
    case 'stop':
      return { type: 'command', command: { type } };
    case 'kill':
    case 'resume':
    case 'restart':
    case 'promoteMaster':
    case 'removeMaster':
    case 'removeNode':
      return isText(member) ? { type: 'command', command: { type, member } } : malformed('member must be a name');
    case 'pause':
    case 'slow':
      return parseHold(type, fields);
    case 'actors':
      return { type: 'command', command: { type, path: isText(path) ? path : null } };
    case 'partition':
      return isGroups(groups)
        ? { type: 'command', command: { type, groups } }
        : malformed('groups must be lists of names');
    case 'disturb':
      return isRules(rules)
        ? { type: 'command', command: { type, rules } }
        : malformed('each rule must have the names from and to, and numbers for its faults');
    case 'saveSnapshot':
      return isText(path) && /^(?:\/|\\\\|[a-z]:[\\/])/i.test(path)
        ? { type: 'command', command: { type, path } }
        : malformed('path must be an absolute path');
    case 'runFaults':
      return typeof plan === 'object' && plan !== null
        ? { type: 'command', command: { type, plan } }
        : malformed('plan must be an object');
    case 'holdLock':
      return isText(lock) && isTtl(ttlSeconds) && typeof waits === 'boolean'
        ? {
            type: 'command',
            command: { type, lock, ttlSeconds, waits, ...(fields['renewals'] === true && { renewals: true }) },
          }
        : malformed('lock must be a name, and ttlSeconds a positive integer');
    case 'dashboard':
      return port === null || (typeof port === 'number' && Number.isInteger(port) && port > 0 && port < 65_536)
        ? { type: 'command', command: { type, port } }
        : malformed('port must be a number from 1 to 65535');
    case 'addNode':
      return group === null || isText(group)
        ? { type: 'command', command: { type, group } }
        : malformed('group must be a name');
    default:
      return malformed(`unknown command ${JSON.stringify(type)}`);
  }
}

function parseHold(
  type: 'pause' | 'slow',
  { member, forMs = null, runMs, ofMs }: Record<string, unknown>,
): ParsedControlCommand {
  if (!isText(member)) return malformed('member must be a name');
  if (forMs !== null && !isPositive(forMs)) return malformed('forMs must be greater than zero');
  if (type === 'pause') return { type: 'command', command: { type, member, forMs } };
  if (!isPositive(runMs) || !isPositive(ofMs)) return malformed('runMs and ofMs must be greater than zero');
  return { type: 'command', command: { type, member, runMs, ofMs, forMs } };
}

function parseFault({ kind, target, fields }: Record<string, unknown>): ParsedControlCommand {
  return isText(kind) && isText(target) && Array.isArray(fields) && fields.every(isText)
    ? { type: 'command', command: { type: 'injectFault', kind, target, fields } }
    : malformed('kind and target must be strings, and fields a list of strings such as for=3s');
}

function parseWhy({ object, namespace = null, sinceMs = null }: Record<string, unknown>): ParsedControlCommand {
  if (!isText(object)) return malformed('object must be a reference such as pod/web');
  if (namespace !== null && !isText(namespace)) return malformed('namespace must be a name');
  if (sinceMs !== null && !isPositive(sinceMs)) return malformed('sinceMs must be greater than zero');
  return { type: 'command', command: { type: 'why', object, namespace, sinceMs } };
}

function malformed(message: string): ParsedControlCommand {
  return { type: 'malformed', message };
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

function isPositive(value: unknown): value is number {
  return typeof value === 'number' && value > 0;
}

function isTtl(value: unknown): value is number {
  return isPositive(value) && Number.isInteger(value);
}

function isGroups(value: unknown): value is readonly (readonly string[])[] {
  return (
    Array.isArray(value) && value.every((group) => Array.isArray(group) && group.length > 0 && group.every(isText))
  );
}

const troubles: ReadonlySet<string> = new Set(['drop', 'delayMinMs', 'delayMaxMs', 'duplicate', 'reorder']);

function isRules(value: unknown): value is readonly LinkDisturbance[] {
  return Array.isArray(value) && value.every(isRule);
}

function isRule(value: unknown): value is LinkDisturbance {
  if (typeof value !== 'object' || value === null) return false;
  const { from, to, ...trouble } = value as Record<string, unknown>;
  const isTrouble = ([name, amount]: readonly [string, unknown]): boolean =>
    troubles.has(name) && typeof amount === 'number' && amount >= 0;
  return isText(from) && isText(to) && Object.entries(trouble).every(isTrouble);
}
