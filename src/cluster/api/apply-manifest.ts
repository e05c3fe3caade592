/** Applies the objects of a manifest on the client's side, as `kubectl apply` does. */
import { isJsonObject, type JsonObject } from '../../kubernetes/api/json/json.ts';
import { textOfProgram } from '../../kubernetes/api/json/json-for-programs.ts';
import { readJson } from '../../kubernetes/api/json/json-text.ts';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import { objectOf, treeOf } from '../../kubernetes/api/object-tree.ts';
import { makeMergePatch } from '../../kubernetes/api/patch/merge-patch.ts';
import { isNotFound } from '../../kubernetes/api/status-errors.ts';
import type { ResourceInfo } from '../../kubernetes/kinds/registry.ts';
import type { ApiResponse, ResourceRequest } from '../../kubernetes/protocol/apiserver.ts';
import type { Environment } from '../options/environment.ts';
import { type CallOptions } from './api-options.ts';
import { buildRequest, objectIn, type RequestDetails } from './build-request.ts';

export interface ApplyOptions extends CallOptions {
  /** The namespace for objects that do not specify one. Default: `default`. */
  readonly namespace?: string;
  /**
   * What happens to unknown fields, as with `kubectl apply --validate`. `strict` rejects with a StatusError. `warn`
   * drops them, and reports them in the result and as Node.js process warnings. `ignore` drops them. Default: `warn`.
   */
  readonly validate?: 'strict' | 'warn' | 'ignore';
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
  readonly send: (request: ResourceRequest) => Promise<ApiResponse>;
  readonly environment: Environment;
  readonly newUid: () => string;
}

const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';
const validationModes = { strict: 'Strict', warn: 'Warn', ignore: 'Ignore' } as const;

/** Creates an object, or changes the fields that differ. Rejects with StatusError. */
export async function applyObject(object: AnyObject, target: ApplyTarget, options: ApplyOptions): Promise<Applied> {
  const { name = '', namespace = options.namespace ?? 'default' } = object.metadata;
  const send = (verb: 'get' | 'create' | 'patch', details: RequestDetails): Promise<ApiResponse> =>
    target.send(buildRequest(verb, target.info, { namespace }, details));
  const text = textOfProgram(object);
  const wanted = objectOf(readJson(text));
  const annotations = { ...wanted.metadata.annotations, [lastApplied]: `${text}\n` };
  const remembered = { ...wanted, metadata: { ...wanted.metadata, annotations } };
  const parameters = { fieldValidation: validationModes[options.validate ?? 'warn'] };
  const current = await send('get', { name })
    .then(objectIn)
    .catch((error: unknown) => {
      if (isNotFound(error)) return null;
      throw error;
    });
  if (current === null)
    return applied(await send('create', { body: remembered, parameters, uid: target.newUid() }), null, target);
  const before = current.metadata.annotations?.[lastApplied];
  const removed = before === undefined ? {} : (makeMergePatch(readJson(before), treeOf(wanted)) as JsonObject);
  const body = mergePatches(removed, treeOf(remembered));
  // Admission adds items to the lists of a pod, which then cannot be replaced.
  const isSamePod = object.apiVersion === 'v1' && object.kind === 'Pod' && !('spec' in removed);
  const patch = isSamePod ? 'strategic' : 'merge';
  return applied(await send('patch', { name, body, patch, parameters }), current, target);
}

function applied(response: ApiResponse, former: KubernetesObject | null, { environment }: ApplyTarget): Applied {
  const object = objectIn(response);
  const { warnings } = response;
  for (const warning of warnings.filter((text) => text.startsWith('unknown field'))) {
    environment.warn(`${object.kind} ${object.metadata.name}: ${warning}`, 'ManifestWarning');
  }
  const isSame = object.metadata.resourceVersion === former?.metadata.resourceVersion;
  const change = former === null ? 'created' : isSame ? 'unchanged' : 'configured';
  return warnings.length === 0 ? { object, change } : { object, change, warnings };
}

/** Merges two merge patches. If both set a field, the value of `over` is used. */
function mergePatches(under: JsonObject, over: JsonObject): JsonObject {
  const merged: JsonObject = { ...under, ...over };
  for (const [name, value] of Object.entries(over)) {
    const below = under[name];
    if (isJsonObject(value) && isJsonObject(below)) merged[name] = mergePatches(below, value);
  }
  return merged;
}
