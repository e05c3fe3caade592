/** Checks each deletion of an object: somebody has asked for this very object, and a component had a reason. */
import { utf8Text } from '../../../base/bytes.ts';
import { isBeingDeleted, type KubeObject, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import type { Event } from '../../../store/mvcc/event.ts';
import type { KeyValue } from '../../../store/mvcc/key-value.ts';
import type { CommittedLog } from './committed-log.ts';
import { deletionReasons } from './deletion-reasons.ts';
import { Lifetime } from './lifetime.ts';
import { keyOf, prefixOf, type StoredObjects } from './view.ts';

/** A request to delete that may still have its effect. */
interface OpenDeletion {
  readonly component: string;
  /** Its precondition. */
  readonly uid: string | undefined;
}

/** The API server deletes none of these by itself. */
const audited = /^\/registry\/(pods|configmaps|secrets|services|persistentvolume(claim)?s|(apps|batch|policy)\/\w+)\//;

export class DeletionAudit {
  /** Becomes false when a client goes past the API servers, and writes objects into the store. */
  seesAllRequests = true;
  /** Components with stages or plugins of the user, which have reasons of their own. */
  readonly customized = new Set<string>();
  readonly #log: CommittedLog;
  readonly #objects: StoredObjects;
  /** By the key of the object, or by the prefix of a collection. */
  readonly #open = new Map<string, Set<OpenDeletion>>();

  constructor(log: CommittedLog, objects: StoredObjects) {
    this.#log = log;
    this.#objects = objects;
  }

  /** Takes a request. If it deletes, returns the function to call when it can have no further effect. */
  asked(request: ResourceRequest): (() => void) | null {
    const { verb, subresource, name, namespace, userAgent, body } = request;
    if (!verb.startsWith('delete') && subresource !== 'eviction') return null;
    const metadata = { name: verb === 'deletecollection' ? '' : name, namespace };
    const key = keyOf(prefixOf(request), { metadata } as KubeObject);
    const [, uid] = /"preconditions":\{"uid":"([\w-]+)"/.exec(body === null ? '' : utf8Text(body.bytes)) ?? [];
    const deletion = { component: userAgent.replace(/^threemaster-controllers\/|\/v[\d.]+$/, ''), uid };
    const open = this.#open.get(key) ?? new Set();
    this.#open.set(key, open.add(deletion));
    return () => {
      if (open.delete(deletion) && open.size === 0) this.#open.delete(key);
    };
  }

  /** Takes a committed change. Returns what is wrong with it, or null. */
  committed({ type, keyValue, previous }: Event): string | null {
    const { key, modRevision } = keyValue;
    const [prefix] = audited.exec(key) ?? [];
    if (prefix === undefined || previous === null || previous.createRevision <= this.#log.base) return null;
    const begins =
      (type === 'delete' || isBeingDeleted(this.#objects.of(keyValue))) && !isBeingDeleted(this.#objects.of(previous));
    const problem = begins && this.seesAllRequests ? this.#objection(previous, prefix) : null;
    return problem && `${key} is deleted at revision ${modRevision}${problem}`;
  }

  #objection(stored: KeyValue, prefix: string): string | null {
    const incarnation = new Lifetime<never>(this.#log, this.#objects, stored);
    const object = this.#objects.of(stored);
    const requests = [stored.key, stored.key.replace(/[^/]+$/, ''), prefix]
      .flatMap((key) => [...(this.#open.get(key) ?? [])])
      .filter(({ uid }) => uid === undefined || uid === uidOf(object));
    const rules = requests.map(({ component }) =>
      deletionReasons.find((rule) => rule.component === component && ['*', object.kind].includes(rule.kind)),
    );
    if (rules.some((rule) => rule === undefined || this.customized.has(rule.component) || rule.hasReason(incarnation)))
      return null;
    const [rule] = rules;
    return rule === undefined
      ? ', although no client requested it'
      : ` by ${rule.component}, although ${rule.objection}`;
  }
}
