/**
 * The wording of the output of `why`, which explains the state of an object: how it formats durations, names the writer
 * of a change (`you`, `scheduler`), and describes a write (`changed replicas from 2 to 3 of deployment/web`).
 */

import { trimRight } from '../../base/trim-right.ts';
import { isTerminalPhase } from '../../kubernetes/kinds/pod/phase.ts';
import type { FieldChange, RememberedWrite } from '../../kubernetes/protocol/apiserver.ts';
import { referenceOf } from './evidence.ts';

const controllerAgent = 'threemaster-controllers/';
/** The user of a controller from `defineController` is this and its name. */
export const controllerUserPrefix = 'threemaster:controller:';

/** Formats a duration with three digits at most: `0.35 s`, `4.1 s`, `12 s`, `3 min`. */
export function duration(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  if (ms < 10_000) return `${(ms / 1_000).toFixed(1)} s`;
  if (ms < 120_000) return `${Math.round(ms / 1_000)} s`;
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`;
  return `${Math.round(ms / 3_600_000)} h`;
}

/** Returns who made a write: `you`, `deployment controller`, `kubelet node-1`. */
export function writerOf({ user, userAgent }: Pick<RememberedWrite, 'user' | 'userAgent'>, asker: string): string {
  if (user === '') return 'API server';
  if (userAgent.startsWith(controllerAgent)) return controllerName(userAgent.slice(controllerAgent.length));
  if (user.startsWith(controllerUserPrefix)) return controllerName(user.slice(controllerUserPrefix.length));
  if (user === 'system:kube-scheduler') return 'scheduler';
  if (user.startsWith('system:node:')) return `kubelet ${user.slice('system:node:'.length)}`;
  return user === asker ? 'you' : user;
}

/** Returns who recorded an event, in the same words. */
export function reporterOf(reporter: string, host: string): string {
  if (reporter === 'kubelet') return `kubelet ${host}`.trim();
  return reporter === 'default-scheduler' ? 'scheduler' : controllerName(reporter);
}

function controllerName(name: string): string {
  return name.replaceAll('-', ' ');
}

/** Returns what a write did, beginning with a verb. */
export function actionOf(write: RememberedWrite): string {
  const reference = referenceOf(write);
  if (write.action === 'refused')
    return `tried to ${attemptOf(write)} ${reference}, which was refused: ${write.refusal ?? ''}`;
  if (write.action !== 'changed') return `${write.action} ${reference}`;
  if (write.subresource === 'binding') {
    const node = write.changes.find(({ path }) => path === 'spec.nodeName')?.to;
    return node === undefined ? `bound ${reference}` : `chose ${node}`;
  }
  const cordon = write.changes.find(({ path }) => path === 'spec.unschedulable');
  if (cordon !== undefined && write.resource === 'nodes') {
    return `${cordon.to === 'true' ? 'cordoned' : 'uncordoned'} ${reference}`;
  }
  if (asksForDeletion(write)) return `requested deletion of ${reference}`;
  const state = write.resource === 'pods' && write.group === '' ? podState(write.changes) : null;
  if (state !== null) return `reported that ${reference} ${state}`;
  return `changed ${listed(write.changes.map(changeText))} of ${reference}`;
}

/** An object with a grace period or with finalizers is marked first, and removed later. */
export function asksForDeletion({ changes }: RememberedWrite): boolean {
  return changes.some(({ path, to }) => path === 'metadata.deletionTimestamp' && (to ?? null) !== null);
}

/** Returns what a write into the status of a pod says about it. */
function podState(changes: readonly FieldChange[]): string | null {
  const find = (path: string): string | null => changes.find((change) => change.path === path)?.to ?? null;
  const ready = find('status.conditions[Ready].status');
  const phase = find('status.phase');
  const reason = find('status.reason');
  if (isTerminalPhase(phase)) return `has ${phase.toLowerCase()}${reason === null ? '' : ` (${reason})`}`;
  if (find('status.conditions[DisruptionTarget].status') === 'True') {
    return `is being disrupted (${find('status.conditions[DisruptionTarget].reason') ?? 'DisruptionTarget'})`;
  }
  if (ready === 'True') return 'is ready';
  if (phase !== null) return `is ${phase}${ready === 'False' ? ', but not ready' : ''}`;
  return ready === 'False' ? 'is not ready' : null;
}

function changeText({ path, from, to }: FieldChange): string {
  const shown = path
    .replace(/^spec\.template\.spec\.|^(spec|status|metadata)\./, '')
    .replace(/^conditions\[(.+?)\]\.status$/, 'condition $1');
  if (to === undefined) return shown;
  if (to === null) return `${shown} (removed)`;
  return from === null || from === undefined ? `${shown} to ${to}` : `${shown} from ${from} to ${to}`;
}

function listed(texts: readonly string[]): string {
  const shown = texts.slice(0, 3);
  return texts.length > shown.length ? `${shown.join(', ')} and more` : shown.join(', ');
}

/** Returns what a refused request wanted to do: `create`, `evict`. */
export function attemptOf({ verb = 'update', subresource }: RememberedWrite): string {
  if (subresource === 'eviction') return 'evict';
  if (subresource === 'binding') return 'bind';
  return verb === 'update' || verb === 'patch' ? 'change' : verb;
}

/** The parts of messages that say nothing new about the object in question. */
const asides = [
  // The scheduler also says that preemption would not help either.
  / preemption: 0\/\d+ nodes are available: .*$/,
  / in pod \S+\([0-9a-f-]{36}\)/,
  / \(\S+ including waiting\)\. Image size: \d+ bytes/,
];

/** Returns the message of an event or a condition without its asides. */
export function withoutAsides(message: string): string {
  return asides.reduce((text, aside) => text.replace(aside, ''), message);
}

/** Returns a string without a full stop at its end. */
export function trimmed(text: string): string {
  return trimRight(text.trim(), '.');
}

/** Returns a string that begins with a small letter, for the middle of a sentence. */
export function sentence(text: string): string {
  return trimmed(text.slice(0, 1).toLowerCase() + text.slice(1));
}
