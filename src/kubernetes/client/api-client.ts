/**
 * Sends an actor's requests to the API servers. It uses one server until that server fails, then the next one. `call`
 * sends a request once, for callers that decide themselves whether and when to retry it. `send` retries a request until
 * a server responds. Both are flows, which are generators that the actor runs (src/runtime/actor/flow.ts).
 */

import { assert } from '../../base/assert.ts';
import { utf8Text } from '../../base/bytes.ts';
import { FailoverList } from '../../base/failover-list.ts';
import { hasShortcut, type ShortcutSettings } from '../../base/shortcuts.ts';
import { transientUtf8 } from '../../base/transient-bytes.ts';
import { type AskOutcome, type Flow } from '../../runtime/actor/flow.ts';
import type { GroupVersionResource } from '../api/group-version.ts';
import { readForPrograms } from '../api/json/json-for-programs.ts';
import { textOfData } from '../api/json/plain-data.ts';
import type { KubeObject } from '../api/object-meta.ts';
import type { OutputForm, PatchType, Verb } from '../api/request.ts';
import type { Status } from '../api/status.ts';
import {
  type ApiRequest,
  type ApiResponse,
  type ApiServerRef,
  apiReadTimeoutMs,
  apiSilenceMs,
  type Credentials,
  type Fence,
  type ResourceRequest,
  type WriteCause,
} from '../protocol/apiserver.ts';
import { sendWithRetries } from './attempts.ts';
import { exchange, exchangeAll } from './exchange.ts';
import { attemptEnd } from './retry.ts';

export interface ApiIdentity extends ShortcutSettings {
  /** Paths of API servers. The preferred one comes first. */
  readonly servers: readonly ApiServerRef[];
  readonly credentials: Credentials;
  readonly userAgent: string;
  /** Is called for each response to `call`. */
  readonly onHeard?: (() => void) | undefined;
}

/** The part of a request that differs from request to request. The client adds the credentials. */
export interface RequestSubject {
  readonly verb: Verb;
  readonly resource: GroupVersionResource;
  readonly subresource?: string;
  readonly namespace?: string;
  readonly name?: string;
  readonly body?: unknown;
  readonly patch?: PatchType;
  readonly parameters?: Readonly<Record<string, string>>;
  /** Absent: the whole object. */
  readonly output?: OutputForm;
  readonly fence?: Fence | null;
  /** The uid for an object that is created. With it, `send` can retry the creation. */
  readonly uid?: string;
  /** The changes that the sender reacts to with this write. */
  readonly because?: WriteCause;
}

export type ApiOutcome =
  /** `revision` is the resourceVersion of the object; 0 if it has none. */
  | { readonly type: 'done'; readonly object: KubeObject; readonly revision: number }
  /** The API server has replied with a Status. */
  | { readonly type: 'refused'; readonly status: Status }
  /** There is no response, or the server reported that it cannot serve now. `definite`: the request had no effect. */
  | { readonly type: 'unanswered'; readonly definite: boolean };

/** The response of a server. */
export type ServerReply = Exclude<ApiOutcome, { readonly type: 'unanswered' }>;

export interface CallLimits {
  /** The time limit of the request. Default: that of the API server, as for most clients of Kubernetes. */
  readonly timeoutMs?: number;
  /**
   * The request is given up earlier if the server says nothing about it for this time, so that another server can be
   * tried. Applies only with the shortcut `lostRequests`.
   */
  readonly silenceMs?: number;
}

/** Longer than any limit of an API server, so that its response to a timeout still arrives. */
const callTimeoutMs = apiReadTimeoutMs + 1_000;

export class ApiServerClient {
  readonly #identity: ApiIdentity;
  readonly #servers: FailoverList<ApiServerRef>;

  constructor(identity: ApiIdentity) {
    this.#identity = identity;
    this.#servers = new FailoverList(identity.servers);
  }

  /** Replaces the list of servers. Keeps using the current server if the new list contains it. */
  replaceServers(servers: readonly ApiServerRef[]): void {
    assert(servers.length > 0, 'a client needs an API server');
    this.#servers.replace(servers);
  }

  /** The server for the next request. */
  get server(): ApiServerRef {
    return this.#servers.current;
  }

  /** Moves on to the next server if `server` is still in use. */
  leave(server: string): void {
    this.#servers.next(server);
  }

  /**
   * Sends a request once. If the server does not respond, or cannot reach a majority of the store, the next call uses
   * another server.
   */
  *call(subject: RequestSubject, limits: CallLimits = {}): Flow<ApiOutcome> {
    const { server } = this;
    const outcome = yield* exchange(server, this.#request(subject, limits), () => this.#silenceMs(limits));
    return this.#read(server, subject.subresource, outcome);
  }

  /**
   * Sends a request to one server after another until one responds, by the rules of src/kubernetes/client/attempts.ts.
   */
  send(subject: RequestSubject, nowMs: () => number): Flow<ServerReply> {
    return this.sendRequest(this.#request(subject, {}), nowMs);
  }

  /** Like `send`, for a complete request. */
  *sendRequest(request: ApiRequest, nowMs: () => number): Flow<ServerReply> {
    return responseOf(yield* this.responseTo(request, nowMs));
  }

  /** Like `sendRequest`, but leaves the response unparsed. */
  responseTo(request: ApiRequest, nowMs: () => number): Flow<ApiResponse> {
    return sendWithRetries(request, { servers: this.#servers, server: () => this.server, nowMs });
  }

  /** Sends several requests to one server at once, like `call`. The responses are in the order of the requests. */
  *callAll(subjects: readonly RequestSubject[], limits: CallLimits = {}): Flow<readonly ApiOutcome[]> {
    const { server } = this;
    const requests = subjects.map((subject) => this.#request(subject, limits));
    const outcomes = yield* exchangeAll(server, requests, this.#silenceMs(limits));
    return outcomes.map((outcome, index) => this.#read(server, subjects[index]?.subresource, outcome));
  }

  #read(server: ApiServerRef, subresource: string | undefined, outcome: AskOutcome<ApiResponse>): ApiOutcome {
    if (outcome.type === 'reply') this.#identity.onHeard?.();
    const end = attemptEnd(subresource ?? '', outcome);
    if (end !== 'replied' || outcome.type === 'failed') {
      this.leave(server);
      return { type: 'unanswered', definite: end === 'notDone' };
    }
    return responseOf(outcome.reply);
  }

  #silenceMs({ timeoutMs = callTimeoutMs, silenceMs = apiSilenceMs }: CallLimits): number {
    return hasShortcut(this.#identity, 'lostRequests') ? Math.min(silenceMs, timeoutMs) : timeoutMs;
  }

  #request(subject: RequestSubject, { timeoutMs = callTimeoutMs }: CallLimits): ResourceRequest {
    return resourceRequest(subject, this.#identity, timeoutMs);
  }
}

/** Builds the request of any client: a component, a user's actor or the library. */
export function resourceRequest(
  subject: RequestSubject,
  sender: Pick<ApiIdentity, 'credentials' | 'userAgent'>,
  patienceMs?: number,
): ResourceRequest {
  const { resource, body, patch = null } = subject;
  return {
    type: 'resource',
    verb: subject.verb,
    group: resource.group,
    version: resource.version,
    resource: resource.resource,
    subresource: subject.subresource ?? '',
    namespace: subject.namespace ?? '',
    name: subject.name ?? '',
    parameters: subject.parameters ?? {},
    output: subject.output ?? 'object',
    body: body === undefined ? null : { encoding: 'json', patch, bytes: transientUtf8(textOfData(body)) },
    credentials: sender.credentials,
    userAgent: sender.userAgent,
    fence: subject.fence ?? null,
    ...(patienceMs === undefined ? {} : { patienceMs }),
    ...(subject.uid === undefined ? {} : { uid: subject.uid }),
    ...(subject.because === undefined ? {} : { because: subject.because }),
  };
}

export function responseOf({ status, bytes }: ApiResponse): ServerReply {
  const text = utf8Text(bytes);
  return status >= 400 ? { type: 'refused', status: JSON.parse(text) as Status } : new Done(text);
}

/**
 * The beginning of an object from our API servers, which insert the resourceVersion as the first field of the metadata.
 */
const objectHead = /^\{(?:"(?:apiVersion|kind)":"[^"\\]*",)*"metadata":\{"resourceVersion":"(\d+)"/;

/** A successful reply. The object is parsed on first use, because most callers that write never read it. */
class Done {
  readonly type = 'done';
  readonly #text: string;
  #object: KubeObject | undefined;

  constructor(text: string) {
    this.#text = text;
  }

  get object(): KubeObject {
    this.#object ??= readForPrograms(this.#text) as KubeObject;
    return this.#object;
  }

  get revision(): number {
    return Number(objectHead.exec(this.#text)?.[1] ?? this.object.metadata.resourceVersion ?? 0);
  }
}
