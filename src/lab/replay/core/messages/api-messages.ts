/**
 * Describes the requests to API servers, their replies and their watch events for the message log of a run. A
 * description has a type, such as `create`, and one part for each object that the message says something about.
 */

import { utf8Text } from '../../../../base/bytes.ts';
import type { ObjectMeta } from '../../../../kubernetes/api/object-meta.ts';
import type {
  ApiRequest,
  ApiResponse,
  ApiStreamItem,
  ResourceRequest,
} from '../../../../kubernetes/protocol/apiserver.ts';
import { shortened } from '../../../reports/core/format.ts';
import { scalarsIn } from '../../../stress/core/names.ts';
import {
  type Action,
  abridged,
  type Description,
  described,
  mention,
  type Part,
  shortUid,
  withContent,
} from '../run-message.ts';

/** The fields that a trace shows of any object, list, Status or event. */
export interface Document {
  readonly metadata?: ObjectMeta;
  readonly data?: unknown;
  readonly spec?: { readonly replicas?: number; readonly holderIdentity?: string };
  readonly status?: unknown;
  readonly details?: { readonly name?: string; readonly uid?: string };
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
  readonly propagationPolicy?: string;
  readonly items?: readonly Document[];
  readonly reason?: string;
  readonly message?: string;
  readonly type?: string;
  readonly object?: Document;
}

const reasonMax = 300;
const actions: Readonly<Record<string, Action>> = { ADDED: 'created', MODIFIED: 'changed', DELETED: 'deleted' };

export function ofApiRequest(request: ApiRequest): Description {
  if (request.type === 'nonResource') return described(`get ${request.path}`);
  const { verb, subresource, parameters, body } = request;
  const type = subresource === '' ? verb : `${verb} ${subresource} of`;
  if (!isWrite(request)) {
    const { labelSelector: selector = '', resourceVersion: version = '' } = parameters;
    const name = pathOf(request, {});
    const text = listed(selector === '' ? name : `${name} with ${selector}`, version && `resourceVersion ${version}`);
    return described(type, [mention(name, text, valuesIn(selector))]);
  }
  const text = body?.encoding === 'json' ? utf8Text(body.bytes) : '';
  const object = verb === 'delete' ? {} : documentOf(text);
  const { name, revision: basedOn, related: holders } = aboutObject(request, object);
  const patch = isSecret(name) ? '' : text;
  const whole = subresource === '' ? contentOf(object, name) : customFields({ status: object.status }, name);
  const content = verb === 'patch' ? patchOf(text, object, name) : whole;
  const conditions = verb === 'delete' ? conditionsOf(documentOf(text), request) : [];
  const description = listed(name, ...content, ...conditions, basedOn === 0 ? '' : `based on revision ${basedOn}`);
  if (parameters.dryRun !== undefined) return described(type, [mention(name, `${description} (dry run)`, holders)]);
  const values = withContent(verb === 'patch' && !patch.startsWith('{') ? patch : valuesOf(object, name));
  const reactsTo = Math.max(0, ...(request.because?.revisions ?? []));
  const write = { type: 'write', isDeletion: verb === 'delete', basedOn, reactsTo, fences: [] } as const;
  return described(type, [{ ...write, name, related: holders, holders, text: description, ...values }]);
}

export function ofApiResponse({ status, bytes }: ApiResponse, request: ApiRequest): Description {
  if (request.type === 'nonResource') return described(`answer ${status}`);
  const object = documentOf(utf8Text(bytes));
  // A 404 without `details` means that the resource type is unknown, not that the object is absent.
  const isAbsent = status === 404 && object.details?.name === request.name;
  if (isAbsent && request.verb === 'get' && request.subresource === '' && isNewest(request)) {
    const name = pathOf(request, {});
    return described('answer', [{ type: 'read', revision: 0, name, related: [], text: `${name} does not exist` }]);
  }
  if (status >= 400) {
    const { reason = 'error', message } = object;
    const isReported = typeof message === 'string' && request.resource !== 'secrets';
    return {
      ...described(`refusal (${status} ${reason})`),
      ...(isReported && { reason: shortened(message, reasonMax) }),
    };
  }
  return described('answer', isWrite(request) ? [partOfWrite(request, object, status)] : partsOfRead(request, object));
}

function partOfWrite(request: ResourceRequest, object: Document, status: number): Part {
  const { verb, subresource, parameters } = request;
  const about = aboutObject(request, object);
  const { name, revision, related } = about;
  // The reply to a deletion can be the last state of the object. The store's reply tells what was written.
  if (revision === 0 || verb.startsWith('delete') || parameters.dryRun !== undefined) {
    const lifecycle = verb === 'delete' ? [uidOf(object), ...deletionOf(object)] : [];
    return mention(name, listed('done', ...lifecycle), related);
  }
  const action = (verb === 'create' || status === 201) && subresource === '' ? 'created' : 'changed';
  const text = listed(
    action === 'created' ? `created ${name}, ${uidOf(object)}` : 'written',
    `revision ${revision}`,
    ...(object.metadata?.deletionTimestamp === undefined ? [] : deletionOf(object)),
  );
  return { type: 'written', action, text, ...about };
}

function partsOfRead(request: ResourceRequest, reply: Document): readonly Part[] {
  const partOf = (object: Document, content?: string): Part => {
    const about = aboutObject(request, object);
    const { name, revision } = about;
    const text = listed(name, content ?? listed(...contentOf(object, name)), `revision ${revision}`);
    return { type: isNewest(request) && revision > 0 ? 'read' : 'mention', text, ...about };
  };
  const objects = request.verb === 'list' ? reply.items : [reply];
  // A list can also come as a table.
  if (!Array.isArray(objects)) return [];
  if (objects.length > 0) return objects.map((object: Document) => partOf(object));
  return [{ ...partOf(reply, 'no objects'), related: valuesIn(request.parameters['labelSelector'] ?? '') }];
}

export function ofApiItem(item: ApiStreamItem, request: ApiRequest): Description {
  if (item.type !== 'chunk' || request.type !== 'resource' || request.verb !== 'watch') return described('item');
  const events = utf8Text(item.bytes).trimEnd().split('\n').map(documentOf);
  const parts = events.flatMap(({ type = '', object = {} }): readonly Part[] => {
    const action = actions[type];
    const about = aboutObject(request, object);
    if (type === 'ERROR') return [mention('', `it ends with the error ${object.reason}`)];
    if (action === undefined) return [];
    const text = listed(
      `${type} ${about.name}`,
      replicasOf(object),
      ...lifecycleOf(object),
      `revision ${about.revision}`,
    );
    return [{ type: 'event', action, text, ...about }];
  });
  return described(parts.length === 0 ? 'item' : 'events', parts);
}

/** Returns the path of an object, its revision or 0, its owners, and the uids. */
function aboutObject(request: ResourceRequest, object: Document): Omit<Part, 'type' | 'text'> & { revision: number } {
  const { resourceVersion, uid, namespace, ownerReferences } = object.metadata ?? {};
  const owners = ownerReferences ?? [];
  const isNamespaced = namespace !== undefined;
  const uids = uid === undefined ? {} : { uids: { own: uid, owners: owners.map((owner) => owner.uid), isNamespaced } };
  const related = owners.map(({ name }) => name);
  const name = pathOf(request, object);
  return { name, revision: Number(resourceVersion) || 0, related, ...uids, ...withContent(valuesOf(object, name)) };
}

/** Returns whether a read must get the newest state. */
function isNewest({ parameters: { resourceVersion = '', continue: page = '' } }: ResourceRequest): boolean {
  return resourceVersion === '' && page === '';
}

export function isWrite({ verb }: { readonly verb: string }): boolean {
  return verb !== 'get' && verb !== 'list' && verb !== 'watch';
}

/** Returns the key of the object in the store, without its prefix. */
function pathOf({ group, resource, namespace, name }: ResourceRequest, { metadata = {} }: Document): string {
  const generated = metadata.generateName === undefined ? '' : `${metadata.generateName}*`;
  const address = [namespace || (metadata.namespace ?? ''), name || (metadata.name ?? generated)];
  return [group, resource, ...address].filter((part) => part !== '').join('/');
}

function isSecret(path: string): boolean {
  return path.startsWith('secrets/');
}

function contentOf(object: Document, path: string): readonly string[] {
  const { data } = object;
  return [
    data === undefined || isSecret(path) ? '' : abridged(JSON.stringify(data)),
    ...customFields(object, path),
    replicasOf(object),
    object.spec?.holderIdentity === undefined ? '' : `held by ${object.spec.holderIdentity || 'nobody'}`,
    ...lifecycleOf(object),
  ];
}

/** Returns what tells an object from another one with its name, and what decides when it is deleted. */
function lifecycleOf(object: Document): readonly string[] {
  const owners = object.metadata?.ownerReferences ?? [];
  const ownedBy = owners.map(({ kind, name, uid }) => `owned by ${kind} ${name} with ${shortUid(uid)}`);
  return [uidOf(object), ...ownedBy, ...deletionOf(object)];
}

/** A merge patch removes all finalizers with a null. */
function deletionOf({ metadata }: Document): readonly string[] {
  const { finalizers, deletionTimestamp } = metadata ?? {};
  const names = [finalizers ?? []].flat().join(' and ');
  return [
    finalizers === undefined ? '' : names === '' ? 'no finalizers' : `finalizers ${names}`,
    deletionTimestamp === undefined ? '' : 'being deleted',
  ];
}

/** An excerpt can lack the finalizers and owners, and the patch of a Secret is not shown at all. */
function patchOf(text: string, object: Document, path: string): readonly string[] {
  const excerpt = isSecret(path) ? '' : abridged(text);
  return excerpt === text ? [text] : [excerpt, ...lifecycleOf(object), ...lifecycleOperationsOf(text)];
}

/** Returns the operations of a JSON patch on the finalizers, the owners and the uid. */
function lifecycleOperationsOf(text: string): readonly string[] {
  try {
    const operations = (text.startsWith('[') ? JSON.parse(text) : []) as readonly Readonly<Record<string, unknown>>[];
    return operations
      .filter(({ path }) => /^\/metadata\/(?:finalizers|ownerReferences|uid)(?:\/|$)/.test(String(path)))
      .map(({ op, path, value }) => `${op} ${path} ${JSON.stringify(value) ?? ''}`.trimEnd());
  } catch {
    return [];
  }
}

/** Returns the preconditions and the propagation policy of a deletion. */
function conditionsOf(
  { preconditions, propagationPolicy }: Document,
  { parameters }: ResourceRequest,
): readonly string[] {
  const { uid, resourceVersion } = preconditions ?? {};
  const policy = propagationPolicy ?? parameters['propagationPolicy'] ?? 'Background';
  return [
    uid ? `if it has ${shortUid(uid)}` : '',
    resourceVersion ? `if it is still at revision ${resourceVersion}` : '',
    policy === 'Background' ? '' : `propagationPolicy ${policy}`,
  ];
}

/** Returns the spec and status of a custom resource, which is recognized by an API group with a dot outside k8s.io. */
function customFields({ spec, status }: Document, path: string): readonly string[] {
  if (!/^[^/]+\.[^/]+(?<!\.k8s\.io)\//.test(path)) return [];
  return Object.entries({ spec, status }).flatMap(([field, value]) =>
    value === undefined ? [] : `${field} ${abridged(JSON.stringify(value))}`,
  );
}

/** Returns the values that a program can have put into an object. */
function valuesOf({ metadata, data, spec, status }: Document, path: string): string {
  const isOwn = data !== undefined || customFields({ spec, status } as Document, path).length > 0;
  const own = isSecret(path) ? [] : [isOwn ? [data, spec, status] : spec?.holderIdentity, metadata?.annotations];
  const keys = isSecret(path) ? [] : Object.keys(data ?? {});
  return scalarsIn([own, keys, metadata?.labels]).join(' ');
}

function replicasOf({ spec }: Document): string {
  return spec?.replicas === undefined ? '' : `${spec.replicas} replicas`;
}

function valuesIn(selector: string): readonly string[] {
  return selector.match(/(?<==)[\w.-]+/g) ?? [];
}

/** The Status of a deletion has the uid in its details. */
function uidOf({ metadata, details }: Document): string {
  const uid = metadata?.uid ?? details?.uid;
  return uid === undefined ? '' : shortUid(uid);
}

function listed(...texts: readonly string[]): string {
  return texts.filter((text) => text !== '').join(', ');
}

/** Returns an empty document for anything but a JSON object with a valid list of owners. Clients can send anything. */
export function documentOf(text: string): Document {
  if (!text.startsWith('{')) return {};
  try {
    const document = JSON.parse(text) as Document;
    const { metadata = {} } = document;
    const owners: unknown = metadata?.ownerReferences ?? [];
    return metadata !== null && Array.isArray(owners) && !owners.includes(null) ? document : {};
  } catch {
    return {};
  }
}
