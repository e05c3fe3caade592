/**
 * Builds the timeline that `why` prints for an object. Its steps are the writes of the object, the writes that caused
 * them, back to a user's edit, and the Events about the object.
 */
import { parseTimestamp } from '../../base/time.ts';
import { ownerReferencesOf } from '../../kubernetes/api/object-meta.ts';
import type { RememberedWrite } from '../../kubernetes/protocol/apiserver.ts';
import {
  type Evidence,
  isSameAddress,
  type KnownObject,
  type ObjectAddress,
  type ObjectEvent,
  referenceOf,
} from './evidence.ts';
import { indirectCausesMax } from './limits.ts';
import { actionOf, reporterOf, sentence, withoutAsides, writerOf } from './wording.ts';

export interface Step {
  /** Milliseconds of the wall clock. */
  readonly wallMs: number;
  /** Null if it is not known. */
  readonly who: string | null;
  readonly what: string;
  /** The object that the step concerns, such as `pod/web-1`. */
  readonly object: string;
  /** The revision that the step led to; null for events. */
  readonly revision: number | null;
  /** The revisions that the step was a reaction to. */
  readonly because: readonly number[];
  /** What the step had waited for; null if it followed at once, or if that is not known. */
  readonly after: string | null;
}

/** The `after` of a step that a timer triggered, such as the end of a grace period. */
export const afterTimer = 'a wait';
const forgotten = 'before the retained history begins';
/** The creation can be in the memory of an API server that does not respond. */
const unheard = 'but no reachable API server has a record of it';
/** Events that repeat what the writes say. */
const repeated: ReadonlySet<string> = new Set([
  'Scheduled',
  'SuccessfulCreate',
  'SuccessfulDelete',
  'ScalingReplicaSet',
  'AddedInterface',
]);
/** The conditions of a pod that are a step of their own. */
const tellingStatus = /^status\.(phase|reason|conditions\[(Ready|DisruptionTarget)\]\.status)$/;

/** Returns the steps in their order. `objects`: the object in question, and those that have the cause. */
export function stepsOf(evidence: Evidence, address: ObjectAddress, objects: readonly KnownObject[]): readonly Step[] {
  const own = evidence.writes.filter((write) => isOwn(write, address, objects));
  const chosen = new Set(own.filter(isTelling));
  // The loop also visits the writes that it adds.
  for (const write of chosen) for (const cause of causesOf(evidence, write)) chosen.add(cause);
  const shown = new Set([...chosen].map(({ revision }) => revision));
  const lost = objects.filter(
    (known) => !own.some((write) => write.action === 'created' && isSameAddress(write, known)),
  );
  const inOrder = [
    ...Array.from(chosen, (write) => ({ revision: write.revision, step: stepOfWrite(evidence, write, shown) })),
    ...lost.map((known) => ({ revision: known.createRevision, step: lostStep(evidence, known) })),
  ].sort((left, right) => left.revision - right.revision);
  const steps: Step[] = [];
  for (const { step } of inOrder) {
    // A creationTimestamp is rounded down to seconds, so it can lie before the step that precedes the creation.
    const earliestMs = step.who === null ? (steps.at(-1)?.wallMs ?? 0) : 0;
    steps.push(step.wallMs < earliestMs ? { ...step, wallMs: earliestMs } : step);
  }
  for (const known of objects) {
    for (const reported of summed(evidence.eventsAbout(known))) steps.push(stepOfEvent(evidence, known, reported));
  }
  return steps.sort((left, right) => left.wallMs - right.wallMs);
}

/** Combines events that differ only in names and numbers, such as the attempts to create one pod after another. */
function summed(events: readonly ObjectEvent[]): readonly ObjectEvent[] {
  const found = new Map<string, ObjectEvent>();
  for (const reported of events) {
    if (repeated.has(reported.reason)) continue;
    const key = `${reported.reporter} ${reported.reason} ${reported.message.replace(/"[^"]*"|\d+/g, '')}`;
    const former = found.get(key);
    found.set(key, former === undefined ? reported : { ...former, count: former.count + reported.count });
  }
  return [...found.values()];
}

/** Returns whether a write concerns one of the objects, and not an earlier object of the same name. */
function isOwn(write: RememberedWrite, address: ObjectAddress, objects: readonly KnownObject[]): boolean {
  const known = objects.find((each) => isSameAddress(each, write));
  if (known === undefined) return isSameAddress(address, write);
  return write.revision >= known.createRevision;
}

function isTelling(write: RememberedWrite): boolean {
  return !isStatus(write) || write.changes.some(({ path }) => tellingStatus.test(path));
}

function isStatus({ action, subresource, changes }: RememberedWrite): boolean {
  if (action !== 'changed') return false;
  return subresource === 'status' || changes.every(({ path }) => path.startsWith('status.'));
}

/**
 * Returns the writes that a write was a reaction to. A change of a status only counts if there is no other cause: most
 * of them are consequences themselves. Kubelets react to the pod, which the other steps show.
 */
function causesOf({ writeAt }: Evidence, write: RememberedWrite): readonly RememberedWrite[] {
  if (isStatus(write) && write.user.startsWith('system:node:')) return [];
  const revisions = write.because.revisions.toSorted((left, right) => left - right);
  const causes = revisions.flatMap((revision) => writeAt(revision) ?? []);
  const edits = causes.filter((cause) => !isStatus(cause));
  return edits.length > 0 ? edits : causes.filter((cause) => !isSameAddress(cause, write)).slice(0, 1);
}

/** `shown`: the revisions that have a step of their own. */
function stepOfWrite(evidence: Evidence, write: RememberedWrite, shown: ReadonlySet<number>): Step {
  const { revision, action, because } = write;
  return {
    wallMs: (action === 'refused' ? null : evidence.timeOf(revision)) ?? write.wallMs,
    who: writerOf(write, evidence.asker),
    what: actionOf(write),
    object: referenceOf(write),
    revision: action === 'refused' ? null : revision,
    because: causesShown(evidence, write, shown),
    after:
      because.failure !== undefined ? `an error: ${because.failure}` : because.hasWaited === true ? afterTimer : null,
  };
}

/**
 * Returns the causes that the steps show. A cause without a step is replaced by its own causes. If there are none,
 * returns the first cause that nobody remembers.
 */
function causesShown({ writeAt }: Evidence, { revision, because }: RememberedWrite, shown: ReadonlySet<number>) {
  const found = new Set<number>();
  const forgotten = new Set<number>();
  const seen = new Set([0, revision]);
  const follow = (causes: readonly number[]): void => {
    for (const cause of causes) {
      if (seen.has(cause) || cause > revision) continue;
      seen.add(cause);
      const write = writeAt(cause);
      if (shown.has(cause)) found.add(cause);
      else if (write === undefined) forgotten.add(cause);
      else if (seen.size < indirectCausesMax) follow(write.because.revisions);
    }
  };
  follow(because.revisions);
  return found.size > 0 ? [...found].sort((left, right) => left - right) : [...forgotten].slice(0, 1);
}

/** Says that an object exists, and that nobody remembers its creation. */
function lostStep(evidence: Evidence, known: KnownObject): Step {
  const { creationTimestamp = '' } = known.object.metadata;
  const [owner] = ownerReferencesOf(known.object);
  const of = owner === undefined ? '' : ` for ${owner.kind.toLowerCase()}/${owner.name}`;
  return {
    wallMs: evidence.timeOf(known.createRevision) ?? parseTimestamp(creationTimestamp) ?? 0,
    who: null,
    what: `${referenceOf(known)} was created${of}, ${evidence.silent.length === 0 ? forgotten : unheard}`,
    object: referenceOf(known),
    revision: known.createRevision,
    because: [],
    after: null,
  };
}

function stepOfEvent(evidence: Evidence, known: KnownObject, reported: ObjectEvent): Step {
  const { reason, message, reporter, host, count } = reported;
  const said = sentence(withoutAsides(message));
  const text = reason === 'FailedScheduling' ? `found no node: ${said}` : said;
  return {
    wallMs: eventTime(evidence, known, reported),
    who: reporterOf(reporter, host),
    what: count > 1 ? `${text} (${count} times)` : text,
    object: referenceOf(known),
    revision: null,
    because: [],
    after: null,
  };
}

/**
 * Returns when an event began. Components record events some time after they have happened, and their clocks can be
 * wrong, so the time lies between the creation of the object and the arrival of the event.
 */
export function eventTime(evidence: Evidence, known: KnownObject, { firstRevision, firstWallMs }: ObjectEvent): number {
  const arrivedMs = evidence.timeOf(firstRevision);
  const createdMs = evidence.timeOf(known.createRevision) ?? 0;
  return Math.max(createdMs, Math.min(firstWallMs ?? Number.POSITIVE_INFINITY, arrivedMs ?? firstWallMs ?? 0));
}
