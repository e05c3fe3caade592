/**
 * A fast path for kubelet heartbeats, which are merge patches that repeat the node's Lease with a new renewTime. A
 * large cluster sends a hundred of them each second, and they need no defaulting, validation or change of managed
 * fields. Any other patch takes the general path in update.ts. Both paths store the same bytes.
 */
import { must } from '../../../../base/assert.ts';
import { isPlainTimestamp, timestampSeconds } from '../../../../base/time.ts';
import { equalJson, fieldOf, isJsonObject, type Json } from '../../../../kubernetes/api/json/json.ts';
import type { ObjectMeta } from '../../../../kubernetes/api/object-meta.ts';
import { isSystemComponent } from '../../access/internal.ts';
import { nodeOf } from '../../access/node-authorizer.ts';
import { isAnybodyAsked } from '../../admission/dynamic-admission.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import type { Call } from '../../objects/calls/call.ts';
import type { Decision } from '../../objects/changes/change.ts';
import { managerName } from '../../objects/changes/field-ownership.ts';
import type { RequestEnvironment } from '../environment.ts';

const micros = /\.\d{6}Z$/;

/** Returns undefined unless the patch only renews the Lease, and its writer is the only owner of fields. */
export function renewalOf(
  environment: RequestEnvironment,
  call: Call,
  current: CacheEntry,
  patch: Json,
): Decision | undefined {
  const { request, served } = call;
  if (served.info.resource !== 'leases' || served.info.group !== 'coordination.k8s.io') return undefined;
  if (!isSystemComponent(request) || nodeOf(call.user) !== undefined) return undefined;
  if (Object.keys(request.parameters).length > 0 || isAnybodyAsked(environment, served)) return undefined;
  const old = current.object;
  const { name, namespace, ownerReferences, deletionTimestamp, managedFields = [] } = old.metadata;
  const [entry] = managedFields;
  const isOwn = managedFields.length === 1 && entry?.operation === 'Update' && entry.manager === managerName(call, '');
  const renewTime = inner(patch, 'spec', 'renewTime');
  if (!isOwn || deletionTimestamp !== undefined || typeof renewTime !== 'string') return undefined;
  if (inner(entry.fieldsV1 as Json, 'f:spec', 'f:renewTime') === undefined) return undefined;
  if (renewTime === (old.spec as { renewTime?: string } | undefined)?.renewTime || !micros.test(renewTime))
    return undefined;
  const spec = { ...(old.spec as object), renewTime };
  const repeated = { apiVersion: old.apiVersion, kind: old.kind, metadata: { name, namespace, ownerReferences }, spec };
  if (!isPlainTimestamp(renewTime.replace(micros, 'Z')) || !equalJson(patch, repeated)) return undefined;
  const time = timestampSeconds(environment.stamp.wallMs);
  const metadata = inSchemaOrder(environment, { ...old.metadata, managedFields: [{ ...entry, time }] });
  return { type: 'write', object: { ...old, metadata, spec } };
}

/** Orders the fields as decoding does. A creation appends `uid` and `creationTimestamp` to the decoded ones. */
function inSchemaOrder({ schemas }: RequestEnvironment, metadata: ObjectMeta): ObjectMeta {
  const ordered: Record<string, unknown> = {};
  for (const { name } of must(schemas.struct('meta.v1.ObjectMeta'), 'the struct of metadata').fields) {
    if (name in metadata) ordered[name] = metadata[name as keyof ObjectMeta];
  }
  return ordered;
}

function inner(tree: Json | undefined, outer: string, name: string): Json | undefined {
  const part = isJsonObject(tree) ? fieldOf(tree, outer) : undefined;
  return isJsonObject(part) ? fieldOf(part, name) : undefined;
}
