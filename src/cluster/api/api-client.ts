/**
 * The client of the Kubernetes API for user code. It sends typed requests, without HTTP, to any API server that
 * responds. Errors are the StatusErrors that an HTTP client would receive. If a server is unavailable, the request goes
 * to the next one. src/kubernetes/client/retry.ts says which writes are sent again when their outcome is unknown.
 */

import {
  catchError,
  concat,
  defer,
  EMPTY,
  firstValueFrom,
  from,
  map,
  mergeMap,
  Observable,
  of,
  retry as retryStream,
  switchMap,
  takeUntil,
  throwError,
} from 'rxjs';
import { FailoverList } from '../../base/failover-list.ts';
import type { Random } from '../../base/random.ts';
import { stoppedText } from '../../base/wait-messages.ts';
import { brokenLogText, isOpenEnded } from '../../control-plane/apiserver/requests/gateway/stream-end.ts';
import type { ObjectChange } from '../../kubernetes/actor-api/actor-api.ts';
import { apiVersionOf } from '../../kubernetes/api/group-version.ts';
import type { Json } from '../../kubernetes/api/json/json.ts';
import { copyForPrograms } from '../../kubernetes/api/json/json-for-programs.ts';
import type { KubernetesObject, NewObject, TypedObject } from '../../kubernetes/api/kubernetes-object.ts';
import { StatusError } from '../../kubernetes/api/status.ts';
import { badRequest, isConflict, serviceUnavailable } from '../../kubernetes/api/status-errors.ts';
import { newUid } from '../../kubernetes/api/uid.ts';
import { resourceRequest } from '../../kubernetes/client/api-client.ts';
import { awaitedBy, isOutage, replyOf, retryDelayMs, sendWithRetries } from '../../kubernetes/client/attempts.ts';
import { type DiscoveryDocument, discoveryRequest } from '../../kubernetes/client/discovered-kinds.ts';
import {
  findKindOf,
  findReference,
  findResource,
  findSelection,
  type NamedResource,
  selectorForNames,
} from '../../kubernetes/client/find-kind.ts';
import { type Find, KnownKinds } from '../../kubernetes/client/known-kinds.ts';
import {
  findTarget,
  namespaceIn,
  type Operation,
  type OperationOptions,
  subjectOf,
} from '../../kubernetes/client/operations.ts';
import type { Change } from '../../kubernetes/informers/informer.ts';
import type { CustomResourceDefinition } from '../../kubernetes/kinds/customresourcedefinition/types.ts';
import type {
  ApiRequest,
  ApiResponse,
  ApiServerRef,
  ApiSessionItem,
  ApiStreamItem,
  ResourceRequest,
} from '../../kubernetes/protocol/apiserver.ts';
import { requestProblem } from '../../kubernetes/protocol/request-check.ts';
import type { StreamEndedError } from '../../runtime/actor/failure.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import { checkCalls } from '../../runtime/spawned/checked-calls.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { type RetryPolicy, retry } from '../../waiting/retry.ts';
import type { ActorCalls } from '../fabric/client-bridge.ts';
import type { Environment } from '../options/environment.ts';
import type { Manifest } from '../options/manifest.ts';
import { apiCalls } from './api-calls.ts';
import { type ApiGate, openGate } from './api-gate.ts';
import {
  type CallOptions,
  type DeleteOptions,
  type EvictionOptions,
  type ListOptions,
  type PatchOptions,
  type ReadOptions,
  type Reference,
  remainderOf,
  type UpdateOptions,
  type WatchOptions,
} from './api-options.ts';
import { type Applied, type ApplyOptions, applyManifest, quotaStatusTimeoutMs } from './apply-manifest.ts';
import { administrator, buildRequest, objectIn, pathDefaults, requestDefaults } from './build-request.ts';
import { type ApiEvent, eventsFrom, type WatchError, type WatchedEvent, watchOver } from './retry-watcher.ts';
import { runFlow } from './run-flow.ts';

/** A name with its kind. */
export interface NamedKind extends NamedResource {
  readonly apiVersion: string;
}

/** As DefaultBackoff of client-go: five attempts, each pause five times as long as the one before. */
const onConflict: RetryPolicy = {
  isRetryable: (error, attempts) => isConflict(error) && attempts < 5,
  minMs: 10,
  maxMs: Infinity,
  factor: 5,
};

const rediscoverMs = 100;
const noServerText = 'no API server is running';

/** The parts of a cluster that a client uses. */
export interface ApiClientParts {
  readonly bridge: ActorCalls;
  readonly fabric: Fabric;
  readonly environment: Environment;
  readonly random: Random;
  /** Returns the masters whose disks are full, which the error of a failed request mentions; see `outageAdvice`. */
  readonly fullDisks?: () => readonly string[];
}

export class ApiClient {
  readonly #parts: ApiClientParts;
  readonly #bridge: ActorCalls;
  readonly #fabric: Fabric;
  readonly #running: () => readonly ApiServerRef[];
  readonly #gate: ApiGate;
  readonly #servers = new FailoverList<ApiServerRef>([]);
  readonly #kinds = new KnownKinds();

  /** `running` returns the API servers that run at the moment. */
  constructor(parts: ApiClientParts, running: () => readonly ApiServerRef[], gate: ApiGate = openGate) {
    this.#parts = parts;
    this.#bridge = parts.bridge;
    this.#fabric = parts.fabric;
    this.#running = running;
    this.#gate = gate;
  }

  /** Returns another client of the same servers. Its requests and watches pass through `gate`. @internal */
  behind(gate: ApiGate): ApiClient {
    return new ApiClient(this.#parts, this.#running, gate);
  }

  /**
   * Begins with the same server as `former` and knows the same kinds, so that equal calls have equal effects. @internal
   */
  restoreFrom(former: ApiClient): void {
    this.#servers.follow(former.#servers);
    this.#kinds.restoreFrom(former.#kinds);
  }

  /** @internal */
  prefer(server: ApiServerRef): void {
    if (this.#running().includes(server)) this.#servers.replace([server]);
  }

  // Without a type parameter, the object can have any fields. This signature comes last, because `ReturnType` uses the
  // last one.

  /**
   * Reads an object, such as `deployment/web`. Rejects with StatusError NotFound if it does not exist.
   * @example const web = await cluster.api.get('deployment/web', { namespace: 'shop' });
   */
  get(reference: string, options?: Reference & ReadOptions): Promise<KubernetesObject>;
  get<T>(reference: string, options?: Reference & ReadOptions): Promise<T>;
  get(reference: string, options?: Reference & ReadOptions): Promise<KubernetesObject>;
  get(reference: string, options: Reference & ReadOptions = {}): Promise<KubernetesObject> {
    return this.#perform({ type: 'get', target: reference }, options);
  }

  /**
   * Lists a resource, such as `pods`, in one namespace, or in all namespaces if `namespace` is empty.
   * @example const pods = await cluster.api.list('pods', { selector: 'app=web' });
   */
  list(resource: string, options?: ListOptions & ReadOptions): Promise<KubernetesObject[]>;
  list<T>(resource: string, options?: ListOptions & ReadOptions): Promise<T[]>;
  list(resource: string, options?: ListOptions & ReadOptions): Promise<KubernetesObject[]>;
  async list(resource: string, options: ListOptions & ReadOptions = {}): Promise<KubernetesObject[]> {
    const list = await this.#perform({ type: 'list', target: resource }, options);
    return list['items'] as KubernetesObject[];
  }

  /**
   * Creates an object and resolves with the stored object. Rejects with StatusError AlreadyExists if the name is taken.
   * @example await cluster.api.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
   */
  create(object: NewObject, options?: Reference & CallOptions): Promise<KubernetesObject>;
  create<T extends TypedObject>(object: T, options?: Reference & CallOptions): Promise<T>;
  create(object: NewObject, options?: Reference & CallOptions): Promise<KubernetesObject>;
  create(object: TypedObject, options: Reference & CallOptions = {}): Promise<KubernetesObject> {
    return this.#perform({ type: 'create', target: object }, options);
  }

  /**
   * Replaces an object. Rejects with StatusError Conflict if `object` has a resourceVersion and the stored object has
   * changed since.
   * Use `retryOnConflict` to read and change it again.
   * @example await cluster.api.update(await cluster.api.get('configmap/lamp'));
   */
  update(object: NewObject, options?: UpdateOptions): Promise<KubernetesObject>;
  update<T extends TypedObject>(object: T, options?: UpdateOptions): Promise<T>;
  update(object: NewObject, options?: UpdateOptions): Promise<KubernetesObject>;
  update(object: TypedObject, options: UpdateOptions = {}): Promise<KubernetesObject> {
    return this.#perform({ type: 'update', target: object }, options);
  }

  /**
   * Patches an object and resolves with the whole updated object.
   * @example await cluster.api.patch('configmap/lamp', { data: { is: 'bright' } });
   */
  patch(reference: string, patch: Json | object, options?: PatchOptions): Promise<KubernetesObject>;
  patch<T>(reference: string, patch: Json | object, options?: PatchOptions): Promise<T>;
  patch(reference: string, patch: Json | object, options?: PatchOptions): Promise<KubernetesObject>;
  patch(reference: string, patch: unknown, options: PatchOptions = {}): Promise<KubernetesObject> {
    return this.#perform({ type: 'patch', target: reference, patch }, options);
  }

  /**
   * Retries `attempt` up to five times with backoff while it fails with a Conflict. `attempt` must read, modify and
   * update the object. Resolves with the result of `attempt`. Rejects with the last Conflict, or at once with any other
   * error.
   * @example await cluster.api.retryOnConflict(async () => cluster.api.update(await cluster.api.get('pod/a')));
   */
  async retryOnConflict<T>(attempt: () => Promise<T>): Promise<T> {
    return retry(new Deadline(this.#fabric, Infinity), () => attempt(), onConflict);
  }

  /**
   * Sets the number of replicas through the `scale` subresource.
   * @example await cluster.api.scale('deployment/web', 5);
   */
  scale(reference: string, replicas: number, options: Reference & CallOptions = {}): Promise<KubernetesObject> {
    return this.patch(reference, { spec: { replicas } }, { ...options, subresource: 'scale' });
  }

  /**
   * Deletes an object. Rejects with StatusError NotFound if it does not exist. This can also happen if an API server
   * performed the deletion but failed before it responded.
   * @example await cluster.api.delete('deployment/web');
   */
  delete(reference: string, options: DeleteOptions = {}): Promise<KubernetesObject> {
    return this.#perform({ type: 'delete', target: reference }, options);
  }

  /**
   * Resolves with the kind, name and namespace of a reference such as `deployment/web`. Rejects with StatusError
   * BadRequest for an unknown kind. The name is empty for `deployments/`.
   */
  async referenceOf(reference: string, options: CallOptions = {}): Promise<NamedKind> {
    const deadline = this.#deadlineOf(options);
    const hasName = !reference.endsWith('/');
    const found = await (hasName
      ? this.#find(findReference, reference, deadline)
      : this.#find(findSelection, reference.slice(0, -1), deadline));
    return { ...found, apiVersion: apiVersionOf(found.info) };
  }

  /**
   * Evicts a pod. With `uid`, only the pod with this uid is evicted, not a later pod of the same name. Rejects with
   * StatusError TooManyRequests while a PodDisruptionBudget does not allow the eviction, and with Conflict if the uid
   * differs.
   * @example await cluster.api.evict('pod/web-0', { namespace: 'shop' });
   */
  async evict(pod: string, options: EvictionOptions = {}): Promise<KubernetesObject> {
    const { namespace = 'default', uid } = options;
    const deadline = this.#deadlineOf(options);
    const { info, name } = await this.#find(findReference, pod.includes('/') ? pod : `pod/${pod}`, deadline);
    if (info.resource !== 'pods') throw badRequest(`expected a pod such as pod/web-0, not ${JSON.stringify(pod)}`);
    const metadata = { name, namespace };
    const deleteOptions = { preconditions: { uid } };
    const body = {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata,
      ...(uid === undefined ? {} : { deleteOptions }),
    };
    return this.#request(
      deadline,
      buildRequest('create', info, { namespace }, { name, subresource: 'eviction', body }),
    );
  }

  /**
   * Creates or updates the objects of a manifest, as `kubectl apply` does: fields that an earlier manifest set and this
   * one does not have are removed, and those of others stay. A manifest is YAML or JSON, given as the path of a file,
   * a string or bytes. A folder stands for its kustomization, or else for the manifests directly in it. Resolves with a
   * result for each object, in order. Rejects at the first error, and for a manifest without objects.
   * For unknown kinds, it rejects only after it has applied the other objects.
   * @example const [applied] = await cluster.api.apply('web.yaml', { namespace: 'shop' });
   */
  async apply(manifest: Manifest, options: ApplyOptions = {}): Promise<Applied[]> {
    const { environment } = this.#parts;
    const deadline = this.#deadlineOf(options);
    const client = {
      environment,
      send: (request: ApiRequest) => this.send(request, remainderOf(deadline)),
      newUid: () => newUid(this.#parts.random),
      quotaDeadline: () =>
        new Deadline(this.#fabric, Math.min(quotaStatusTimeoutMs, deadline?.remainingMs ?? Infinity)),
    };
    return applyManifest(manifest, client, (object) => this.#find(findKindOf, object, deadline), options);
  }

  /**
   * Watches a resource, starting with the existing objects. Emits the Kubernetes event types `ADDED`, `MODIFIED` and
   * `DELETED`, and one `BOOKMARK` without a name after the existing objects. If an API server fails, the watch resumes
   * on another one. It completes when the cluster stops.
   * @example cluster.api.watch('pods').subscribe(({ type, object }) => console.log(type, object.metadata.name));
   */
  watch(resource: string, options?: WatchOptions): Observable<ApiEvent>;
  watch<T>(resource: string, options?: WatchOptions): Observable<ApiEvent<T>>;
  watch(resource: string, options?: WatchOptions): Observable<ApiEvent>;
  watch(resource: string, options: WatchOptions = {}): Observable<ApiEvent> {
    return this.#events$(resource, options).pipe(
      // User code can change the objects. The informer keeps the original ones.
      map(({ type, object, isAfterGap }) => {
        const event = { type, object: copyForPrograms(object) as KubernetesObject };
        return isAfterGap ? { ...event, isAfterGap } : event;
      }),
    );
  }

  /**
   * Watches a resource like `api.watch$` in an actor, so that both can share code. Emits the existing objects as
   * `added`, and then each change, with the previous object. The objects are frozen. With `emitSynced: true`, it also
   * emits `{ type: 'synced' }` once, after the existing objects.
   * @example cluster.api.watch$('pods').subscribe(({ type, object }) => console.log(type, object.metadata.name));
   */
  watch$<T = KubernetesObject>(
    resource: string,
    options: WatchOptions & { readonly emitSynced: boolean },
  ): Observable<ObjectChange<T> | { readonly type: 'synced' }>;
  watch$<T = KubernetesObject>(resource: string, options?: WatchOptions): Observable<ObjectChange<T>>;
  watch$(resource: string, options: WatchOptions & { readonly emitSynced?: boolean } = {}): Observable<unknown> {
    const synced$ = options.emitSynced === true ? of({ type: 'synced' }) : EMPTY;
    const changes$ = this.#events$(resource, options).pipe(map(changeOf));
    return changes$.pipe(mergeMap((change) => (change === null ? synced$ : of(change))));
  }

  /**
   * Opens one typed watch on a single API server and emits its events. Completes when the watch ends, for any reason.
   */
  stream(sent: ApiRequest): Observable<ApiEvent | WatchError> {
    return defer(() => {
      const request = completed(sent);
      const to = this.#server();
      if (to !== undefined) return eventsFrom(this.#bridge, to, request);
      return new Observable<never>((subscriber) => this.#fabric.after(retryDelayMs, () => subscriber.complete()));
    });
  }

  /**
   * Opens one typed watch or log at one server and emits the items unchanged. A watch or a followed log completes when
   * it ends, for any reason. Another log that is incomplete fails with StatusError ServiceUnavailable. @internal
   */
  open(request: ResourceRequest): Observable<ApiStreamItem> {
    const items$ = defer(() => {
      const to = this.#server();
      if (to !== undefined) return this.#bridge.stream(to, { type: 'open', request });
      throw serviceUnavailable(noServerText);
    });
    const end$ = (error?: StatusError | StreamEndedError): Observable<never> => {
      if (isOpenEnded(request)) return EMPTY;
      // The streams of a bridge complete when it closes.
      if (this.#bridge.isClosed) throw serviceUnavailable(stoppedText(`the log of pod/${request.name}`));
      if (error === undefined) return EMPTY;
      throw error instanceof StatusError ? error : serviceUnavailable(brokenLogText(error.reason));
    };
    const whole$ = concat(items$.pipe(catchError(end$)), defer(end$));
    return this.#fabric.observable(this.#gate.watch(request.resource, whole$, request.verb === 'watch'));
  }

  /** Opens a session without input, such as that of an exec, at one server. @internal */
  openSession(request: ResourceRequest): Observable<ApiSessionItem> {
    const to = this.#server();
    if (to === undefined) throw serviceUnavailable(noServerText);
    const session = { request, sessionId: newUid(this.#parts.random), port: null };
    return this.#bridge.stream(to, { type: 'session', request: session });
  }

  /** Sends any typed request. Resolves with the object in the response, or rejects with StatusError. */
  async request(request: ApiRequest, options?: CallOptions): Promise<KubernetesObject> {
    return objectIn(await this.send(request, options));
  }

  /** Sends any typed request and resolves with the response, even if it is an error. */
  async send(sent: ApiRequest, { timeoutMs }: CallOptions = {}): Promise<ApiResponse> {
    const request = completed(sent);
    return this.#gate.call(request, () => this.#fabric.drive(this.#sendWithRetries(request, timeoutMs)));
  }

  /** Does the same as `request`, as a client without retries does. @internal */
  async requestOnce(request: ApiRequest, timeoutMs: number): Promise<KubernetesObject> {
    const to = this.#server();
    if (to === undefined) throw serviceUnavailable(noServerText);
    return objectIn(replyOf(await this.#fabric.drive(this.#bridge.ask(to, { type: 'call', request }, timeoutMs))));
  }

  async #perform(operation: Operation, options: OperationOptions & CallOptions): Promise<KubernetesObject> {
    const deadline = this.#deadlineOf(options);
    const found = await this.#find(findTarget, operation, deadline);
    const subject = subjectOf(operation, options, found, this.#parts.random);
    return this.#request(deadline, resourceRequest(subject, administrator));
  }

  #find<Argument, Found>(find: Find<Argument, Found>, argument: Argument, deadline: Deadline | null): Promise<Found> {
    const found$ = this.#kinds.find$(find, argument, {
      discover$: () => from(this.#request(deadline, discoveryRequest) as Promise<DiscoveryDocument>),
      definitions$: () => from(this.list<CustomResourceDefinition>('customresourcedefinitions', remainderOf(deadline))),
      timer$: (delayMs) => from(this.#fabric.sleep(delayMs)),
      nowMs: () => this.#fabric.monotonicMs(),
      remainingMs: () => deadline?.remainingMs ?? Infinity,
    });
    return firstValueFrom(found$);
  }

  #deadlineOf({ timeoutMs }: CallOptions): Deadline | null {
    return timeoutMs === undefined ? null : new Deadline(this.#fabric, timeoutMs);
  }

  #request(deadline: Deadline | null, request: ApiRequest): Promise<KubernetesObject> {
    return this.request(request, remainderOf(deadline));
  }

  #sendWithRetries(request: ApiRequest, limitMs: number | undefined): Promise<ApiResponse> {
    const sender = {
      servers: this.#servers,
      server: () => (this.#bridge.isClosed ? undefined : this.#server()),
      reasonToGiveUp: () => {
        if (this.#bridge.isClosed) return stoppedText(awaitedBy(request));
        // Like a refused connection, this ends a call at once, unless its caller has said how long it may wait.
        return limitMs === undefined ? noServerText : null;
      },
      nowMs: () => this.#fabric.monotonicMs(),
      fullDisks: this.#parts.fullDisks,
    };
    return runFlow(sendWithRetries(request, sender, limitMs), this.#bridge, this.#fabric);
  }

  #server(): ApiServerRef | undefined {
    return this.#servers.among(this.#running());
  }

  #events$(resource: string, options: WatchOptions): Observable<WatchedEvent> {
    const info = findResource(this.#kinds.registry, resource);
    // A watch outlasts an outage, also one that keeps it from discovering its kind.
    const discovered$ = defer(() => this.#find(findSelection, resource, null)).pipe(
      retryStream({ delay: (error) => (isOutage(error) ? this.#fabric.sleep(rediscoverMs) : throwError(() => error)) }),
    );
    const found$ = info === undefined ? discovered$ : of({ info, name: '' });
    return this.#fabric.observable(
      found$.pipe(
        switchMap((found) => this.#watch(found, options)),
        takeUntil(this.#bridge.closed$),
      ),
    );
  }

  #watch({ info, name }: NamedResource, options: WatchOptions): Observable<WatchedEvent> {
    const { namespace, selector, fieldSelector } = options;
    const events$ = watchOver({
      bridge: this.#bridge,
      fabric: this.#fabric,
      running: this.#running,
      first: () => this.#server(),
      info,
      selection: {
        namespace: namespaceIn(info, namespace),
        ...(selector === undefined ? {} : { labelSelector: selector }),
        ...selectorForNames([name, options.name ?? ''], fieldSelector),
        output: 'whole',
        isOfUser: true,
      },
    });
    return this.#gate.watch(info.resource, events$);
  }
}

function changeOf(event: WatchedEvent): Change | null {
  switch (event.type) {
    case 'ADDED':
      return { type: 'added', object: event.object };
    case 'MODIFIED':
      return { type: 'updated', old: event.old, object: event.object };
    case 'DELETED':
      return { type: 'deleted', object: event.object };
    case 'BOOKMARK':
      return null;
  }
}

/** Returns the request with all its fields. Throws a StatusError if it is malformed. */
function completed(sent: ApiRequest): ApiRequest {
  const request = sent.type === 'resource' ? { ...requestDefaults, ...sent } : { ...pathDefaults, ...sent };
  const problem = requestProblem(request);
  if (problem !== null) throw badRequest(problem);
  return request;
}

checkCalls(ApiClient, badRequest, apiCalls);

export { type ApiEvent, StatusError, type WatchError };
