/**
 * The facts about a write that admission webhooks and policies see, in the versions of the request. Models apiserver
 * pkg/admission/interfaces.go Attributes.
 */
import type { GroupVersionKind } from '../../../kubernetes/api/group-version.ts';
import type { JsonObject } from '../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import type { ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import type { User } from '../objects/calls/user.ts';
import type { ServedResource } from '../objects/storage/stored-resource.ts';

export type AdmissionOperation = 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';

export interface AdmissionAttributes {
  readonly operation: AdmissionOperation;
  /** The resource in the version that the client asked for. */
  readonly served: ServedResource;
  /** Empty if the request is for the object itself. */
  readonly subresource: string;
  /**
   * The kind of `object`: the kind of the resource, or the kind that a subresource takes, such as Scale, Binding,
   * Eviction or PodExecOptions.
   */
  readonly kind: GroupVersionKind;
  /** Empty at cluster scope. */
  readonly namespace: string;
  /** Empty if the name has yet to be generated. */
  readonly name: string;
  /** An object of `kind`; null for deletions. To change it, replace the whole tree: the tree may be shared. */
  object: AnyObject | null;
  /** Null for creations and connections. */
  readonly oldObject: AnyObject | null;
  /** CreateOptions, UpdateOptions, PatchOptions or DeleteOptions with apiVersion and kind; null for connections. */
  readonly options: JsonObject | null;
  readonly isDryRun: boolean;
  readonly user: User;
  /** The request that gets the audit annotations. */
  readonly request?: ResourceRequest;
  /** Policies and webhooks add warnings for the client here. Absent for the cluster's own actors, which ignore them. */
  readonly warnings?: Set<string>;
}
