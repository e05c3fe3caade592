/**
 * The operations on objects that user code can call, and the request that each one stands for. `cluster.api` performs
 * them with Promises and the `api` of an actor with Observables: both find the target's resource with `findTarget`, and
 * send the request that `subjectOf` returns.
 */
import { anything, either, fields, listOf, object, optional, text } from '../../base/argument-checks.ts';
import type { Random } from '../../base/random.ts';
import type { TypedObject } from '../api/kubernetes-object.ts';
import type { PatchType } from '../api/request.ts';
import { badRequest } from '../api/status-errors.ts';
import { newUid } from '../api/uid.ts';
import type { KindRegistry, ResourceInfo } from '../kinds/registry.ts';
import type { RequestSubject } from './api-client.ts';
import { findKindOf, findReference, findSelection, type NamedResource, selectorForNames } from './find-kind.ts';

export type Operation =
  | { readonly type: 'get' | 'list'; readonly target: string }
  | { readonly type: 'delete'; readonly target: string | TypedObject }
  | { readonly type: 'patch'; readonly target: string; readonly patch: unknown }
  | { readonly type: 'create' | 'update'; readonly target: TypedObject }
  | { readonly type: 'apply'; readonly target: TypedObject; readonly fieldManager: string };

/** The options of all operations. Each public method documents and accepts some of them. */
export interface OperationOptions {
  readonly namespace?: string;
  readonly subresource?: string;
  readonly selector?: string;
  readonly fieldSelector?: string;
  readonly resourceVersion?: string;
  readonly type?: PatchType;
  readonly body?: unknown;
}

export const argumentChecks = {
  reference: text('a reference such as "deployment/web"'),
  resource: text('a resource such as "pods"'),
  typedObject: fields({ metadata: optional(object()) }, 'an object with apiVersion, kind and metadata'),
  patch: either('an object or a list', object(), listOf(anything)),
};

/** Finds the resource and name of the target. Throws a StatusError if its kind is not among `kinds`. */
export function findTarget(kinds: KindRegistry, { type, target }: Operation): NamedResource {
  if (typeof target !== 'string') return { info: findKindOf(kinds, target), name: target.metadata?.name ?? '' };
  return type === 'list' ? findSelection(kinds, target) : findReference(kinds, target);
}

/** Returns what to request. The namespace of an object takes precedence over the one in `options`. */
export function subjectOf(
  operation: Operation,
  options: OperationOptions,
  { info, name }: NamedResource,
  random: Random,
): RequestSubject {
  const { target } = operation;
  const { subresource = '', selector, resourceVersion } = options;
  const ownNamespace = typeof target === 'string' ? undefined : target.metadata?.namespace;
  const collection = { resource: info, namespace: namespaceIn(info, ownNamespace ?? options.namespace) };
  const version = resourceVersion === undefined ? {} : { resourceVersion };
  switch (operation.type) {
    case 'get':
      return { verb: 'get', name, parameters: version, ...collection };
    case 'list': {
      const labels = selector === undefined ? {} : { labelSelector: selector };
      const parameters = { ...labels, ...selectorForNames([name], options.fieldSelector), ...version };
      return { verb: 'list', parameters, ...collection };
    }
    case 'create':
      // A retried creation finds the object of the first attempt by its uid.
      return { verb: 'create', body: target, uid: newUid(random), ...collection };
    case 'update':
      if (name === '') throw badRequest(`the ${info.kind} to be updated has no metadata.name`);
      return { verb: 'update', name, subresource, body: target, ...collection };
    case 'patch':
      return { verb: 'patch', name, subresource, patch: options.type ?? 'merge', body: operation.patch, ...collection };
    case 'apply': {
      const parameters = { fieldManager: operation.fieldManager, force: 'true' };
      return { verb: 'patch', name, patch: 'apply', parameters, body: target, ...collection };
    }
    case 'delete':
      if (name === '') throw badRequest(`the ${info.kind} to be deleted has no metadata.name`);
      return { verb: 'delete', name, body: options.body, ...collection };
  }
}

/** Returns the namespace for a request, which is empty for a cluster-scoped resource. */
export function namespaceIn({ isNamespaced }: Pick<ResourceInfo, 'isNamespaced'>, namespace?: string): string {
  return isNamespaced ? (namespace ?? 'default') : '';
}
