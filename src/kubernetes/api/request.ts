/**
 * The parts of an API request. src/kubernetes/http parses them from URLs and headers, and the requests in
 * src/kubernetes/protocol/apiserver.ts consist of them. An API server reads the options of each verb from the query or
 * the body.
 * Models apiserver pkg/endpoints/request/requestinfo.go and the options in apimachinery pkg/apis/meta/v1, such as
 * ListOptions.
 */

import type { GroupVersionResource } from './group-version.ts';
import type { FieldSelector } from './selectors/field-selector.ts';
import type { LabelSelector } from './selectors/label-selector.ts';

export type Verb =
  | 'create'
  | 'delete'
  | 'deletecollection'
  | 'get'
  | 'list'
  /** The method OPTIONS, which only proxies accept. Roles that do not allow all verbs do not allow it. */
  | 'options'
  | 'patch'
  | 'update'
  | 'watch';

/** The content of a resource request's path and method. */
export interface ResourceRequestInfo extends GroupVersionResource {
  readonly type: 'resource';
  readonly verb: Verb;
  /** Empty for requests to the resource itself. */
  readonly subresource: string;
  /** Empty for cluster-scoped resources, and for a list of all namespaces. */
  readonly namespace: string;
  /** Empty for a collection. */
  readonly name: string;
  /**
   * The path after a proxy subresource, without the leading slash and percent-encoded as the client sent it. Absent if
   * there is none.
   */
  readonly subpath?: string;
}

/** A request for discovery, health, version or OpenAPI documents. */
export interface NonResourceRequestInfo {
  readonly type: 'nonResource';
  /** The HTTP method in lower case. Default: `get`. */
  readonly verb?: string;
  readonly path: string;
}

export type RequestInfo = ResourceRequestInfo | NonResourceRequestInfo;

/** The parameters of a query string. The functions of src/kubernetes/http/query.ts read them. */
export interface Query {
  /** The first value of each parameter, by name. */
  readonly parameters: Readonly<Record<string, string>>;
  /** All values of parameters that occur more than once, such as `command` of an exec. Absent if there are none. */
  readonly repeated?: Readonly<Record<string, readonly string[]>>;
}

/** The format of a body. */
export type BodyEncoding = 'json' | 'yaml' | 'protobuf';

/**
 * The type of a PATCH body: JSON patch (RFC 6902), merge patch (RFC 7386), strategic merge patch, or server-side apply.
 */
export type PatchType = 'json' | 'merge' | 'strategic' | 'apply';

/**
 * The form of objects in a response. `table` and `metadata` are `as=Table` and `as=PartialObjectMetadata` of
 * Kubernetes. `lean` and `leanMetadata` have no managed fields. They are for the cluster's own caches.
 */
export type OutputForm = 'object' | 'lean' | 'table' | 'metadata' | 'leanMetadata';

export function isMetadataForm(form: OutputForm): boolean {
  return form === 'metadata' || form === 'leanMetadata';
}

export type IncludeObject = 'Metadata' | 'Object' | 'None';

export interface ListOptions {
  readonly labelSelector: LabelSelector;
  readonly fieldSelector: FieldSelector;
  /** Empty: the most recent version. `0`: any version. Otherwise see `resourceVersionMatch`. */
  readonly resourceVersion: string;
  /** Empty, `Exact` or `NotOlderThan`, after validation. */
  readonly resourceVersionMatch: string;
  /** 0 means no limit. */
  readonly limit: number;
  readonly continue: string;
  readonly timeoutSeconds: number | undefined;
  /** Only for tables. */
  readonly includeObject: IncludeObject;
}

export interface WatchOptions extends ListOptions {
  readonly allowWatchBookmarks: boolean;
  /** Undefined: initial events are sent only if resourceVersion is empty or 0. */
  readonly sendInitialEvents: boolean | undefined;
}

export type FieldValidationMode = 'Strict' | 'Warn' | 'Ignore';

export interface WriteOptions {
  readonly isDryRun: boolean;
  readonly fieldManager: string;
  readonly fieldValidation: FieldValidationMode;
}

export interface PatchOptions extends WriteOptions {
  /** For server-side apply: take over fields of other managers instead of reporting conflicts. */
  readonly isForced: boolean;
}

export type PropagationPolicy = 'Foreground' | 'Background' | 'Orphan';

export interface DeleteOptions {
  /** The deprecated way to ask for the policy Background. An object that stays is then answered with 202. */
  readonly orphanDependents?: false;
  readonly isDryRun: boolean;
  /** Undefined: the default of the kind is used. */
  readonly gracePeriodSeconds: number | undefined;
  readonly propagationPolicy: PropagationPolicy | undefined;
  readonly preconditions: { readonly uid?: string; readonly resourceVersion?: string };
}
