/**
 * Checks each deletion that a simulated cluster commits: some client must have requested the deletion of this very
 * object, and if that was a controller or another component, it must have had a reason from `deletion-reasons.ts`.
 * `ModelCheck` feeds it the requests and commits, and violations go to a `Claim`, which is one invariant in the
 * verdict.
 */
import { utf8Text } from '../../../base/bytes.ts';
import { finalizersOf, isBeingDeleted, type KubeObject, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import type { Event } from '../../../store/mvcc/event.ts';
import type { KeyValue } from '../../../store/mvcc/key-value.ts';
import type { Claim, Skipped } from './claim.ts';
import type { CommittedLog } from './committed-log.ts';
import { deletionReasons } from './deletion-reasons.ts';
import { Lifetime } from './lifetime.ts';
import { keyOf, prefixOf, type StoredObjects } from './view.ts';
import { componentOf, type Writers } from './writers.ts';

/** A request that may still have its effect. */
interface OpenRequest {
  /** An update can remove the last finalizer. */
  readonly type: 'delete' | 'update';
  /** Null for a user. */
  readonly component: string | null;
  /** Its precondition. */
  readonly uid: string | undefined;
}

/** The API server deletes none of these by itself. */
const onRequestOnly =
  /^\/registry\/(pods|configmaps|secrets|services|serviceaccounts|nodes|namespaces|persistentvolume(claim)?s|(apps|batch|policy)\/\w+)\//;
/** The options of a deletion can replace these. */
const propagationFinalizers = new Set(['orphan', 'foregroundDeletion']);

export class DeletionAudit {
  /** The newest revision at which some clock was wrong. */
  wrongClockRevision = -1;
  readonly #log: CommittedLog;
  readonly #objects: StoredObjects;
  readonly #writers: Writers;
  readonly #claim: Claim;
  /** By the key of the object, or by the prefix of a collection. */
  readonly #open = new Map<string, Set<OpenRequest>>();

  constructor(log: CommittedLog, objects: StoredObjects, writers: Writers, claim: Claim) {
    this.#log = log;
    this.#objects = objects;
    this.#writers = writers;
    this.#claim = claim;
  }

  /** Takes a request. If it can delete, returns the function to call when it can have no further effect. */
  onRequest(request: ResourceRequest): (() => void) | null {
    const { verb, subresource, name, namespace, userAgent, body } = request;
    const deletes = verb.startsWith('delete') || subresource === 'eviction';
    if (!deletes && verb !== 'update' && verb !== 'patch') return null;
    const metadata = { name: verb === 'deletecollection' ? '' : name, namespace };
    const key = keyOf(prefixOf(request), { metadata } as KubeObject);
    const [, uid] = /"preconditions":\{"uid":"([\w-]+)"/.exec(deletes && body ? utf8Text(body.bytes) : '') ?? [];
    const asked: OpenRequest = { type: deletes ? 'delete' : 'update', component: componentOf(userAgent), uid };
    const open = this.#open.get(key) ?? new Set();
    this.#open.set(key, open.add(asked));
    return () => {
      if (open.delete(asked) && open.size === 0) this.#open.delete(key);
    };
  }

  /** Takes a change when it is committed, with the true time. */
  committed({ type, keyValue, previous }: Event, wallMs: number): void {
    const { key, modRevision } = keyValue;
    if (previous === null || !key.startsWith('/registry/')) return;
    // Most changes are updates, and parsing them would take most of the time.
    if (type === 'put' && !this.#requestsFor(key, 'delete').length && !onRequestOnly.test(key)) return;
    const before = this.#objects.of(previous);
    const begins = (type === 'delete' || isBeingDeleted(this.#objects.of(keyValue))) && !isBeingDeleted(before);
    if (!begins && type !== 'delete') return;
    if (this.#writers.bypassesApi) return this.#claim.skip('a client writes objects directly into the store');
    const problem =
      (type === 'delete' ? this.#finalizerProblem(key, before) : null) ??
      (begins ? this.#objection(previous, wallMs) : null);
    if (problem !== null) this.#claim.note(`${key} is deleted at revision ${modRevision}${problem}`);
  }

  #finalizerProblem(key: string, object: KubeObject): string | null {
    const finalizer = finalizersOf(object).find((each) => !propagationFinalizers.has(each));
    const isHeld = finalizer !== undefined && onRequestOnly.test(key) && this.#requestsFor(key, 'update').length === 0;
    return isHeld ? `, although it has the finalizer ${finalizer}` : null;
  }

  #objection(stored: KeyValue, wallMs: number): string | null {
    const object = this.#objects.of(stored);
    const requests = this.#requestsFor(stored.key, 'delete').filter(({ uid = uidOf(object) }) => uid === uidOf(object));
    if (requests.length === 0) return onRequestOnly.test(stored.key) ? ', although no client requested it' : null;
    const components = requests.flatMap(({ component }) => component ?? []);
    if (components.length < requests.length) return null;
    const clock = this.wrongClockRevision < stored.modRevision ? wallMs : null;
    const lifetime = new Lifetime<never>(this.#log, this.#objects, stored, clock);
    const rulings = components.map((component) => this.#rule(component, object, lifetime));
    if (rulings.includes(null)) return null;
    const undecided = rulings.find((ruling) => typeof ruling === 'object');
    if (!undecided) return rulings[0] as string;
    this.#claim.skip(undecided.skipped);
    return null;
  }

  /** Returns the objection to the request of a component, or null. */
  #rule(component: string, { kind }: KubeObject, lifetime: Lifetime<never>): string | Skipped | null {
    if (this.#writers.customized.has(component)) return { skipped: `${component} has your stages or plugins` };
    const rule = deletionReasons.find((each) => each.component === component && ['*', kind].includes(each.kind));
    if (rule === undefined) return ` by ${component}, although it never has a reason to delete a ${kind}`;
    const hasReason = rule.hasReason(lifetime);
    if (hasReason !== false) return hasReason === true ? null : hasReason;
    return lifetime.isComplete
      ? ` by ${component}, although ${rule.objection}`
      : { skipped: 'the object is older than the run' };
  }

  /** A request is for one object, for those of a namespace, or for all of a resource. */
  #requestsFor(key: string, type: OpenRequest['type']): readonly OpenRequest[] {
    return [key, key.replace(/[^/]+$/, ''), key.replace(/[^/]+\/[^/]+$/, '')]
      .flatMap((each) => [...(this.#open.get(each) ?? [])])
      .filter((request) => request.type === type);
  }
}
