/**
 * The client that one reconcile of a user's controller gets. It notes what the caches must show before the object is
 * reconciled again (src/control-plane/work-loop/revision-barrier.ts), and which changes its writes react to.
 */
import {
  object as anObject,
  either,
  number,
  oneOf,
  optional,
  options as optionsOf,
  text,
} from '../../../base/argument-checks.ts';
import { generatedName } from '../../../control-plane/controllers/generated-name.ts';
import { repeatsMax, retryPauseMs } from '../../../control-plane/controllers/limits.ts';
import { type Requirement, requirementsOf } from '../../../control-plane/work-loop/revision-barrier.ts';
import type { ActorPatchOptions, ActorReference } from '../../../kubernetes/actor-api/actor-api.ts';
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import type { TypedObject } from '../../../kubernetes/api/kubernetes-object.ts';
import {
  controllerOf,
  controllerReference,
  type KubeObject,
  namespaceOf,
  objectKey,
} from '../../../kubernetes/api/object-meta.ts';
import { type Status, statusErrorOf } from '../../../kubernetes/api/status.ts';
import { badRequest, isConflict, isNotFound } from '../../../kubernetes/api/status-errors.ts';
import { isOutcomeUnknown } from '../../../kubernetes/api/store-failures.ts';
import type { RequestSubject } from '../../../kubernetes/client/api-client.ts';
import type { NamedResource } from '../../../kubernetes/client/find-kind.ts';
import {
  argumentChecks,
  namespaceIn,
  type Operation,
  type OperationOptions,
  subjectOf,
} from '../../../kubernetes/client/operations.ts';
import type { WriteCause } from '../../../kubernetes/protocol/apiserver.ts';
import { callOptions, checkCalls, rejects, textOptions, throws } from '../../../runtime/spawned/checked-calls.ts';
import type { ControllerApi } from './controller-types.ts';
import type { TermClient } from './term-client.ts';

export class ReconcileApi implements ControllerApi {
  readonly #client: TermClient;
  readonly #object: KubeObject;
  readonly #because: WriteCause;
  readonly #isFinalizing: boolean;
  readonly #requirements: Requirement[] = [];
  readonly #pending = new Set<Promise<unknown>>();
  /** True once it has written the reconciled object, whose cached version is then outdated. */
  #hasWrittenObject = false;
  #isClosed = false;

  constructor(client: TermClient, object: KubeObject, because: WriteCause, isFinalizing: boolean) {
    this.#isFinalizing = isFinalizing;
    this.#client = client;
    this.#object = object;
    this.#because = because;
  }

  /**
   * Refuses further calls, and resolves with what the caches must show once all earlier ones have ended. Calls can
   * outlast a reconcile, for example if another one in a `Promise.all` has failed.
   */
  static async close(api: ReconcileApi): Promise<readonly Requirement[]> {
    api.#isClosed = true;
    while (api.#pending.size > 0) await Promise.allSettled(api.#pending);
    return api.#requirements;
  }

  get<T>(reference: string, options: ActorReference = {}): Promise<T> {
    return this.#perform({ type: 'get', target: reference }, options);
  }

  async list<T>(resource: string, options: ActorReference = {}): Promise<T[]> {
    const { namespace = namespaceOf(this.#object) } = options;
    return (await this.#perform<{ items: T[] }>({ type: 'list', target: resource }, { ...options, namespace })).items;
  }

  create<T>(object: TypedObject): Promise<T> {
    return this.#perform({ type: 'create', target: object }, {});
  }

  apply<T>(object: TypedObject): Promise<T> {
    return this.#perform({ type: 'apply', target: object, fieldManager: this.#client.name }, {});
  }

  update<T extends TypedObject>(object: T): Promise<T> {
    return this.#perform({ type: 'update', target: object }, {});
  }

  async updateStatus<T extends TypedObject>(object: T, status: unknown): Promise<T> {
    const updated = { ...object, status };
    // Most reconciles find the status as they would write it.
    if (!this.#hasWrittenObject && equalJson(updated, this.#object)) return updated;
    this.#hasWrittenObject = true;
    try {
      return await this.#perform<T>({ type: 'update', target: updated }, { subresource: 'status' });
    } catch (error) {
      if (!isNotFound(error)) throw error;
      const advice = 'if the object exists, its CRD needs `subresources: { status: {} }`';
      const { status: refusal } = error as { status: Status };
      throw statusErrorOf({ ...refusal, message: `${refusal.message}; ${advice}` });
    }
  }

  patch<T>(reference: string, patch: object, options: ActorPatchOptions = {}): Promise<T> {
    return this.#perform({ type: 'patch', target: reference, patch }, options);
  }

  async delete(object: TypedObject | string, options: Parameters<ControllerApi['delete']>[1] = {}): Promise<boolean> {
    const { namespace, resourceVersion, propagationPolicy = 'Background', gracePeriodSeconds } = options;
    const uid = typeof object === 'string' ? undefined : (object as KubeObject).metadata?.uid;
    const body = { preconditions: { uid, resourceVersion }, propagationPolicy, gracePeriodSeconds };
    try {
      await this.#perform({ type: 'delete', target: object }, { body, ...(namespace !== undefined && { namespace }) });
      return true;
    } catch (error) {
      const isReplaced = isConflict(error) && /\bUID\b/.test((error as Error).message);
      if (isNotFound(error) || isReplaced) return false;
      throw error;
    }
  }

  recordEvent(type: 'Normal' | 'Warning', reason: string, message: string): void {
    this.#client.recordEvent({ object: this.#object, type, reason, message });
  }

  #perform<T>(operation: Operation, options: OperationOptions): Promise<T> {
    if (this.#isClosed)
      return Promise.reject(
        badRequest(`the reconcile of ${objectKey(this.#object)} has ended: await each call of api`),
      );
    const namespace = options.namespace ?? (namespaceOf(this.#object) || 'default');
    return this.#awaited(this.#call(operation, { ...options, namespace })) as Promise<T>;
  }

  /** Makes `close` wait for some work. */
  #awaited<T>(work: Promise<T>): Promise<T> {
    this.#pending.add(work);
    return work.finally(() => this.#pending.delete(work));
  }

  async #call(given: Operation, options: OperationOptions): Promise<KubeObject> {
    const client = this.#client;
    const found = await client.find(given);
    const operation = given.type === 'create' || given.type === 'apply' ? await this.#completed(given, found) : given;
    const subject = subjectOf(operation, options, found, client.random);
    const isRead = given.type === 'get' || given.type === 'list';
    const name = subject.name ?? (operation.target as TypedObject).metadata?.name ?? '';
    this.#hasWrittenObject ||= !isRead && found.info.kind === this.#object.kind && name === this.#object.metadata.name;
    const reply = await client.send(isRead ? subject : { because: this.#because, fence: client.fence, ...subject });
    if (!isRead && client.hasCache(found.info)) {
      // A cache that has not even seen an object would count it as gone.
      if (
        given.type === 'delete' &&
        typeof given.target === 'object' &&
        (given.target as KubeObject).metadata?.resourceVersion
      )
        this.#require({ ...subject, name, verb: 'update' }, given.target as KubeObject);
      if (reply.type === 'done') this.#require({ ...subject, name }, reply.object);
      else if (isOutcomeUnknown(reply.status) || given.type === 'delete') {
        // The caller gets its error at once. This rejects only when the term is over.
        this.#awaited(this.#requireCurrent({ ...subject, name })).catch(() => {});
      }
    }
    if (reply.type === 'refused') throw statusErrorOf(reply.status);
    return reply.object;
  }

  /** Adds the owner of a child, and the name for a `generateName`, with which a retry cannot create a second object. */
  async #completed<Write extends Operation & { readonly target: TypedObject }>(
    write: Write,
    { info }: NamedResource,
  ): Promise<Write> {
    const metadata = { ...(write.target as KubeObject).metadata };
    if (write.type === 'create' && !metadata.name && typeof metadata.generateName === 'string')
      metadata.name = generatedName(metadata.generateName, this.#client.random);
    if (this.#client.kinds.isOwned(info) && metadata.ownerReferences === undefined) {
      const home = namespaceOf(this.#object);
      if (home !== '' && namespaceIn(info, metadata.namespace ?? home) !== home)
        throw badRequest(
          `${this.#object.kind} ${objectKey(this.#object)} cannot own a ${info.kind} outside its namespace: pass ownerReferences: [], and delete the ${info.kind} in a finalizer`,
        );
      const place = {
        namespace: namespaceIn(info, metadata.namespace ?? (home || 'default')),
        name: metadata.name ?? '',
      };
      this.#requireOwnable(info.kind, write.type === 'apply' ? await this.#current(info, place) : undefined);
      metadata.ownerReferences = [controllerReference(this.#object)];
    }
    return { ...write, target: { ...(write.target as TypedObject), metadata } };
  }

  /** Throws if a child would be deleted with the reconciled object, although nobody has asked for that. */
  #requireOwnable(kind: string, existing: KubeObject | undefined): void {
    const owner = `${this.#object.kind} ${objectKey(this.#object)}`;
    if (existing === undefined && this.#isFinalizing)
      throw badRequest(`a new ${kind} would be deleted with ${owner}: pass ownerReferences: [] to keep it`);
    if (existing !== undefined && controllerOf(existing)?.uid !== this.#object.metadata.uid)
      throw badRequest(
        `${kind} ${objectKey(existing)} exists, and does not belong to ${owner}: choose another name, or pass ownerReferences, which is empty to change it without owning it`,
      );
  }

  /** Asks the API for an object that is not in the cache, because the cache can lag or have a selector. */
  async #current(
    resource: NamedResource['info'],
    { namespace, name }: { readonly namespace: string; readonly name: string },
  ): Promise<KubeObject | undefined> {
    const cached = this.#client.cached(resource, namespace === '' ? name : `${namespace}/${name}`);
    if (cached !== undefined || name === '') return cached;
    const reply = await this.#client.sendUnobserved({ verb: 'get', resource, namespace, name });
    if (reply.type === 'done') return reply.object;
    if (reply.status.code !== 404) throw statusErrorOf(reply.status);
    return undefined;
  }

  #require({ verb, resource, subresource, namespace = '', name = '' }: RequestSubject, object: KubeObject): void {
    const uid = object.metadata.uid ?? (object as unknown as Status).details?.uid ?? '';
    const write = { verb: verb === 'delete' ? verb : 'update', resource, namespace, name, uid } as const;
    const key = namespace === '' ? name : `${namespace}/${name}`;
    // The reply of a subresource such as `scale` lacks the labels.
    if (verb === 'delete' || this.#client.willCache(resource, key, subresource === 'scale' ? null : object))
      this.#requirements.push(...requirementsOf(write, object));
  }

  /** Finds out what a failed write has left, so that the next reconcile sees it if it has taken effect after all. */
  async #requireCurrent({ resource, namespace = '', name = '' }: RequestSubject): Promise<void> {
    const subject = { verb: 'get', resource, namespace, name } as const;
    for (let attempt = 0; attempt < repeatsMax; attempt += 1) {
      const reply = await this.#client.sendUnobserved(subject);
      if (reply.type === 'done') return this.#require(subject, reply.object);
      if (reply.status.code === 404) {
        const cached = this.#client.cached(resource, namespace === '' ? name : `${namespace}/${name}`);
        return cached && this.#require({ ...subject, verb: 'delete' }, cached);
      }
      await this.#client.sleep(retryPauseMs);
    }
  }
}

const { reference, resource, typedObject, patch } = argumentChecks;

checkCalls(ReconcileApi, badRequest, {
  get: rejects({ reference, options: textOptions('namespace') }),
  list: rejects({ resource, options: textOptions('namespace', 'selector') }),
  create: rejects({ object: typedObject, options: optionsOf({}) }),
  apply: rejects({ object: typedObject, options: optionsOf({}) }),
  update: rejects({ object: typedObject, options: optionsOf({}) }),
  updateStatus: rejects({ object: typedObject, status: anObject('the new status') }),
  patch: rejects({ reference, patch, options: textOptions('namespace', 'type', 'subresource') }),
  delete: rejects({
    object: either('an object, or a reference such as "deployment/web"', reference, typedObject),
    options: callOptions({
      namespace: text(),
      resourceVersion: optional(text()),
      propagationPolicy: oneOf('Background', 'Foreground', 'Orphan'),
      gracePeriodSeconds: number,
    }),
  }),
  recordEvent: throws({ type: oneOf('Normal', 'Warning'), reason: text(), message: text() }),
});
