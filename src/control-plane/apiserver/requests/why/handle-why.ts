/**
 * Handles `GET .../NAME/why`, a subresource that Threemaster adds to every object to explain why it is in its current
 * state. The response is plain text, or JSON with `output=json`. Users need the permissions to read the object and to
 * list the events of its namespace.
 */
import { utf8 } from '../../../../base/bytes.ts';
import { invalid, notSupported } from '../../../../kubernetes/api/field-error.ts';
import { invalidObject, notFound } from '../../../../kubernetes/api/status-errors.ts';
import { integerOf, valueOf } from '../../../../kubernetes/http/query.ts';
import type { ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import { type Flow, waitUntil } from '../../../../runtime/actor/flow.ts';
import { type Evidence, isSameAddress, type KnownObject, type ObjectAddress } from '../../../why/evidence.ts';
import { explain, subjectsOf, type Why } from '../../../why/why.ts';
import { authorizeRequest } from '../../access/authorization.ts';
import { completeJson, type HandlerResult } from '../../objects/calls/handler-result.ts';
import type { User } from '../../objects/calls/user.ts';
import { awaitBarrier } from '../../objects/storage/store-client.ts';
import type { ServedResource, StoredResource } from '../../objects/storage/stored-resource.ts';
import { writeKey } from '../../objects/storage/write-history.ts';
import type { RequestEnvironment } from '../environment.ts';
import { evidenceOf, type Gathered, knownOf } from './cluster-evidence.ts';
import { gatherWrites, readLeader } from './gather.ts';

export const whySubresource = 'why';

/** How often writes are collected for objects that were added in the meantime. */
const collectionsMax = 3;
const contactWaitMs = 500;

interface WhyOptions {
  readonly output: string;
  readonly sinceMs: number | null;
}

/** Throws StatusError Forbidden if the user may not read what the response contains. */
export function* authorizeWhy(environment: RequestEnvironment, user: User, request: ResourceRequest): Flow<void> {
  yield* authorizeRequest(environment, user, { ...request, subresource: '' });
  const isInNamespace = request.namespace !== '' && request.resource !== 'namespaces';
  const namespace = isInNamespace ? request.namespace : 'default';
  const events = { group: '', version: 'v1', resource: 'events', subresource: '', verb: 'list', namespace, name: '' };
  yield* authorizeRequest(environment, user, { ...request, ...events, verb: 'list', parameters: {} });
}

export function* handleWhy(
  environment: RequestEnvironment,
  user: User,
  request: ResourceRequest,
  { stored }: ServedResource,
): Flow<HandlerResult> {
  const { output, sinceMs } = optionsOf(request);
  const { namespace, name } = request;
  const why = yield* explainCached(environment, yield* gather(environment, user), stored, { namespace, name, sinceMs });
  return output === 'json' ? completeJson(200, why) : plainText(why.text);
}

/** Explains an object from the cache, and from the memories of all API servers. Throws StatusError NotFound. */
export function* explainCached(
  environment: RequestEnvironment,
  gathered: Gathered,
  stored: StoredResource,
  { namespace, name, sinceMs }: Pick<ObjectAddress, 'namespace' | 'name'> & Pick<WhyOptions, 'sinceMs'>,
): Flow<Why> {
  const { group, resource, isNamespaced } = stored.info;
  const location = { group, resource, namespace: isNamespaced ? namespace : '', name };
  const evidence = yield* collect(environment, gathered, location, stored);
  const target = knownAt(environment, location, stored);
  if (target === null && !evidence.writes.some((write) => isSameAddress(write, location)))
    throw notFound(stored.info, name);
  return explain(evidence, location, target, sinceMs);
}

/**
 * Adds the remembered writes of all objects that matter. While other API servers are asked, such objects can be added,
 * for example new pods. Then the writes of these are collected, too.
 */
function* collect(
  environment: RequestEnvironment,
  gathered: Gathered,
  address: ObjectAddress,
  stored: StoredResource,
): Flow<Evidence> {
  const objects = new Set([writeKey(address)]);
  let evidence = evidenceOf(environment, gathered);
  for (let round = 0; round < collectionsMax; round += 1) {
    const target = knownAt(environment, address, stored);
    const subjects = target === null ? [] : subjectsOf(evidence, target);
    if (round > 0 && subjects.every((subject) => objects.has(writeKey(subject)))) break;
    for (const subject of subjects) objects.add(writeKey(subject));
    const revisions = subjects.map(({ revision }) => revision);
    const memories = yield* gatherWrites(environment, { revisions, objects: [...objects] });
    evidence = evidenceOf(environment, { ...gathered, ...memories });
  }
  return evidence;
}

function knownAt(
  { cache }: RequestEnvironment,
  { namespace, name }: ObjectAddress,
  stored: StoredResource,
): KnownObject | null {
  const entry = cache.get(stored, namespace, name);
  return entry === undefined ? null : knownOf(entry);
}

/**
 * Reads who leads, and waits until the cache is current. Without a majority of the masters, the cache is all there is.
 */
function* gather(environment: RequestEnvironment, user: User): Flow<Gathered> {
  const { settings } = environment;
  const hasStore = yield* reachesStore(environment);
  const { elections, controllers: controllerNames = null } = settings;
  const common = { asker: user.name, controllerNames, hasStore, writes: [], silent: [] };
  if (!hasStore) return { ...common, controllers: { type: 'unknown' }, scheduler: { type: 'unknown' } };
  yield* awaitBarrier(environment);
  const controllers = yield* readLeader(environment, elections?.controllers);
  return { ...common, controllers, scheduler: yield* readLeader(environment, elections?.scheduler) };
}

/** Waits a moment if the store has been silent, because a partition or a pause may just have ended. */
function* reachesStore(environment: RequestEnvironment): Flow<boolean> {
  return yield* waitUntil(() => !environment.contact.isSilent(environment.stamp.monotonicMs), contactWaitMs);
}

function optionsOf(request: ResourceRequest): WhyOptions {
  const output = valueOf(request, 'output') || 'text';
  const sinceSeconds = integerOf(request, 'sinceSeconds') ?? null;
  const errors = [
    ...(['text', 'json'].includes(output) ? [] : [notSupported('output', output, ['text', 'json'])]),
    ...(sinceSeconds === null || sinceSeconds > 0
      ? []
      : [invalid('sinceSeconds', sinceSeconds, 'must be greater than 0')]),
  ];
  if (errors.length > 0) throw invalidObject({ group: '', kind: 'WhyOptions' }, request.name, errors);
  return { output, sinceMs: sinceSeconds === null ? null : sinceSeconds * 1_000 };
}

function plainText(text: string): HandlerResult {
  const contentType = 'text/plain; charset=utf-8';
  return { type: 'complete', response: { status: 200, contentType, bytes: utf8(text), warnings: [], headers: {} } };
}
