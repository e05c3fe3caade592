/** Checks that a resource serves the path of a request (404 if not) and its verb (405 if not). */

import { methodNotAllowed, methodNotServed, notServed } from '../../../../kubernetes/api/status-errors.ts';
import { subresourceOf } from '../../../../kubernetes/kinds/registry.ts';
import type { ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import type { ServedResource } from '../../objects/storage/stored-resource.ts';

/** Throws StatusError NotFound if no verb is served at this path. */
export function checkPath(request: ResourceRequest, served: ServedResource): void {
  if (!hasScope(request, served) || !hasTail(request, served)) throw notServed();
}

/** A collection can be read across namespaces. Kubernetes has no such path for other verbs of a custom resource. */
function hasScope({ resource, namespace, name, verb }: ResourceRequest, { info, custom }: ServedResource): boolean {
  if (!info.isNamespaced) return namespace === '' || resource === 'namespaces';
  if (namespace !== '') return true;
  return name === '' && info.verbs.includes('list') && (custom === null || !isWrite(verb));
}

/** Kubernetes ignores what follows the subresource of a custom resource. */
function hasTail({ name, subresource, subpath }: ResourceRequest, { info, custom }: ServedResource): boolean {
  if (custom !== null) return true;
  if (subpath !== undefined) return subresource === 'proxy';
  // Reviews and bindings are only created.
  return name === '' || info.verbs.includes('get');
}

/** Throws StatusError MethodNotAllowed, or NotFound for an unknown subresource. */
export function checkVerb({ namespace, subresource, verb }: ResourceRequest, { info, custom }: ServedResource): void {
  if (info.isNamespaced && namespace === '' && isWrite(verb)) throw methodNotServed();
  // Existing objects can still be changed, so that their finalizers can be removed. Admission refuses new ones.
  if (custom?.version.isTerminating === true) return;
  if (subresource === '') {
    if (!info.verbs.includes(verb)) throw verb === 'watch' ? methodNotAllowed(info, verb) : methodNotServed();
    return;
  }
  const found = subresourceOf(info, subresource);
  if (found === undefined) throw notServed();
  // Proxies accept OPTIONS, although discovery does not list this verb.
  if (verb === 'options' && subresource === 'proxy') return;
  if (!found.verbs.includes(verb)) throw custom === null ? methodNotServed() : methodNotAllowed(info, verb);
}

export function isWrite(verb: ResourceRequest['verb']): boolean {
  return verb !== 'get' && verb !== 'list' && verb !== 'watch';
}
