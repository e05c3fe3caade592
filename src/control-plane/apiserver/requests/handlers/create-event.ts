/**
 * POST of an Event. Most writes of a pod are Events of the cluster's own components, and all of them have the form that
 * EventRecorder gives them. Such a body is valid and has known managed fields, so the stored JSON is assembled from its
 * parts, without decoding it. Any other request takes the path of all kinds in create.ts. Both store the same bytes.
 */

import { utf8Text } from '../../../../base/bytes.ts';
import { isPlainTimestamp, timestampSeconds } from '../../../../base/time.ts';
import { transientUtf8 } from '../../../../base/transient-bytes.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { isSystemComponent } from '../../access/internal.ts';
import { nodeOf } from '../../access/node-authorizer.ts';
import { isAnybodyAsked } from '../../admission/dynamic-admission.ts';
import { isOpenNamespace } from '../../admission/namespace-lifecycle.ts';
import { hasQuotas } from '../../admission/quota.ts';
import type { Call } from '../../objects/calls/call.ts';
import type { HandlerResult } from '../../objects/calls/handler-result.ts';
import type { Encoded } from '../../objects/changes/change.ts';
import { managerName } from '../../objects/changes/field-ownership.ts';
import { newUid } from '../../objects/identity.ts';
import { storageKey } from '../../objects/storage/stored-resource.ts';
import { commit } from '../../objects/storage/write.ts';
import type { RequestEnvironment } from '../environment.ts';
import { createdResponse, handleCreate, nameTaken } from './create.ts';

/** The parts of a body, as JSON. Those of `involvedObject` are separate, because they are stored in another order. */
type EventParts = Readonly<
  Record<'name' | 'namespace' | 'kind' | 'apiVersion' | 'subject' | 'version' | 'rest' | 'time', string> &
    Partial<Record<'subjectNamespace' | 'uid' | 'host', string>>
>;

/** A string that is not empty, and that JSON.stringify would write in the same way. */
const text = String.raw`"(?:[^"\\\0-\x1f]|\\["\\n])+"`;
const recordedEvent = new RegExp(
  [
    String.raw`^\{"apiVersion":"v1","kind":"Event",`,
    String.raw`"metadata":\{"name":"(?<name>[\w.-]+\.[\da-f]+)","namespace":"(?<namespace>[a-z\d-]+)"\},`,
    String.raw`"involvedObject":\{(?<kind>"kind":${text})(?<apiVersion>,"apiVersion":${text})(?<subject>,"name":${text})`,
    String.raw`(?<subjectNamespace>,"namespace":"\k<namespace>")?(?<uid>,"uid":${text})?`,
    String.raw`(?<version>(?:,"resourceVersion":${text})?(?:,"fieldPath":${text})?)`,
    String.raw`(?<rest>\},"reason":${text},"message":${text},"source":\{"component":${text}(?:,"host":"(?<host>[\w.-]+)")?\},`,
    String.raw`"firstTimestamp":"(?<time>[^"]+)","lastTimestamp":"\k<time>","count":1,"type":${text},`,
    String.raw`"reportingComponent":${text},"reportingInstance":"\k<host>"\})$`,
  ].join(''),
);
/** A longer body could exhaust the stack of the regular expression. */
const bodyBytesMax = 4_096;

export function handleCreateEvent(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const parts = needsNoAdmission(environment, call) ? partsOf(call) : undefined;
  return parts === undefined ? handleCreate(environment, call) : createRecorded(environment, call, parts);
}

/** Returns whether nothing could refuse or change a valid Event of this request, and nothing has to see it. */
function needsNoAdmission(environment: RequestEnvironment, { request, served, user }: Call): boolean {
  return (
    isSystemComponent(request) &&
    nodeOf(user) === undefined &&
    Object.keys(request.parameters).length === 0 &&
    request.repeated === undefined &&
    environment.audit === null &&
    !isAnybodyAsked(environment, served) &&
    isOpenNamespace(environment, request.namespace) &&
    !hasQuotas(environment, request.namespace)
  );
}

/** Returns undefined unless the body is a valid Event in the form of EventRecorder. */
function partsOf({ request: { body, namespace } }: Call): EventParts | undefined {
  if (body?.encoding !== 'json' || body.bytes.length > bodyBytesMax) return undefined;
  const parts = recordedEvent.exec(utf8Text(body.bytes))?.groups as EventParts | undefined;
  if (parts?.namespace !== namespace || !isPlainTimestamp(parts.time)) return undefined;
  return parts.subjectNamespace !== undefined || namespace === 'default' ? parts : undefined;
}

function* createRecorded(environment: RequestEnvironment, call: Call, parts: EventParts): Flow<HandlerResult> {
  const { served, request } = call;
  const { stored } = served;
  const next = storedEvent(environment, call, parts);
  const key = storageKey(stored, request.namespace, parts.name);
  const written = yield* commit(environment, { stored, key, previous: null, next, fence: request.fence, origin: call });
  if (written.type !== 'committed') throw nameTaken(environment, served, request.namespace, parts.name);
  return yield* createdResponse(environment, call, written.bytes, []);
}

/** The object of the result has only its type and metadata. */
function storedEvent({ random, stamp }: RequestEnvironment, call: Call, parts: EventParts): Encoded {
  const { name, namespace, kind, subjectNamespace = '', subject, uid = '', apiVersion, version, rest, host } = parts;
  const time = timestampSeconds(stamp.wallMs);
  const metadata = { name, namespace, uid: call.request.uid ?? newUid(random), creationTimestamp: time };
  const manager = JSON.stringify(managerName(call, ''));
  const json =
    `{"kind":"Event","apiVersion":"v1","metadata":${JSON.stringify(metadata).slice(0, -1)},` +
    `"managedFields":[{"manager":${manager},"operation":"Update","apiVersion":"v1","time":"${time}",` +
    `"fieldsType":"FieldsV1","fieldsV1":${host === undefined ? fieldsWithoutHost : fieldsWithHost}}]},` +
    `"involvedObject":{${kind}${subjectNamespace}${subject}${uid}${apiVersion}${version}${rest}`;
  return { object: { kind: 'Event', apiVersion: 'v1', metadata }, bytes: transientUtf8(json) };
}

const fieldsWithoutHost =
  '{"f:count":{},"f:firstTimestamp":{},"f:involvedObject":{},"f:lastTimestamp":{},"f:message":{},"f:reason":{},"f:reportingComponent":{},"f:source":{"f:component":{}},"f:type":{}}';
const fieldsWithHost =
  '{"f:count":{},"f:firstTimestamp":{},"f:involvedObject":{},"f:lastTimestamp":{},"f:message":{},"f:reason":{},"f:reportingComponent":{},"f:reportingInstance":{},"f:source":{"f:component":{},"f:host":{}},"f:type":{}}';
