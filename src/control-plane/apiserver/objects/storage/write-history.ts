/**
 * An in-memory history of one API server's recent writes: who made each one, which earlier revisions caused it, and
 * which writes were refused. `why`, which explains the state of an object, builds its chain of causes from the
 * histories of all API servers. None of this is stored, so it is lost when the API server restarts.
 */

import { must } from '../../../../base/assert.ts';
import { RingBuffer } from '../../../../base/ring-buffer.ts';
import type { Mutable } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { hasConfidentialValues, redactedMessage, withoutPatchedObject } from '../../../../kubernetes/api/redaction.ts';
import type { Status, StatusError } from '../../../../kubernetes/api/status.ts';
import type { ResourceInfo } from '../../../../kubernetes/kinds/registry.ts';
import type {
  FieldChange,
  RecallRequest,
  RememberedWrite,
  WriteCause,
} from '../../../../kubernetes/protocol/apiserver.ts';
import type { CacheEntry } from '../cache/cache-entry.ts';
import { bodyOf, type Call } from '../calls/call.ts';
import { fieldChanges } from '../changes/field-changes.ts';
import { momentsRememberedMax, refusalsRememberedMax, sharedChangesMax, writesRememberedMax } from '../limits.ts';

/** A write that is about to be sent to the store. */
export interface WriteAttempt {
  readonly info: ResourceInfo;
  readonly previous: CacheEntry | null;
  readonly next: AnyObject | null;
  /** The request that led to the write; absent for writes that the API server makes itself. */
  readonly origin?: Call;
}

/** A write whose revision and time are not known yet. */
export type WriteDraft = Mutable<RememberedWrite>;

interface Moment {
  readonly revision: number;
  readonly wallMs: number;
}

const refusalLengthMax = 1_000;
/** A revision that arrives this long after it was written has been held up. */
const lateArrivalMs = 500;
const nothing: WriteCause = { revisions: [] };

export class WriteHistory {
  readonly #writes = new RingBuffer<RememberedWrite>(writesRememberedMax);
  readonly #refusals = new RingBuffer<RememberedWrite>(refusalsRememberedMax);
  readonly #changes = new Map<string, FieldChange>();
  readonly #moments = new RingBuffer<Moment>(momentsRememberedMax);

  /** Notes the time at which all changes up to `revision` had arrived. */
  passed(revision: number, wallMs: number): void {
    if (this.#moments.isFull()) this.#moments.shift();
    this.#moments.push({ revision, wallMs });
  }

  /**
   * Returns when a revision arrived at this API server; null if that is not remembered. `writtenMs` is the time of the
   * write according to another API server. It is used instead if it falls into a gap without any arrivals, as when this
   * master was cut off. Otherwise it is ignored, because the other clock can be wrong.
   */
  timeOf(revision: number, writtenMs: number = Number.POSITIVE_INFINITY): number | null {
    const first = this.#moments.at(0);
    if (first === undefined || revision <= first.revision) return null;
    let low = 0;
    let high = this.#moments.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#moments.at(middle) as Moment).revision < revision) low = middle + 1;
      else high = middle;
    }
    const found = this.#moments.at(low) as Moment;
    if (found.revision < revision) return null;
    const lateMs = found.wallMs - lateArrivalMs;
    if (writtenMs >= lateMs) return found.wallMs;
    while (low > 0 && (this.#moments.at(low) as Moment).wallMs >= lateMs) low -= 1;
    return writtenMs >= (this.#moments.at(low) as Moment).wallMs - lateArrivalMs ? writtenMs : found.wallMs;
  }

  /** Remembers a write that the store has accepted. */
  remember(draft: WriteDraft, revision: number, wallMs: number): void {
    if (this.#writes.isFull()) this.#writes.shift();
    draft.revision = revision;
    draft.wallMs = wallMs;
    draft.changes = draft.changes.map((change) => this.#shared(change));
    this.#writes.push(draft);
  }

  /** Returns an equal change that is known already. Most writes make the same few changes, so this saves memory. */
  #shared(change: FieldChange): FieldChange {
    const { path, from, to } = change;
    const key = `${path} ${from} ${to}`;
    const known = this.#changes.get(key);
    if (known !== undefined) return known;
    if (this.#changes.size >= sharedChangesMax) this.#changes.clear();
    this.#changes.set(key, change);
    return change;
  }

  /** Remembers a write that was refused. `revision`: the last one that this API server knew. */
  refused(call: Call, { status }: StatusError, revision: number, wallMs: number): void {
    const { info } = call.served;
    if (isFrequent(info)) return;
    const refusal = hasConfidentialValues(info) ? redactedMessage(status) : refusalOf(withoutPatchedObject(status));
    if (this.#refusals.isFull()) this.#refusals.shift();
    this.#refusals.push({
      revision,
      wallMs,
      action: 'refused',
      group: info.group,
      resource: info.resource,
      namespace: info.isNamespaced ? call.request.namespace : '',
      name: call.request.name === '' ? nameInBody(call) : call.request.name,
      subresource: call.request.subresource,
      user: call.user.name,
      userAgent: call.request.userAgent,
      changes: [],
      because: call.request.because ?? nothing,
      refusal: refusal.slice(0, refusalLengthMax),
      verb: call.request.verb,
    });
  }

  recall({ revisions, objects }: RecallRequest): readonly RememberedWrite[] {
    const wanted = new Set(revisions);
    const keys = new Set(objects);
    const writes = [...this.#writes, ...this.#refusals].filter(
      (write) => (write.action !== 'refused' && wanted.has(write.revision)) || keys.has(writeKey(write)),
    );
    const found = new Set(writes);
    const reactions = [...this.#refusals].filter(
      (write) => !found.has(write) && write.because.revisions.some((revision) => wanted.has(revision)),
    );
    return [...writes, ...reactions];
  }
}

/** Describes a write for the history. Returns null if it is not worth remembering, such as the heartbeat of a node. */
export function draftOf({ info, previous, next, origin }: WriteAttempt): WriteDraft | null {
  if (isFrequent(info)) return null;
  const changes = next === null || previous === null ? [] : fieldChanges(previous.object, next);
  if (info.resource === 'nodes' && next !== null && previous !== null && changes.length === 0) return null;
  const { metadata } = must(next ?? previous?.object, 'a write has an object');
  const { userAgent = '', subresource = '', because } = origin?.request ?? {};
  // One object literal without spreads, because this code runs for every write.
  return {
    revision: 0,
    wallMs: 0,
    action: next === null ? 'deleted' : previous === null ? 'created' : 'changed',
    group: info.group,
    resource: info.resource,
    namespace: metadata.namespace ?? '',
    name: metadata.name ?? '',
    subresource,
    user: origin?.user.name ?? '',
    userAgent,
    changes,
    because: because ?? nothing,
  };
}

/** Returns the key of an object in a RecallRequest. */
export function writeKey({
  group,
  resource,
  namespace,
  name,
}: Pick<RememberedWrite, 'group' | 'resource' | 'namespace' | 'name'>): string {
  return `${group}/${resource}/${namespace}/${name}`;
}

/** Returns the message of a refusal, with the causes that the message does not contain. */
function refusalOf({ message = '', reason = '', details }: Status): string {
  const causes = (details?.causes ?? [])
    .map((cause) => cause.message ?? '')
    .filter((cause) => !message.includes(cause));
  return [message === '' ? reason : message, ...causes].join(' ');
}

/** Returns the name of an object that was to be created; empty if the body has none. */
function nameInBody(call: Call): string {
  try {
    const { metadata } = bodyOf(call) as {
      readonly metadata?: { readonly name?: unknown; readonly generateName?: unknown };
    };
    return String(metadata?.name ?? metadata?.generateName ?? '');
  } catch {
    return '';
  }
}

function isFrequent({ group, resource }: ResourceInfo): boolean {
  return resource === 'leases' || resource === 'events' || group === 'events.k8s.io';
}
