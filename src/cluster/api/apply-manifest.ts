/**
 * Applies the objects of a manifest with a client-side three-way merge, as `kubectl apply` does. It implements
 * `cluster.api.apply`.
 */

import { must } from '../../base/assert.ts';
import { nearestName } from '../../base/nearest-name.ts';
import { duplicateKeysText } from '../../kubernetes/api/body.ts';
import { parseApiVersion } from '../../kubernetes/api/group-version.ts';
import { equalJson, type JsonObject } from '../../kubernetes/api/json/json.ts';
import { textOfProgram } from '../../kubernetes/api/json/json-for-programs.ts';
import { readJson } from '../../kubernetes/api/json/json-text.ts';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import { applyMergePatch } from '../../kubernetes/api/patch/merge-patch.ts';
import { threeWayPatch } from '../../kubernetes/api/patch/three-way-patch.ts';
import { quantityProblem } from '../../kubernetes/api/quantity.ts';
import { StatusError, statusErrorOf } from '../../kubernetes/api/status.ts';
import { unusable } from '../../kubernetes/api/status-errors.ts';
import { findKindOf } from '../../kubernetes/client/find-kind.ts';
import { malformedValueIn } from '../../kubernetes/kinds/decoding/decode.ts';
import { builtInSchemas } from '../../kubernetes/kinds/decoding/schema.ts';
import { builtInRegistry, type ResourceInfo } from '../../kubernetes/kinds/registry.ts';
import type { ResourceQuota } from '../../kubernetes/kinds/resourcequota/types.ts';
import type { ApiResponse, ResourceRequest } from '../../kubernetes/protocol/apiserver.ts';
import type { Deadline } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';
import type { Environment } from '../options/environment.ts';
import { type Duplicates, describeObject, type Manifest } from '../options/manifest.ts';
import { objectsToApply } from '../options/manifest-folders.ts';
import { type CallOptions } from './api-options.ts';
import { recordIn, withRecord } from './applied-record.ts';
import { buildRequest, objectIn, type RequestDetails } from './build-request.ts';

export interface ApplyOptions extends CallOptions {
  /** The namespace for objects that do not specify one. Default: `default`. */
  readonly namespace?: string;
  /**
   * What happens to unknown fields and duplicate keys, as with `kubectl apply --validate`. `strict` rejects with a
   * StatusError. `warn` drops them, and reports them in the result and as Node.js process warnings. `ignore` drops
   * them. Of a duplicate key, the last value stays. By default, as with kubectl, an unknown field is rejected and a
   * duplicate key is not, but causes a warning.
   */
  readonly validate?: 'strict' | 'warn' | 'ignore';
  /** Leaves out the objects of these kinds, such as `['ServiceMonitor']` in a cluster without that operator. */
  readonly skipKinds?: readonly string[];
}

/** An object of a manifest, and what `apply` did to it. */
export interface Applied {
  readonly object: KubernetesObject;
  readonly change: 'created' | 'configured' | 'unchanged';
  /** The warnings of the API server, such as `unknown field "spec.replicsa"`. Absent if there are none. */
  readonly warnings?: readonly string[];
}

export interface ApplyTarget {
  readonly info: ResourceInfo;
  /** The API server cannot find these, because it gets the object and not its text. */
  readonly duplicates: Duplicates | undefined;
  readonly send: (request: ResourceRequest) => Promise<ApiResponse>;
  readonly environment: Environment;
  readonly newUid: () => string;
  readonly quotaDeadline: () => Deadline;
}

const validationModes = { strict: 'Strict', warn: 'Warn', ignore: 'Ignore' } as const;

/** How long an object waits for the controller of a ResourceQuota that was applied just before it. */
export const quotaStatusTimeoutMs = 10_000;
const quotaRefusal = /forbidden: (exceeded|status unknown for) quota: ([^,]+),/;

/** Applies the objects in their order. Rejects with StatusError: at once, or for unknown kinds at the end. */
export async function applyManifest(
  manifest: Manifest,
  client: Omit<ApplyTarget, 'info' | 'duplicates'>,
  findKind: (object: AnyObject) => Promise<ResourceInfo>,
  options: ApplyOptions,
): Promise<Applied[]> {
  const results: Applied[] = [];
  const repeats = new Map<unknown, Duplicates>();
  const unknown = new Map<StatusError, AnyObject>();
  const onDuplicates = (found: Duplicates): void => void repeats.set(found.object, found);
  for (const object of await objectsToApply(manifest, client.environment.os, { onDuplicates })) {
    if (options.skipKinds?.includes(object.kind)) continue;
    try {
      const target = { info: await findKind(object), duplicates: repeats.get(object), ...client };
      results.push(await applyObject(object, target, options));
    } catch (cause) {
      const error = applyError(cause, object, describeObject(object, manifest));
      if (!isUnknownKind(error)) throw error;
      unknown.set(error, object);
    }
  }
  if (unknown.size > 0) throw unknownKindsError(unknown);
  return results;
}

/** Creates an object, or changes the fields that differ. Rejects with StatusError. */
async function applyObject(object: AnyObject, target: ApplyTarget, options: ApplyOptions): Promise<Applied> {
  const { info, duplicates } = target;
  if (duplicates !== undefined && options.validate === 'strict') {
    const { encoding, messages } = duplicates;
    const found = encoding === 'yaml' ? duplicateKeysText(messages) : messages.join(', ');
    throw unusable(info, `strict decoding error: ${found}`);
  }
  const deadline = target.quotaDeadline();
  let quota: string | undefined;
  const attempt = async (): Promise<Applied | null> => {
    // Whether the limits are in force must be known before the attempt, because they can change at any time.
    const isFinal = deadline.hasPassed || (quota !== undefined && (await isInForce(quota, object, target, options)));
    return createOrPatch(object, target, options).catch((error: unknown) => {
      const [, cause, name] = quotaRefusal.exec(error instanceof StatusError ? error.message : '') ?? [];
      if (name === undefined || (isFinal && cause === 'exceeded') || deadline.hasPassed) throw error;
      quota = name;
      return null;
    });
  };
  return (await waitUntil(deadline, attempt)) ?? createOrPatch(object, target, options);
}

/** Returns an error whose message names the refused object. Its `status` remains that of the API server. */
function applyError(error: unknown, object: AnyObject, title: string): unknown {
  if (!(error instanceof StatusError)) return error;
  const { status } = error;
  // The refusal of a patch quotes the whole object before it names the field.
  const problem = error.message.replace(/^[^\n]*?patch: Invalid value: .*: (?=strict decoding error: )/s, '');
  const message = `cannot apply ${title}: ${problem}${adviceOn(error, object)}`;
  return Object.assign(statusErrorOf({ ...status, message }), { status });
}

/** Returns what the message of the API server leaves out, because it is that of Kubernetes. */
function adviceOn(error: StatusError, object: AnyObject): string {
  if (missingNamespaceOf(error) !== null) return '. Apply that Namespace first';
  if (hasUnknownField(error))
    return ". Correct or remove the field, or let apply drop it with the option validate: 'warn'";
  const quantity = error.message.includes(quantityProblem) ? quantityErrorIn(object) : null;
  return quantity === null ? '' : `. ${quantity}: write a number with a suffix such as m, Mi or Gi`;
}

function quantityErrorIn(object: AnyObject): string | null {
  const groupVersion = parseApiVersion(object.apiVersion);
  const schema = groupVersion && builtInSchemas.kind({ kind: object.kind, ...groupVersion });
  return schema === undefined ? null : malformedValueIn(exactTree(object), schema, builtInSchemas);
}

/** Returns the namespace for lack of which an object was refused, or null. */
export function missingNamespaceOf(error: unknown): string | null {
  const { reason, details } = error instanceof StatusError ? error.status : { reason: '', details: undefined };
  return reason === 'NotFound' && details?.kind === 'namespaces' ? (details.name ?? null) : null;
}

/** Returns whether `apply` has failed for a kind, a field or a namespace that does not exist. */
export function isRefusedManifest(error: Error): boolean {
  return isUnknownKind(error) || hasUnknownField(error) || missingNamespaceOf(error) !== null;
}

function hasUnknownField({ message }: Error): boolean {
  return /strict decoding error: .*unknown field/.test(message);
}

function isUnknownKind(error: unknown): error is StatusError {
  return error instanceof StatusError && error.status.message?.startsWith('no matches for kind') === true;
}

/** Returns one error for all objects whose kinds the cluster does not have. */
function unknownKindsError(objects: ReadonlyMap<StatusError, AnyObject>): unknown {
  const { status } = must([...objects.keys()][0], 'a kind is unknown');
  const lines = Array.from(objects, ([{ message }, object]) => {
    const meant = kindMeantBy(object);
    return meant === undefined ? message : `${message}. Did you mean "${meant}"?`;
  });
  const others = [...objects.values()].filter((object) => kindMeantBy(object) === undefined);
  const list = [...new Set(others.map(({ kind }) => `'${kind}'`))].join(', ');
  const remedy = `Apply their definitions first, update their apiVersion, or leave them out: apply(manifest, { skipKinds: [${list}] })`;
  const message = [...lines, ...(others.length === 0 ? [] : [remedy])].join('\n');
  return Object.assign(statusErrorOf({ ...status, message }), { status });
}

/** Returns the built-in kind of the same API version that has a similar name. */
function kindMeantBy({ apiVersion, kind }: AnyObject): string | undefined {
  const groupVersion = parseApiVersion(apiVersion);
  const known =
    groupVersion === undefined
      ? []
      : builtInRegistry()
          .resourcesOf(groupVersion)
          .map((each) => each.kind);
  return known.includes(kind) ? undefined : nearestName(kind, known);
}

/** Returns whether the controller has copied the limits of a quota into its status, which admission reads. */
async function isInForce(
  name: string,
  object: AnyObject,
  target: ApplyTarget,
  options: ApplyOptions,
): Promise<boolean> {
  const request = buildRequest('get', quotaInfo(), { namespace: namespaceFor(object, options) }, { name });
  const quota = await target.send(request).then(objectIn, () => null);
  const { spec, status } = (quota ?? {}) as Partial<ResourceQuota>;
  return equalJson(spec?.hard, status?.hard);
}

function quotaInfo(): ResourceInfo {
  return findKindOf(builtInRegistry(), { apiVersion: 'v1', kind: 'ResourceQuota' });
}

function namespaceFor({ metadata }: AnyObject, options: ApplyOptions): string {
  return metadata.namespace || (options.namespace ?? 'default');
}

async function createOrPatch(object: AnyObject, target: ApplyTarget, options: ApplyOptions): Promise<Applied> {
  const { info } = target;
  const name = object.metadata.name ?? '';
  const namespace = namespaceFor(object, options);
  const send = (verb: 'get' | 'create' | 'patch', details: RequestDetails): Promise<ApiResponse> =>
    target.send(buildRequest(verb, info, { namespace }, details));
  const metadata = { ...object.metadata, namespace: info.isNamespaced ? namespace : undefined };
  const schema = builtInSchemas.kind(info);
  const shape = schema === undefined ? null : builtInSchemas.patchShape(schema);
  const wanted = withRecord(exactTree({ ...object, metadata }), shape);
  const parameters = { fieldValidation: validationModes[options.validate ?? 'strict'] };
  const repeated = options.validate === 'ignore' ? [] : (target.duplicates?.messages ?? []);
  const found = await send('get', { name });
  if (found.status === 404) {
    // As a patch would, this leaves out the fields that are null. Like kubectl, it drops the version of an export.
    const body = applyMergePatch(applyMergePatch({}, wanted), { metadata: { resourceVersion: null } });
    return applied(await send('create', { body, parameters, uid: target.newUid() }), null, repeated, target);
  }
  const current = objectIn(found);
  const live = exactTree(current);
  const body = threeWayPatch({ last: recordIn(live), wanted, live }, shape);
  if (Object.keys(body).length === 0) return applied(found, current, repeated, target);
  const patch = shape === null ? 'merge' : 'strategic';
  return applied(await send('patch', { name, body, patch, parameters }), current, repeated, target);
}

function exactTree(object: unknown): JsonObject {
  return readJson(textOfProgram(object)) as JsonObject;
}

function applied(
  response: ApiResponse,
  former: KubernetesObject | null,
  repeated: readonly string[],
  { environment }: ApplyTarget,
): Applied {
  const object = objectIn(response);
  const warnings = [...response.warnings, ...repeated];
  for (const warning of warnings.filter((text) => text.startsWith('unknown field') || repeated.includes(text))) {
    environment.warn(`${object.kind} ${object.metadata.name}: ${warning}`, 'ManifestWarning');
  }
  const isSame = object.metadata.resourceVersion === former?.metadata.resourceVersion;
  const change = former === null ? 'created' : isSame ? 'unchanged' : 'configured';
  return warnings.length === 0 ? { object, change } : { object, change, warnings };
}
