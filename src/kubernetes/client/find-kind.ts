/**
 * Finds kinds by the names that users type, such as `deploy` or `pods`. Throws StatusErrors with the messages of
 * kubectl.
 */
import { shown } from '../../base/argument-checks.ts';
import { parseApiVersion } from '../api/group-version.ts';
import { formatFieldSelector } from '../api/selectors/field-selector.ts';
import { badRequest } from '../api/status-errors.ts';
import type { KindRegistry, ResourceInfo } from '../kinds/registry.ts';

export interface NamedResource {
  readonly info: ResourceInfo;
  readonly name: string;
}

/** The fields that identify the kind of an object. */
export interface TypeMeta {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
}

/**
 * Finds a resource by its plural, singular, short name or kind, as kubectl does. A group can follow, also without its
 * end (`certificates.cert-manager`), and a version before the group (`deployments.v1.apps`). Without a group, the core
 * group takes precedence. Models client-go restmapper/shortcut.go and apimachinery pkg/api/meta/restmapper.go.
 */
export function findResource({ resources }: KindRegistry, text: string): ResourceInfo | undefined {
  const [word = '', ...rest] = text.toLowerCase().split('.');
  const named = resources.filter((info) => isCalled(info, word));
  const byShortName = resources.filter(({ shortNames }) => shortNames.includes(word));
  const found = [...named, ...byShortName];
  if (rest.length === 0) return found.find(({ group }) => group === '') ?? found[0];
  const [version, ...groupBehind] = rest;
  const group = rest.join('.');
  const groupBehindVersion = groupBehind.join('.');
  return (
    found.find((info) => info.version === version && info.group === groupBehindVersion) ??
    found.find((info) => info.group === group) ??
    found.find((info) => info.group.startsWith(group))
  );
}

function isCalled({ resource, singular, kind }: ResourceInfo, word: string): boolean {
  return resource === word || singular === word || kind.toLowerCase() === word;
}

/** Finds a resource like `findResource`. Throws an error if there is none. */
export function mustFindResource(kinds: KindRegistry, text: string): ResourceInfo {
  const found = findResource(kinds, text);
  if (found === undefined) throw badRequest(`the server doesn't have a resource type ${JSON.stringify(text)}`);
  return found;
}

/**
 * Finds the resource and the name in a reference such as `deployment/web`. Throws an error if the kind does not exist.
 */
export function findReference(kinds: KindRegistry, reference: string): NamedResource {
  const slash = reference.indexOf('/');
  if (slash === -1 || slash === reference.length - 1) {
    throw badRequest(`expected a reference such as deployment/web, not ${JSON.stringify(reference)}`);
  }
  return { info: mustFindResource(kinds, reference.slice(0, slash)), name: reference.slice(slash + 1) };
}

/** Finds one object, such as `pod/web`, or all of a resource, such as `pods`. Then the name is empty. */
export function findSelection(kinds: KindRegistry, text: string): NamedResource {
  return text.includes('/') ? findReference(kinds, text) : { info: mustFindResource(kinds, text), name: '' };
}

/** Returns the field selector for objects that have all these names and fields. Empty parts are left out. */
export function selectorForNames(names: readonly string[], fieldSelector = ''): { readonly fieldSelector?: string } {
  const requirements = names
    .filter(Boolean)
    .map((value) => ({ field: 'metadata.name', operator: '=', value }) as const);
  const parts = [formatFieldSelector({ requirements }), fieldSelector].filter(Boolean);
  return parts.length === 0 ? {} : { fieldSelector: parts.join(',') };
}

/** Finds the resource of an object. Throws an error if there is none. */
export function findKindOf(kinds: KindRegistry, { apiVersion, kind }: TypeMeta): ResourceInfo {
  if (apiVersion === undefined || kind === undefined) {
    throw badRequest('the object must have an apiVersion and a kind');
  }
  if (typeof apiVersion !== 'string' || typeof kind !== 'string') {
    throw badRequest(`apiVersion and kind must be texts, not ${shown(apiVersion)} and ${shown(kind)}`);
  }
  const groupVersion = parseApiVersion(apiVersion);
  const info = groupVersion === undefined ? undefined : kinds.kind({ ...groupVersion, kind });
  if (info !== undefined) return info;
  throw badRequest(`no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(apiVersion)}`);
}
