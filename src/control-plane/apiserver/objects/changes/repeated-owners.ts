/**
 * Removes ownerReferences that equal an earlier one in all fields, and warns the client.
 * Models apiserver pkg/endpoints/handlers/rest.go dedupOwnerReferencesAndAddWarning.
 */

import type { Mutable } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject, ObjectMeta, OwnerReference } from '../../../../kubernetes/api/object-meta.ts';
import type { Call } from '../calls/call.ts';

/** Changes `object`. The warning tells whether mutating admission has already seen it. */
export function dropDuplicateOwners(call: Call | undefined, object: AnyObject, stage: 'sent' | 'mutated'): void {
  const { ownerReferences = [] } = object.metadata;
  if (ownerReferences.length < 2) return;
  const distinct = new Map<string, OwnerReference>();
  const repeated: string[] = [];
  for (const owner of ownerReferences) {
    const { apiVersion, kind, name, uid, controller, blockOwnerDeletion } = owner;
    const key = JSON.stringify([apiVersion, kind, name, uid, controller, blockOwnerDeletion]);
    if (distinct.has(key)) repeated.push(uid);
    else distinct.set(key, owner);
  }
  if (repeated.length === 0) return;
  (object.metadata as Mutable<ObjectMeta>).ownerReferences = [...distinct.values()];
  call?.warnings?.add(
    `.metadata.ownerReferences contains duplicate entries${stage === 'sent' ? '' : ' after mutating admission happens'}; ` +
      'API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; ' +
      `please fix your requests; duplicate UID(s) observed: ${repeated.join(', ')}`,
  );
}
