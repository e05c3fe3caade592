/**
 * The paths of an OpenAPI document: the operations of each resource with their kinds and parameters.
 *
 * kubectl first checks whether PATCH supports `fieldValidation` for a kind. If it does, the server validates fields and
 * kubectl does not.
 * Models the documents of kubernetes api/openapi-spec/v3.
 */
import type { GroupVersion, GroupVersionKind } from '../../api/group-version.ts';
import type { JsonObject } from '../../api/json/json.ts';
import type { Verb } from '../../api/request.ts';
import type { ResourceInfo } from '../registry.ts';
import { componentOfKind, kindEntry, reference } from './openapi-schema.ts';

type Target = 'collection' | 'object';

interface Operation {
  readonly verb: Verb;
  readonly method: string;
  readonly target: Target;
  readonly action: string;
}

/** The words of an operationId before and after the kind, such as `Namespaced` and `Status`. */
interface Naming {
  readonly scope: string;
  readonly suffix: string;
}

const operations: readonly Operation[] = [
  { verb: 'list', method: 'get', target: 'collection', action: 'list' },
  { verb: 'create', method: 'post', target: 'collection', action: 'post' },
  { verb: 'deletecollection', method: 'delete', target: 'collection', action: 'deletecollection' },
  { verb: 'get', method: 'get', target: 'object', action: 'get' },
  { verb: 'update', method: 'put', target: 'object', action: 'put' },
  { verb: 'patch', method: 'patch', target: 'object', action: 'patch' },
  { verb: 'delete', method: 'delete', target: 'object', action: 'delete' },
];
const idVerbs: Readonly<Partial<Record<Verb, string>>> = { get: 'read', update: 'replace', deletecollection: 'delete' };
const selection = 'continue fieldSelector labelSelector limit resourceVersion resourceVersionMatch timeoutSeconds';
const deletion = 'dryRun gracePeriodSeconds orphanDependents propagationPolicy';
const writing = 'dryRun fieldManager fieldValidation';
const parameterNames: Readonly<Partial<Record<Verb, string>>> = {
  list: `allowWatchBookmarks ${selection} sendInitialEvents watch`,
  create: writing,
  update: writing,
  patch: `${writing} force`,
  delete: deletion,
  deletecollection: `${selection} ${deletion}`,
};
const writes: ReadonlySet<string> = new Set(['post', 'put', 'patch']);
export const customPatchTypes: readonly string[] = [
  'application/json-patch+json',
  'application/merge-patch+json',
  'application/apply-patch+yaml',
];
export const builtInPatchTypes: readonly string[] = [...customPatchTypes, 'application/strategic-merge-patch+json'];

/** The differences between built-in and custom kinds. */
export interface PathOptions {
  readonly patchTypes: readonly string[];
  /** Returns whether a kind has a schema. Paths of other kinds are omitted. */
  readonly hasSchema: (kind: GroupVersionKind) => boolean;
}

/** Returns the root path of a group version: `/api/v1`, `/apis/apps/v1`. */
export function rootOf({ group, version }: GroupVersion): string {
  return group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
}

/**
 * Returns all paths of a group version's resources. Resources without a schema are omitted, such as `exec`, which
 * upgrades the connection.
 */
export function pathsOf(
  groupVersion: GroupVersion,
  resources: readonly ResourceInfo[],
  options: PathOptions,
): JsonObject {
  const { patchTypes, hasSchema } = options;
  const paths: JsonObject = {};
  for (const info of resources) {
    const root = rootOf(groupVersion);
    const scope = info.isNamespaced ? `${root}/namespaces/{namespace}` : root;
    const collection = `${scope}/${info.resource}`;
    const naming = { scope: info.isNamespaced ? 'Namespaced' : '', suffix: '' };
    const add = (path: string, kind: GroupVersionKind, found: readonly Operation[], own: Naming): void => {
      const entries = found.map((each) => [each.method, operationOf(info, kind, each, own, patchTypes)]);
      addPath(paths, path, Object.fromEntries(entries));
    };
    const served = operations.filter(({ verb }) => info.verbs.includes(verb));
    add(
      collection,
      info,
      served.filter(({ target }) => target === 'collection'),
      naming,
    );
    if (info.isNamespaced) {
      add(
        `${root}/${info.resource}`,
        info,
        served.filter(({ verb }) => verb === 'list'),
        { scope: '', suffix: 'ForAllNamespaces' },
      );
    }
    add(
      `${collection}/{name}`,
      info,
      served.filter(({ target }) => target === 'object'),
      naming,
    );
    for (const { name, kind, verbs } of info.subresources) {
      // To create a subresource, a client sends a POST to the path below the object.
      const own = operations.filter(
        ({ verb, target }) => verbs.includes(verb) && (target === 'object' || verb === 'create'),
      );
      if (hasSchema(kind)) add(`${collection}/{name}/${name}`, kind, own, { ...naming, suffix: capitalized(name) });
    }
  }
  return paths;
}

function addPath(paths: JsonObject, path: string, found: JsonObject): void {
  if (Object.keys(found).length === 0) return;
  const named = [...path.matchAll(/\{(\w+)\}/g)].map(([, name = '']) => ({
    name,
    in: 'path',
    required: true,
    schema: { type: 'string', uniqueItems: true },
  }));
  paths[path] = { ...found, ...(named.length === 0 ? {} : { parameters: named }) };
}

function operationOf(
  info: ResourceInfo,
  kind: GroupVersionKind,
  { verb, method, action }: Operation,
  { scope, suffix }: Naming,
  patchTypes: readonly string[],
): JsonObject {
  const isWrite = writes.has(method);
  const schema = reference(verb === 'list' ? `${componentOfKind(kind)}List` : componentOfKind(kind));
  const reply = verb.startsWith('delete') ? {} : { content: { 'application/json': { schema } } };
  const subject = `${verb === 'deletecollection' ? 'Collection' : ''}${scope}${info.kind}${suffix}`;
  const parameters = parameterNames[verb]?.split(' ').map(query);
  return {
    tags: [`${groupName(info)}_${info.version}`],
    operationId: `${idVerbs[verb] ?? verb}${capitalized(groupName(info))}${capitalized(info.version)}${subject}`,
    ...(parameters === undefined ? {} : { parameters }),
    ...(isWrite ? { requestBody: requestBody(method, schema, patchTypes) } : {}),
    responses: { [method === 'post' ? '201' : '200']: { description: 'OK', ...reply } },
    'x-kubernetes-action': action,
    'x-kubernetes-group-version-kind': kindEntry(kind),
  };
}

function requestBody(method: string, schema: JsonObject, patchTypes: readonly string[]): JsonObject {
  if (method !== 'patch') return { content: { '*/*': { schema } }, required: true };
  const anything = { schema: { type: 'object' } };
  return { content: Object.fromEntries(patchTypes.map((type) => [type, anything])), required: true };
}

function query(name: string): JsonObject {
  const isFlag = /^(allowWatchBookmarks|force|orphanDependents|sendInitialEvents|watch)$/.test(name);
  const type = isFlag ? 'boolean' : /^limit$|Seconds$/.test(name) ? 'integer' : 'string';
  return { name, in: 'query', schema: { type, uniqueItems: true } };
}

/** Returns a group as a word for tags and operationIds: `apps`, `core`, `rbacAuthorization`. */
function groupName({ group }: GroupVersion): string {
  const [first = '', ...rest] = group === '' ? ['core'] : group.replace(/\.k8s\.io$/, '').split(/[.-]/);
  return first + rest.map(capitalized).join('');
}

function capitalized(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}
