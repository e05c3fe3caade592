/** namespaces/finalize: the namespace controller removes its finalizer from a namespace that it has emptied. */

import { cloneJson, type Mutable } from '../../../../kubernetes/api/json/json.ts';
import { type AnyObject, uidOf } from '../../../../kubernetes/api/object-meta.ts';
import { invalidObject } from '../../../../kubernetes/api/status-errors.ts';
import { writeOptions } from '../../../../kubernetes/http/options.ts';
import { type Namespace, validateNamespaceFinalizers } from '../../../../kubernetes/kinds/namespace/strategy.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { admitted, mutatedWithEntries } from '../../admission/dynamic-admission.ts';
import { bodyOf, type Call, decodeBody } from '../../objects/calls/call.ts';
import type { HandlerResult } from '../../objects/calls/handler-result.ts';
import { change } from '../../objects/changes/change.ts';
import { entriesAfter, updateBy, updateManagedFields } from '../../objects/changes/field-ownership.ts';
import type { RequestEnvironment } from '../environment.ts';
import { placeInNamespace } from './create.ts';
import { checkUid, checkVersion } from './sent-version.ts';
import { changedResponse, checkName, targetOf, writeOrFinish } from './update.ts';

export function* handleFinalize(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const options = writeOptions(call.request, 'UpdateOptions');
  const body = bodyOf(call);
  const decoded = decodeBody(environment, call, body, options.fieldValidation);
  const { strategy, info } = call.served;
  placeInNamespace(decoded.object, call.served, '');
  checkName(call, decoded.object);
  const changed = yield* change(environment, targetOf(call, options.isDryRun), function* (current) {
    const sent = cloneJson(decoded.object);
    const old = current.object;
    checkUid(call.served, call.request, sent.metadata, uidOf(old));
    checkVersion(call.served, current, sent.metadata);
    strategy.setDefaults(sent);
    const ownership = updateBy(call, options.fieldManager, body);
    const ofSent = entriesAfter(environment, call.served, old, sent, ownership, 'object');
    const subject = { operation: 'UPDATE', object: sent, oldObject: old, entries: ofSent } as const;
    const { object: namespace, entries } = yield* mutatedWithEntries(environment, call, subject);
    const { spec = {} } = namespace as Namespace;
    strategy.prepareForUpdate(namespace, old, environment.stamp.wallMs);
    const errors = [...strategy.validateFinalization(namespace, old), ...validateNamespaceFinalizers(spec, true)];
    if (errors.length > 0) throw invalidObject(info, current.name, errors);
    (namespace as Mutable<AnyObject>).spec = spec;
    updateManagedFields(namespace, old, entries);
    yield* admitted(environment, call, { ...subject, object: namespace, entries });
    return writeOrFinish(namespace);
  });
  return yield* changedResponse(environment, call, changed, decoded.warnings);
}
