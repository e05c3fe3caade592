/**
 * Finds the cause that `why` reports: what keeps an object from its desired state. The search begins at the object and
 * follows the objects that it owns or needs (Deployment, ReplicaSet, pod, node), until one of them shows what is wrong
 * in a condition, an Event or a refused write. So it needs to know little about kinds.
 */

import { parseTimestamp } from '../../base/time.ts';
import { finalizersOf, generationOf, isBeingDeleted, uidOf } from '../../kubernetes/api/object-meta.ts';
import { type Condition, findCondition } from '../../kubernetes/kinds/condition.ts';
import { isTerminalPhase } from '../../kubernetes/kinds/pod/phase.ts';
import type { PodSpec } from '../../kubernetes/kinds/pod/types.ts';
import { exceptionReason } from '../../kubernetes/protocol/contained-exception.ts';
import { raisedConditions, unmetCondition } from './conditions.ts';
import { type Evidence, isSameAddress, type KnownObject, referenceOf } from './evidence.ts';
import { depthMax } from './limits.ts';
import { conditionsOf, join, podProblem, serviceProblem } from './pod-problem.ts';
import { attemptOf, duration, trimmed, writerOf } from './wording.ts';

export interface Problem {
  /** The cause, without a full stop. */
  readonly text: string;
  /** The objects from the one in question to the one that has the cause. */
  readonly path: readonly KnownObject[];
}

interface Finding {
  readonly text: string;
  readonly next: KnownObject | null;
}

const noControllers = 'the controllers have no leader: no master runs them, so nothing reacts to its changes';
/** The finalizers that controllers of the cluster remove. */
const ofControllers = /^(foregroundDeletion|orphan|kubernetes|kubernetes\.io\/.*)$/;
const hungLimitMs = 1_000;

interface Workload {
  readonly replicas?: number;
  readonly paused?: boolean;
  readonly suspend?: boolean;
  readonly unschedulable?: boolean;
}

interface WorkloadStatus {
  readonly observedGeneration?: number;
  readonly phase?: string;
  readonly replicas?: number;
  readonly readyReplicas?: number;
  readonly updatedReplicas?: number;
  readonly desiredNumberScheduled?: number;
  readonly numberReady?: number;
}

/** Returns the cause, or null if nothing is wrong. */
export function problemOf(evidence: Evidence, known: KnownObject): Problem | null {
  const inquiry: Inquiry = { ...evidence, findings: new Map(), visited: new Set(), depth: 0 };
  const found = search(inquiry, known, []) ?? passedProblem(inquiry, known);
  return found === null ? null : { text: found.text, path: found.path };
}

/** One search. Each object is examined once, because it can have several owners, and even own its owner. */
interface Inquiry extends Evidence {
  /** By uid. Null also while the object is being examined. */
  readonly findings: Map<string, Finding | null>;
  /** The uids of the objects whose past was examined. */
  readonly visited: Set<string>;
  /** The number of owners between the object in question and the current one. */
  readonly depth: number;
}

interface Found extends Problem {
  /** The text begins with the name of the object that it is about. */
  readonly isNamed: boolean;
}

function search(evidence: Inquiry, known: KnownObject, former: readonly KnownObject[]): Found | null {
  const path = [...former, known];
  const finding = examine(evidence, known);
  if (finding === null) return null;
  const text = trimmed(finding.text);
  const { next } = finding;
  const isNew = next !== null && path.length < depthMax && !path.some((each) => isSameAddress(each, next));
  const deeper = isNew ? search(evidence, next, path) : null;
  if (deeper === null) return text === '' ? null : { text, path, isNamed: false };
  // A controller often repeats the message that it got.
  if (text.includes(deeper.text)) return { text, path: deeper.path, isNamed: false };
  const inside = deeper.isNamed ? deeper.text : `${referenceOf(next as KnownObject)}: ${deeper.text}`;
  return { text: join(text, inside), path: deeper.path, isNamed: text === '' };
}

function examine(inquiry: Inquiry, known: KnownObject): Finding | null {
  const { findings, depth } = inquiry;
  const uid = uidOf(known.object);
  if (!findings.has(uid) && depth < depthMax) {
    findings.set(uid, null);
    findings.set(uid, findingOf({ ...inquiry, depth: depth + 1 }, known));
  }
  return findings.get(uid) ?? null;
}

function findingOf(evidence: Inquiry, known: KnownObject): Finding | null {
  // A component that throws for this object cannot explain it in any other way. A later write may have fixed it.
  const thrown = evidence
    .eventsAbout(known)
    .findLast(({ reason, lastRevision }) => reason === exceptionReason && lastRevision > known.revision);
  if (thrown !== undefined) return end(thrown.message);
  if (isBeingDeleted(known.object)) return deletionFinding(evidence, known);
  if (known.resource === 'pods' && known.group === '') return podProblem(evidence, known);
  if (known.resource === 'services' && known.group === '') return serviceProblem(evidence, known);
  const { spec = {} } = known.object as { readonly spec?: Workload };
  if (spec.suspend === true) return end('it is suspended');
  if (spec.paused === true && !isUpToDate(known)) return end('its rollout is paused');
  const conditions = conditionsOf(known);
  const lost = missingVolume(evidence, known);
  if (lost !== null) return end(lost);
  const [bad] = raisedConditions(known.kind, conditions);
  const unfinished = isUnfinished(known);
  const child = unfinished ? childFinding(evidence, known) : null;
  if (bad !== undefined) return { text: textOf(bad), next: child?.next ?? null };
  if (spec.unschedulable === true) return end('it is cordoned, so it gets no new pods');
  const started = unfinished ? (idleFinding(evidence, known) ?? child ?? refusalFinding(evidence, known)) : null;
  if (started !== null) return started;
  const last = evidence.eventsAbout(known).at(-1);
  const isNew = unfinished && !isWorkload(known);
  if (last !== undefined && (last.type === 'Warning' || isNew)) return end(join(last.reason, last.message));
  const missing = unmetCondition(known.kind, conditions);
  return missing === undefined ? null : end(textOf(missing));
}

/** A claim can wait for a certain volume. No event says that there is no such volume. */
function missingVolume({ find }: Evidence, { resource, object }: KnownObject): string | null {
  if (resource !== 'persistentvolumeclaims') return null;
  const { volumeName = '' } = (object['spec'] ?? {}) as { readonly volumeName?: string };
  if (volumeName === '' || find('', 'PersistentVolume', '', volumeName) !== undefined) return null;
  return `persistentvolume/${volumeName} does not exist`;
}

/** Returns a past problem of an object that is healthy now: container restarts, or a change that was refused. */
function passedProblem(evidence: Inquiry, known: KnownObject): Problem | null {
  if (evidence.visited.has(uidOf(known.object))) return null;
  evidence.visited.add(uidOf(known.object));
  const refused = lastRefusal(evidence, known);
  if (refused !== null) return { text: refused, path: [known] };
  for (const child of isWorkload(known) ? evidence.ownedBy(known) : []) {
    if (isBeingDeleted(child.object)) continue;
    const problem = child.resource === 'pods' ? search(evidence, child, [known]) : passedProblem(evidence, child);
    if (problem === null || isOver(child)) continue;
    const isNamed = child.resource !== 'pods';
    const path = isNamed ? [known, ...problem.path] : problem.path;
    return { text: isNamed ? problem.text : `${referenceOf(child)}: ${problem.text}`, path };
  }
  const { spec = {} } = known.object as { readonly spec?: Workload };
  return spec.paused === true ? { text: 'its rollout is paused', path: [known] } : null;
}

/** Returns whether a pod has ended, so that another one has its place. */
function isOver({ object }: KnownObject): boolean {
  const { phase = '' } = (object['status'] ?? {}) as { readonly phase?: string };
  return isTerminalPhase(phase);
}

function isUpToDate({ object }: KnownObject): boolean {
  const { spec = {}, status = {} } = object as { readonly spec?: Workload; readonly status?: WorkloadStatus };
  return (status.updatedReplicas ?? 0) >= (spec.replicas ?? 1);
}

/** Returns whether the object says that it does not have what it should have. */
function isUnfinished({ object, kind }: KnownObject): boolean {
  const { spec = {}, status } = object as { readonly spec?: Workload; readonly status?: WorkloadStatus };
  const { observedGeneration, phase, readyReplicas = 0, updatedReplicas, replicas } = status ?? {};
  if (observedGeneration !== undefined && observedGeneration < generationOf(object)) return true;
  if (phase === 'Pending' || phase === 'Terminating' || phase === 'Lost') return true;
  if (typeof spec.replicas === 'number') {
    const isRolling = updatedReplicas !== undefined && updatedReplicas < (replicas ?? 0);
    return readyReplicas < spec.replicas || isRolling || (replicas ?? 0) > spec.replicas;
  }
  if (kind === 'DaemonSet')
    return status === undefined || (status.numberReady ?? 0) < (status.desiredNumberScheduled ?? 0);
  if (kind === 'Job') return findCondition(conditionsOfStatus(status), 'Complete')?.status !== 'True';
  return false;
}

function conditionsOfStatus(status: unknown): readonly Condition[] {
  return (status as { readonly conditions?: readonly Condition[] } | undefined)?.conditions ?? [];
}

/** An object stays until its finalizers are removed, and a pod until its kubelet has stopped it. */
function deletionFinding(evidence: Evidence, known: KnownObject): Finding {
  const { deletionTimestamp = '' } = known.object.metadata;
  const sinceMs = evidence.nowMs - (parseTimestamp(deletionTimestamp) ?? evidence.nowMs);
  const finalizers = finalizersOf(known.object);
  const isIdle = finalizers.every((name) => ofControllers.test(name)) && known.resource !== 'pods';
  if (isIdle && evidence.controllers.type === 'nobody') return end(noControllers);
  const since = sinceMs >= 1_000 ? ` since ${duration(sinceMs)}` : '';
  if (finalizers.length > 0) {
    const names = `the finalizer${finalizers.length === 1 ? '' : 's'} ${finalizers.join(', ')}`;
    const kept = finalizers.includes('foregroundDeletion') ? evidence.ownedBy(known).find(hasFinalizers) : undefined;
    return { text: join(`its deletion waits${since} for ${names}`, usersOf(evidence, known)), next: kept ?? null };
  }
  if (known.resource === 'pods') {
    const { spec = {} } = known.object as { readonly spec?: { readonly nodeName?: string } };
    const node = evidence.find('', 'Node', '', spec.nodeName ?? '');
    if (node !== undefined && findCondition(conditionsOf(node), 'Ready')?.status !== 'True') {
      return { text: `its deletion waits${since} for its kubelet`, next: node };
    }
    const reported = findCondition(conditionsOf(known), 'DisruptionTarget');
    if (reported?.status === 'True') return end(textOf(reported));
    return end(`its deletion waits${since} until its containers have ended`);
  }
  const remaining = raisedConditions(known.kind, conditionsOf(known));
  return end(remaining.map(({ message = '' }) => message).join('; ') || `its deletion is in progress${since}`);
}

/** Names the pods that use a claim, because the claim stays until they have ended. */
function usersOf({ list }: Evidence, { resource, namespace, name }: KnownObject): string {
  if (resource !== 'persistentvolumeclaims') return '';
  const users = list('', 'pods', namespace).filter(({ object }) => {
    const { volumes = [] } = object['spec'] as PodSpec;
    return volumes.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === name);
  });
  return users.length === 0 ? '' : `${users.map(referenceOf).join(', ')} uses it`;
}

function hasFinalizers({ object }: KnownObject): boolean {
  return finalizersOf(object).length > 0;
}

/** Finds an object that was created for this one and is not as it should be. */
function childFinding(evidence: Inquiry, known: KnownObject): Finding | null {
  for (const child of evidence.ownedBy(known)) {
    const problem = search(evidence, child, [known]);
    if (problem !== null) return { text: '', next: child };
  }
  return null;
}

/** Tells whether nobody does the work for this object. */
function idleFinding(evidence: Evidence, known: KnownObject): Finding | null {
  const { controllers, controllerNames } = evidence;
  const wanted = `${known.kind.toLowerCase()}-controller`;
  if (controllers.type === 'disabled') return end('this cluster was started without controllers');
  if (controllers.type === 'nobody') return end(noControllers);
  const isOff =
    controllerNames !== null && !controllerNames.includes(wanted) && known.group !== '' && isWorkload(known);
  if (isOff) return end(`this cluster was started without the ${wanted}`);
  const { status } = known.object as { readonly status?: WorkloadStatus };
  const isSeen = (status?.observedGeneration ?? 0) >= generationOf(known.object);
  const changedMs = evidence.timeOf(known.revision);
  // Jobs do not tell which version their controller has seen.
  if (isSeen || known.group !== 'apps' || changedMs === null) return null;
  const waitedMs = evidence.nowMs - changedMs;
  if (waitedMs < hungLimitMs) return null;
  const where = controllers.type === 'leads' ? ` on ${controllers.master}` : '';
  return end(`the ${wanted.replace('-', ' ')}${where} has not reacted for ${duration(waitedMs)}`);
}

function isWorkload({ group }: KnownObject): boolean {
  return group === 'apps' || group === 'batch';
}

/** Finds a write that a controller wanted to make because of this object, and that was refused. */
function refusalFinding({ writes }: Evidence, known: KnownObject): Finding | null {
  const own = new Set([known.createRevision, known.revision]);
  for (const write of writes) if (isSameAddress(write, known)) own.add(write.revision);
  const refused = writes.findLast(
    ({ action, because }) => action === 'refused' && because.revisions.some((revision) => own.has(revision)),
  );
  return refused === undefined ? null : end(refused.refusal ?? '');
}

/** An object without a problem may not do what its user has last asked for. */
function lastRefusal({ writes, asker }: Evidence, known: KnownObject): string | null {
  const last = writes.findLast((write) => isSameAddress(write, known) && write.revision >= known.createRevision);
  if (last?.action !== 'refused') return null;
  return `${writerOf(last, asker)} tried to ${attemptOf(last)} it, which was refused: ${trimmed(last.refusal ?? '')}`;
}

function textOf({ type, status, reason = '', message = '' }: Condition): string {
  return join(reason === '' ? `${type} is ${status}` : reason, message);
}

function end(text: string): Finding {
  return { text, next: null };
}
