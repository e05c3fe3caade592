/**
 * Server-side apply: the client sends the fields that it wants to set, and becomes their owner. If the object does not
 * exist, it is created. Models apiserver pkg/endpoints/handlers/patch.go applyPatcher and apimachinery
 * pkg/util/managedfields/internal/structuredmerge.go.
 */

import { equalJson, type JsonObject, type Mutable } from '../../../../kubernetes/api/json/json.ts';
import { type Applied, applyConfiguration } from '../../../../kubernetes/api/managed-fields/apply.ts';
import { fieldConflictError } from '../../../../kubernetes/api/managed-fields/conflict-message.ts';
import { noFields } from '../../../../kubernetes/api/managed-fields/field-set.ts';
import {
  fieldsLastApplied,
  upgradingManager,
  withNote,
} from '../../../../kubernetes/api/managed-fields/last-applied.ts';
import { entriesOf, managersOf } from '../../../../kubernetes/api/managed-fields/managers.ts';
import type { AnyObject, ManagedFieldsEntry, ObjectMeta } from '../../../../kubernetes/api/object-meta.ts';
import type { PatchOptions } from '../../../../kubernetes/api/request.ts';
import { conflict, isAlreadyExists, notFound } from '../../../../kubernetes/api/status-errors.ts';
import { patchOptions } from '../../../../kubernetes/http/options.ts';
import { decodeCustom } from '../../../../kubernetes/kinds/customresource/decode.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { authorizeRequest } from '../../access/authorization.ts';
import { type Call, decodeServedObject } from '../../objects/calls/call.ts';
import type { HandlerResult } from '../../objects/calls/handler-result.ts';
import { toServed } from '../../objects/catalog/conversion.ts';
import { changeIfPresent } from '../../objects/changes/change.ts';
import { type Part, versionsOf, writerOf } from '../../objects/changes/field-ownership.ts';
import { changeAttemptsMax } from '../../objects/limits.ts';
import { converting } from '../../objects/webhooks/converting.ts';
import type { RequestEnvironment } from '../environment.ts';
import { configurationOf } from './apply-body.ts';
import { createdResponse, createObject, placeInNamespace } from './create.ts';
import { checkReadable } from './sent-version.ts';
import { changedResponse, checkName, decideUpdate, targetOf } from './update.ts';

interface AppliedObject {
  /** The decoded object in the served version. */
  readonly object: AnyObject;
  readonly entries: readonly ManagedFieldsEntry[];
  readonly isIdle: boolean;
}

export function* handleApply(environment: RequestEnvironment, call: Call, part: Part): Flow<HandlerResult> {
  const options = patchOptions(call.request, 'apply');
  const target = targetOf(call, options.isDryRun);
  for (let attempt = 1; ; attempt += 1) {
    const changed = yield* changeIfPresent(environment, target, function* (current) {
      const { object, entries, isIdle } = yield* converting(environment, () => {
        const live = toServed(call.served, current.decode());
        return applied(environment, call, options, live, part);
      });
      return yield* decideUpdate(environment, target, current, object, part, { type: 'applied', entries, isIdle });
    });
    if (changed.type !== 'absent') return yield* changedResponse(environment, call, changed);
    if (part !== 'object') throw notFound(call.served.info, call.request.name);
    const { object, entries } = applied(environment, call, options, null, part);
    checkReadable(object.metadata);
    delete (object.metadata as Mutable<ObjectMeta>).resourceVersion;
    // The permission to patch does not include the permission to create.
    yield* authorizeRequest(environment, call.user, { ...call.request, verb: 'create' });
    try {
      const ownership = { type: 'applied', entries } as const;
      const bytes = yield* createObject(environment, { ...target, object, ownership, call });
      return yield* createdResponse(environment, call, bytes, []);
    } catch (error: unknown) {
      // Another client has created the object in the meantime. Apply the configuration to that object.
      if (!isAlreadyExists(error) || attempt === changeAttemptsMax) throw error;
    }
  }
}

/** Throws StatusError Conflict if the configuration of a new object has a uid. */
function checkCreation({ served, request }: Call, { metadata: { uid = '' } }: AnyObject): void {
  if (uid === '') return;
  const cause = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
  throw conflict(served.info, request.name, cause);
}

/**
 * Applies the configuration in the body to the live object, or creates an object if `live` is null. `live` is in the
 * served version, and is changed.
 */
export function applied(
  environment: RequestEnvironment,
  call: Call,
  options: PatchOptions,
  live: AnyObject | null,
  part: Part,
): AppliedObject {
  const configuration = configurationOf(call, call.served.info, environment.shapes, options);
  const entries = live?.metadata.managedFields ?? [];
  if (live !== null) delete (live.metadata as Mutable<ObjectMeta>).managedFields;
  const tree = live as JsonObject | null;
  const result = resolve(environment, call, options, configuration, tree, entries, part);
  const { custom, isConverted } = call.served;
  const isIdle = custom === null && isConverted && equalJson(tree, result.object);
  const { object } =
    custom === null
      ? decodeServedObject(environment, call.served, result.object, 'Ignore')
      : decodeCustom(result.object, custom.version, environment.schemas, 'Applied');
  if (live === null) checkCreation(call, object);
  placeInNamespace(object, call.served, call.request.namespace);
  checkName(call, object);
  return { object, entries: entriesOf(result.managers), isIdle };
}

/** Throws StatusError Conflict if other managers own fields of the configuration. */
function resolve(
  environment: RequestEnvironment,
  call: Call,
  options: PatchOptions,
  configuration: JsonObject,
  live: JsonObject | null,
  entries: readonly ManagedFieldsEntry[],
  part: Part,
): Applied & { readonly type: 'applied' } {
  const { served, request } = call;
  const shape = environment.shapes.kind(served.info);
  const writer = writerOf(environment, served, options.fieldManager, request.subresource, part);
  const managers = managersOf(entries);
  const isUpgrading = options.fieldManager === upgradingManager && live !== null;
  const conceded = isUpgrading ? fieldsLastApplied(shape, live, writer.apiVersion) : noFields;
  // Kubernetes 1.36.0 was the first release to keep an emptied value, instead of null.
  const remainder = environment.features.minor < 36 ? 'null' : 'empty';
  const application = { live, configuration, managers, isForced: options.isForced, conceded, remainder } as const;
  const result = applyConfiguration(application, shape, writer, versionsOf(environment, served));
  if (result.type === 'conflict') throw fieldConflictError(result.conflicts);
  return isUpgrading ? { ...result, object: withNote(result.object, configuration) } : result;
}
