/**
 * The actions that a user can perform on the simulated cluster of the playground. Each `Call` describes one call of the
 * library's `Cluster` API as plain data. So the playground, a shared link and an exported test all do exactly the same.
 */

import {
  accepting,
  argumentProblem,
  type Check,
  exactFields,
  listOf,
  object,
  oneOf,
  text,
  wholeNumber,
} from '../../../../base/argument-checks.ts';
import { planOfEnteredFault } from '../../../../cluster/faults/core/entered-fault.ts';
import type { FaultPlan } from '../../../../cluster/faults/core/plan.ts';
import { healFaultFields } from '../../dashboard/core/commands.ts';
import type { DashboardCommand, HealFault } from '../../dashboard/core/source.ts';
import { playgroundManifestMax } from './limits.ts';

/**
 * The two lock holders of the playground. An exported test uses these names for the variables that hold their locks.
 */
export type Holder = 'ann' | 'bob';

export type Call =
  | { readonly type: 'kill' | 'resume' | 'restart' | 'removeMaster'; readonly member: string }
  | { readonly type: 'pause'; readonly member: string; readonly forMs?: number }
  | { readonly type: 'partition'; readonly groups: readonly (readonly string[])[] }
  | { readonly type: 'heal' | 'addMaster' }
  | HealFault
  | { readonly type: 'faults'; readonly plan: FaultPlan }
  /** With `master`, only the API server of that master is used. */
  | { readonly type: 'apply'; readonly manifest: string; readonly master?: string }
  | { readonly type: 'acquireLock'; readonly holder: Holder; readonly lock: string }
  /** With `fence`, the write is made through the lock of that holder. */
  | { readonly type: 'put'; readonly key: string; readonly value: string; readonly fence?: Holder };

/** A call at a whole millisecond of simulated time. */
export type Action = Call & { readonly atMs: number };

/** An action that has begun. `end` is null until its call has returned or failed. */
export interface Performed {
  readonly action: Action;
  readonly end: { readonly atMs: number; readonly error: string | null } | null;
}

/** The fixed options with which `apply` and `acquireLock` are called. */
export const applyOptions = { validate: 'strict', timeoutMs: 5_000 } as const;
export const lockOptions = { ttlSeconds: 1 } as const;

const member = text('a name such as master-0');
const holder = oneOf('ann', 'bob');
/** A single line could be the path of a file, which an exported test would read. */
const manifest = accepting(
  `YAML of at most ${playgroundManifestMax} characters, with several lines`,
  (value) => typeof value === 'string' && value.length <= playgroundManifestMax && value.includes('\n'),
);

type Fields = Readonly<Record<string, Check>>;
const fieldsOf: Readonly<Record<Call['type'], readonly [required: Fields, optional?: Fields]>> = {
  kill: [{ member }],
  resume: [{ member }],
  restart: [{ member }],
  removeMaster: [{ member }],
  pause: [{ member }, { forMs: wholeNumber(1, 3_600_000) }],
  partition: [{ groups: listOf(listOf(member)) }],
  heal: [{}],
  healFault: [healFaultFields],
  addMaster: [{}],
  faults: [{ plan: object('a fault plan') }],
  apply: [{ manifest }, { master: member }],
  acquireLock: [{ holder, lock: text() }],
  put: [{ key: text(), value: text() }, { fence: holder }],
};

/** Returns what is wrong with a value that should be a call, or null. `name` stands for the value. */
export function callProblem(name: string, value: { readonly type?: unknown }): string | null {
  const type = oneOf(...Object.keys(fieldsOf));
  const unknown = argumentProblem(`${name}.type`, type, value.type);
  if (unknown !== null) return unknown;
  const [required, optional] = fieldsOf[value.type as Call['type']];
  return argumentProblem(name, exactFields({ type, ...required }, optional), value);
}

/** Returns the call for a button of the dashboard. Throws FaultPlanError. */
export function callOf(command: DashboardCommand): Call {
  switch (command.type) {
    case 'injectFault':
      return { type: 'faults', plan: planOfEnteredFault(command) };
    case 'pause':
      return { type: 'pause', member: command.member, ...(command.forMs !== null && { forMs: command.forMs }) };
    case 'addMaster':
      return { type: 'addMaster' };
    default:
      return command;
  }
}

/** Returns a few words for a list of actions. */
export function describeCall(call: Call): string {
  switch (call.type) {
    case 'kill':
    case 'resume':
    case 'restart':
      return `${call.type} ${call.member}`;
    case 'pause':
      return `pause ${call.member}${call.forMs === undefined ? '' : ` for ${call.forMs / 1_000} s`}`;
    case 'removeMaster':
      return `remove ${call.member}`;
    case 'addMaster':
      return 'add a master';
    case 'partition':
      return `cut off ${call.groups.map((group) => group.join(', ')).join(' | ')}`;
    case 'heal':
      return 'heal';
    case 'healFault':
      return `end ${call.fault} ${call.targets.join(', ')}`;
    case 'faults':
      return `inject ${JSON.stringify(call.plan)
        .replace(/^{"steps":|["[\]{}]/g, '')
        .replace(/[:,]/g, '$& ')}`;
    case 'apply':
      return `apply a manifest${call.master === undefined ? '' : ` at ${call.master}`}`;
    case 'acquireLock':
      return `${call.holder} takes the lock ${call.lock}`;
    case 'put':
      return `write "${call.value}" ${call.fence === undefined ? 'without a fence' : `with the fence of ${call.fence}`}`;
  }
}
