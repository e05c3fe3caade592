/**
 * Messages to an API server. The gateway creates them from HTTP requests. Controllers, scheduler and kubelets create
 * them directly. Objects are JSON bytes, which are encoded once and passed on unchanged.
 */

import type { ActorPath, Protocol } from '../../runtime/actor/protocol.ts';
import type { Fence as StoreFence } from '../../store/replica/recipes/election.ts';
import type {
  BodyEncoding,
  NonResourceRequestInfo,
  OutputForm,
  PatchType,
  Query,
  ResourceRequestInfo,
  Verb,
} from '../api/request.ts';
import type { Status } from '../api/status.ts';
import type { ProxyRequest } from '../ports/extensions-port.ts';
import type { SessionItem } from './runtime.ts';
import type { SessionInput, SessionInputOutcome, SessionSize } from './session.ts';

/** A fencing token, which proves that the sender is still the leader. The API server passes it on to the store. */
export interface Fence extends Omit<StoreFence, 'createRevision'> {
  /** Any number, because programs can set it. With 0, the fence holds while the key is absent. */
  readonly createRevision: number;
}

/** The credentials of a sender. The API server authenticates them and finds the user. */
export type Credentials =
  | { readonly type: 'bearer'; readonly token: string }
  | { readonly type: 'certificate'; readonly user: string; readonly groups: readonly string[] }
  /**
   * A controller, scheduler, kubelet or user code. It is trusted, because only the cluster itself can open links to its
   * API servers.
   */
  | { readonly type: 'component'; readonly user: string; readonly groups: readonly string[] }
  | { readonly type: 'anonymous' };

/** The user as whom the request is made, from the Impersonate-* headers. Missing headers lead to empty fields. */
export interface Impersonation {
  readonly user: string;
  readonly uid: string;
  readonly groups: readonly string[];
  readonly extra: Readonly<Record<string, readonly string[]>>;
}

/** The headers Audit-ID, X-Forwarded-For and X-Real-IP. A missing one is empty. */
interface AuditHeaders {
  readonly id: string;
  readonly forwardedFor: string;
  readonly realIp: string;
}

/**
 * The original HTTP request without its body. An extension API server may understand parts that our API servers do not.
 */
export interface SentRequest {
  readonly method: string;
  /** Path and query. */
  readonly target: string;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
}

/** The reason for a write of a controller, the scheduler or a kubelet. API servers remember it for a while. */
export interface WriteCause {
  /** The revisions of the changes that the sender reacted to, in the order in which it noticed them. */
  readonly revisions: readonly number[];
  /** The error of an earlier attempt, which the sender retries now. */
  readonly failure?: string;
  /** Nothing has changed since the last attempt, but a time is over, such as a grace period. */
  readonly hasWaited?: true;
}

/** A write that an API server remembers. */
export interface RememberedWrite {
  /** The revision of the store that the write led to. For a refused write: the last one that the API server knew. */
  readonly revision: number;
  readonly wallMs: number;
  readonly action: 'created' | 'changed' | 'deleted' | 'refused';
  readonly group: string;
  readonly resource: string;
  readonly namespace: string;
  /** The `generateName` of an object that was refused before it had a name. */
  readonly name: string;
  readonly subresource: string;
  /** Empty for a write that the API server made itself. */
  readonly user: string;
  readonly userAgent: string;
  /** The fields that an update has changed. Only the first ones. */
  readonly changes: readonly FieldChange[];
  readonly because: WriteCause;
  /** Why the write was refused. */
  readonly refusal?: string;
  /** What the refused request wanted to do. */
  readonly verb?: Verb;
}

export interface FieldChange {
  /** Such as `spec.template.spec.containers[web].image`. */
  readonly path: string;
  /** The values are only recorded for fields that are no secret. Null: the field is or was missing. */
  readonly from?: string | null;
  readonly to?: string | null;
}

/** The writes to look up in the memory of an API server. */
export interface RecallRequest {
  readonly revisions: readonly number[];
  /** `group/resource/namespace/name`. */
  readonly objects: readonly string[];
}

/** A request for a resource. The API server validates its parameters. */
export interface ResourceRequest extends ResourceRequestInfo, Query {
  /**
   * A read with a larger response gets only `deferredBytes`, and a watch announces larger chunks with `nextBytes`.
   * @internal
   */
  readonly replyBytesMax?: number;
  /** The ID of the audit events of a read that was deferred. @internal */
  readonly auditId?: string;
  /**
   * How long the sender waits in all, if that is longer than the timeout of its ask. It then accepts interim responses.
   * @internal
   */
  readonly patienceMs?: number;
  readonly output: OutputForm;
  readonly body: RequestBody | null;
  readonly credentials: Credentials;
  readonly impersonation?: Impersonation;
  readonly auditHeaders?: AuditHeaders;
  readonly userAgent: string;
  /** The client's original request. Present only if an extension API server may serve it. */
  readonly sent?: SentRequest;
  /** An error that the gateway has found. It counts unless an extension API server has the path, or nobody has it. */
  readonly objection?: Status;
  /**
   * Makes a write depend on an election. The write is committed only while the fence holds. If the master has lost the
   * election, its late write is refused with 409 Conflict.
   */
  readonly fence: Fence | null;
  /**
   * The uid for an object that is created. If the client gets no response, it recognizes its object by the uid. Absent:
   * the API server chooses one.
   */
  readonly uid?: string;
  /** The changes that led to this write. Absent for users. */
  readonly because?: WriteCause;
}

/** `patch` is the type of a patch; null for other verbs. */
export interface RequestBody {
  readonly encoding: BodyEncoding;
  readonly patch: PatchType | null;
  readonly bytes: Uint8Array;
}

export interface NonResourceRequest extends NonResourceRequestInfo, Query {
  /** See ResourceRequest. @internal */
  readonly replyBytesMax?: number;
  /** @internal */
  readonly auditId?: string;
  readonly accept: string;
  /** The ETag of the client's version. If it is still current, the response has status 304. */
  readonly ifNoneMatch?: string;
  readonly credentials: Credentials;
  readonly impersonation?: Impersonation;
  readonly auditHeaders?: AuditHeaders;
  readonly userAgent?: string;
  /** The client's original request. Present only if an extension API server may serve it. */
  readonly sent?: SentRequest;
}

export type ApiRequest = ResourceRequest | NonResourceRequest;

/** `bytes` contains a Kubernetes object, list, Table or Status in JSON, unless `contentType` names another format. */
export interface ApiResponse {
  readonly status: number;
  readonly contentType: string;
  readonly bytes: Uint8Array;
  /** The texts of `Warning: 299` headers. */
  readonly warnings: readonly string[];
  readonly headers: Readonly<Record<string, string>>;
  /**
   * The response comes from an extension API server, or describes its state. So all our API servers would give the same
   * response.
   */
  readonly isForwarded?: boolean;
  /** Marks an interim response: the server still works on the request. `collect` takes the ticket. @internal */
  readonly ticket?: string;
  /** The size of the response that was kept back, because it exceeds `replyBytesMax`. @internal */
  readonly deferredBytes?: number;
}

/**
 * The first item is the head, and the chunks follow. The chunks of a watch contain complete lines with one JSON event
 * each.
 */
export type ApiStreamItem =
  | {
      readonly type: 'head';
      readonly status: number;
      readonly contentType: string;
      readonly headers: Readonly<Record<string, string>>;
      readonly warnings?: readonly string[];
    }
  | {
      readonly type: 'chunk';
      readonly bytes: Uint8Array;
      /** In an empty chunk, the size of the next one; see src/runtime/actor/stream-credit.ts. @internal */
      readonly nextBytes?: number;
    };

/** Opens a session for exec, attach or a connection to a port, as `request` specifies. */
export interface ApiSessionRequest {
  readonly request: ResourceRequest;
  /** The sender chooses this id, which must be unique in the cluster. Input is sent with it. */
  readonly sessionId: string;
  /** For port-forward: the port; null to check only whether the pod can be reached. For exec and attach: null. */
  readonly port: number | null;
}

/** The first item is `accepted` or `refused`. Nothing follows `refused`. */
export type ApiSessionItem =
  /**
   * An extension API server serves the session. The listener that has the client's connection must connect to this
   * server. Nothing follows.
   */
  | { readonly type: 'elsewhere'; readonly order: ProxyRequest }
  | { readonly type: 'accepted' }
  | { readonly type: 'refused'; readonly response: ApiResponse }
  | SessionItem;

/** The state of an API server that the balancer uses to choose a master. */
export interface ApiServerReadiness {
  /** The API server has started. */
  readonly isReady: boolean;
  /** The replica on the same master leads the store, so writes need the fewest messages here. */
  readonly isAtLeader: boolean;
  /** The store has replied recently. If false, this master is cut off from the others, or most masters are down. */
  readonly hasStore: boolean;
  /** It is in its shutdown delay, in which it still serves. */
  readonly isShuttingDown?: true;
}

export interface ApiServerProtocol extends Protocol {
  readonly tells: {
    /** The terminal of a session has a new size, in characters. */
    readonly resizeSession: SessionSize;
  };
  readonly asks: {
    /**
     * Is answered when the program has read the bytes. Then the sender may send more. `notFound` after the session has
     * ended.
     */
    readonly sendInput: { readonly request: SessionInput; readonly reply: SessionInputOutcome };
    /** All requests except for watches and logs. */
    readonly call: { readonly request: ApiRequest; readonly reply: ApiResponse };
    /** Continues to wait for a request after an interim response, whose ticket is the request. */
    readonly collect: { readonly request: string; readonly reply: ApiResponse };
    readonly readiness: { readonly request: null; readonly reply: ApiServerReadiness };
    /** Begins a graceful stop. The sender stops the actor after `remainingMs`, the rest of its shutdown delay. */
    readonly shutDown: { readonly request: null; readonly reply: { readonly remainingMs: number } };
    /** From another API server: which of these writes do you remember? */
    readonly recall: { readonly request: RecallRequest; readonly reply: readonly RememberedWrite[] };
  };
  readonly streams: {
    /** Watches and logs, which are requests for resources. The stream ends with `completed` when it is complete. */
    readonly open: { readonly request: ApiRequest; readonly item: ApiStreamItem };
    /**
     * The first credit must be at least 1. The stream ends with `peerFailed` if an actor on the way to the container
     * dies. Unsubscribing ends the session.
     */
    readonly session: { readonly request: ApiSessionRequest; readonly item: ApiSessionItem };
  };
}

/** The address of an API server. */
export type ApiServerRef = ActorPath<ApiServerProtocol>;

/** The time that a sender waits for the response to a write, and to a read. These are the limits of kube-apiserver. */
export const apiCallTimeoutMs = 34_000;
export const apiReadTimeoutMs = 60_000;

/** A component gives up a request if its API server has said nothing about it for this time. */
export const apiSilenceMs = 5_000;
