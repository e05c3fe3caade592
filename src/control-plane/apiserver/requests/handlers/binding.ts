/**
 * pods/binding: assigns a pod to a node, as the scheduler has decided. A pod can be bound only once. Models kubernetes
 * pkg/registry/core/pod/storage BindingREST.
 */

import type { WallMs } from '../../../../base/brand.ts';
import { timestampSeconds } from '../../../../base/time.ts';
import { formatFieldErrors, notSupported, required } from '../../../../kubernetes/api/field-error.ts';
import { isJsonObject, type Mutable } from '../../../../kubernetes/api/json/json.ts';
import { type ObjectMeta, uidOf } from '../../../../kubernetes/api/object-meta.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import { badRequest, conflict } from '../../../../kubernetes/api/status-errors.ts';
import { writeOptions } from '../../../../kubernetes/http/options.ts';
import type { Binding } from '../../../../kubernetes/kinds/binding/types.ts';
import { withCondition } from '../../../../kubernetes/kinds/condition.ts';
import { Features } from '../../../../kubernetes/kinds/features/features.ts';
import type { Pod, PodSpec } from '../../../../kubernetes/kinds/pod/types.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { admitted, mutated } from '../../admission/dynamic-admission.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { bodyOf, type Call, decodeBodyAs } from '../../objects/calls/call.ts';
import { completeJson, type HandlerResult } from '../../objects/calls/handler-result.ts';
import { change, type Decision } from '../../objects/changes/change.ts';
import type { RequestEnvironment } from '../environment.ts';
import { placeInNamespace } from './create.ts';
import { checkUid, failedPrecondition } from './sent-version.ts';
import { targetOf } from './update.ts';

const bindingKind = { group: '', version: 'v1', kind: 'Binding' };
export const createdStatus = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', code: 201 };

export function* handleBinding(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const options = writeOptions(call.request, 'CreateOptions');
  const decoded = decodeBodyAs(environment, call, bindingKind, bodyOf(call, bindingKind), options.fieldValidation);
  placeInNamespace(decoded, call.served, call.request.namespace);
  const sent = { operation: 'CREATE', kind: bindingKind, object: decoded, oldObject: null } as const;
  const object = yield* mutated(environment, call, sent);
  const binding = object as Binding;
  if (binding.metadata.name !== call.request.name)
    throw badRequest('name in URL does not match name in Binding object');
  checkBinding(binding);
  yield* admitted(environment, call, { ...sent, object });
  yield* change(environment, targetOf(call, options.isDryRun), (current) => bind(call, current, binding, environment));
  return completeJson(201, createdStatus);
}

/** Handles the POST of a Binding to the collection. The body names the pod. */
export function* handleBindingByBody(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const body = bodyOf(call);
  const metadata = isJsonObject(body) ? body['metadata'] : undefined;
  const name = isJsonObject(metadata) ? metadata['name'] : undefined;
  if (typeof name !== 'string' || name === '') throw badRequest('name must be provided');
  const served = environment.catalog.mustServe({ group: '', version: 'v1', resource: 'pods' });
  return yield* handleBinding(environment, { ...call, served, request: { ...call.request, name } });
}

function checkBinding(binding: Binding): void {
  const { kind = '', name = '' } = binding.target ?? {};
  const errors = [];
  if (kind !== '' && kind !== 'Node') errors.push(notSupported('target.kind', kind, ['Node', '<empty>']));
  if (name === '') errors.push(required('target.name'));
  if (errors.length > 0) throw new StatusError(500, '', formatFieldErrors(errors));
}

function bind(call: Call, current: CacheEntry, binding: Binding, { stamp, features }: RequestEnvironment): Decision {
  const { name } = call.request;
  const info = { group: '', resource: 'pods/binding' };
  const pod = current.object as Pod;
  checkUid(call.served, call.request, binding.metadata, uidOf(pod));
  const { resourceVersion = '' } = binding.metadata;
  if (resourceVersion !== '' && resourceVersion !== String(current.revision)) {
    const versions = `${resourceVersion}, ResourceVersion in object meta: ${current.revision}`;
    throw failedPrecondition(call.served, call.request, `ResourceVersion in precondition: ${versions}`);
  }
  if (pod.metadata.deletionTimestamp !== undefined) {
    throw conflict(info, name, `pod ${name} is being deleted, cannot be assigned to a host`);
  }
  const nodeName = pod.spec.nodeName ?? '';
  if (nodeName !== '')
    throw conflict(info, name, `pod ${name} is already assigned to node ${JSON.stringify(nodeName)}`);
  if ((pod.spec.schedulingGates ?? []).length > 0) {
    throw conflict(info, name, `pod ${name} has non-empty .spec.schedulingGates`);
  }
  const spec: Mutable<PodSpec> = { ...pod.spec };
  spec.nodeName = binding.target.name ?? '';
  const metadata: Mutable<ObjectMeta> = { ...pod.metadata };
  for (const name of ['annotations', 'labels'] as const) {
    const added = binding.metadata[name] ?? {};
    if (name === 'labels' && !features.isEnabled('PodTopologyLabelsAdmission')) continue;
    if (Object.keys(added).length > 0) metadata[name] = { ...metadata[name], ...added };
  }
  const bound: Pod = { ...pod, metadata, spec, status: scheduledStatus(pod, stamp.wallMs, features) };
  return { type: 'write', object: bound };
}

function scheduledStatus(pod: Pod, wallMs: WallMs, features: Features): NonNullable<Pod['status']> {
  const status: Mutable<NonNullable<Pod['status']>> = { ...pod.status };
  if (features.isEnabled('ClearingNominatedNodeNameAfterBinding')) delete status.nominatedNodeName;
  const scheduled = { type: 'PodScheduled', status: 'True' as const, lastTransitionTime: timestampSeconds(wallMs) };
  return { ...status, conditions: withCondition(status.conditions, scheduled) };
}
