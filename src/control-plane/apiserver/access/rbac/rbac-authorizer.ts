/**
 * Evaluates the roles and bindings in the watch cache. Bindings are indexed by subject, so that a decision reads only
 * those of the user and of the user's groups. The index is updated from the history of the cache. The rules of a role
 * are parsed once, and kept as long as its cache entry. Models kubernetes pkg/registry/rbac/validation/rule.go and
 * plugin/pkg/auth/authorizer/rbac/rbac.go.
 */
import { aggregateMessage } from '../../../../kubernetes/api/field-error.ts';
import { quoted } from '../../../../kubernetes/api/json/json.ts';
import {
  type Binding,
  type PolicyRule,
  type Role,
  type RoleRef,
  rbacGroup,
  type Subject,
} from '../../../../kubernetes/kinds/role/strategy.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import type { WatchCache } from '../../objects/cache/watch-cache.ts';
import type { Catalog } from '../../objects/catalog/catalog.ts';
import type { StoredResource } from '../../objects/storage/stored-resource.ts';
import { type Attributes, ruleAllows } from './rule.ts';

/** The attributes of a user that bindings can name. */
export interface Asker {
  readonly name: string;
  readonly groups: readonly string[];
}

/** `reason` names the binding that allows the request, or the roles that do not exist. */
export interface AccessDecision {
  readonly isAllowed: boolean;
  readonly reason: string;
}

export interface HeldRules {
  readonly rules: readonly PolicyRule[];
  /** Messages about roles that do not exist, although bindings name them. */
  readonly errors: readonly string[];
}

interface Grant {
  /** The key of the binding in the store. */
  readonly key: string;
  /** Empty for a ClusterRoleBinding. */
  readonly namespace: string;
  readonly name: string;
  readonly roleRef: RoleRef;
  readonly subject: Subject;
}

type Visit = (rule: PolicyRule | null, grant: Grant, error: string) => boolean;

const serviceAccountPrefix = 'system:serviceaccount:';
const noGrants: ReadonlyMap<string, Grant> = new Map();

export class RbacAuthorizer {
  readonly #cache: WatchCache;
  readonly #roles: StoredResource;
  readonly #clusterRoles: StoredResource;
  readonly #bindings: readonly StoredResource[];
  /** The grants by subject, then by the key of their binding. */
  #grants = new Map<string, Map<string, Grant>>();
  /** The subjects of each binding in the index. */
  #subjects = new Map<string, readonly string[]>();
  #rules = new WeakMap<CacheEntry, readonly PolicyRule[]>();
  /** The cache revision of the index. */
  #revision = -1;

  constructor(cache: WatchCache, catalog: Catalog) {
    const stored = (resource: string): StoredResource =>
      catalog.mustServe({ group: rbacGroup, version: 'v1', resource }).stored;
    this.#cache = cache;
    this.#roles = stored('roles');
    this.#clusterRoles = stored('clusterroles');
    this.#bindings = [stored('clusterrolebindings'), stored('rolebindings')];
  }

  /** Returns whether a rule of the user's roles allows a request. */
  decide(asker: Asker, attributes: Attributes): AccessDecision {
    const errors: string[] = [];
    let reason = '';
    this.#visit(asker, attributes.type === 'resource' ? attributes.namespace : '', (rule, grant, error) => {
      if (rule === null) errors.push(error);
      else if (ruleAllows(rule, attributes)) reason = allowedBy(grant);
      return reason === '';
    });
    if (reason !== '') return { isAllowed: true, reason };
    return { isAllowed: false, reason: errors.length === 0 ? '' : `RBAC: ${formatErrors(errors)}` };
  }

  /** Returns all rules of a user in `namespace`, or at cluster scope if `namespace` is empty. */
  rulesOf(asker: Asker, namespace: string): HeldRules {
    const rules: PolicyRule[] = [];
    const errors: string[] = [];
    this.#visit(asker, namespace, (rule, _grant, error) => {
      if (rule === null) errors.push(error);
      else rules.push(rule);
      return true;
    });
    return { rules, errors };
  }

  /** Returns the rules of the role that a binding in `namespace` names; undefined if the role does not exist. */
  rulesOfRole({ kind, name }: RoleRef, namespace: string): readonly PolicyRule[] | undefined {
    const entry =
      kind === 'ClusterRole'
        ? this.#cache.get(this.#clusterRoles, '', name)
        : this.#cache.get(this.#roles, namespace, name);
    return entry === undefined ? undefined : this.#rulesOfEntry(entry);
  }

  /** Visits a user's rules until `visit` returns false. The rules of ClusterRoleBindings come first. */
  #visit(asker: Asker, namespace: string, visit: Visit): void {
    this.#follow();
    const subjects = subjectsOf(asker);
    for (const subject of subjects) if (!this.#visitGrants(`${subject}@`, visit)) return;
    if (namespace === '') return;
    for (const subject of subjects) if (!this.#visitGrants(`${subject}@${namespace}`, visit)) return;
  }

  #visitGrants(subject: string, visit: Visit): boolean {
    for (const grant of (this.#grants.get(subject) ?? noGrants).values()) {
      const rules = this.rulesOfRole(grant.roleRef, grant.namespace);
      if (rules === undefined) {
        const error = `${grant.roleRef.kind.toLowerCase()}.${rbacGroup} ${quoted(grant.roleRef.name)} not found`;
        if (!visit(null, grant, error)) return false;
        continue;
      }
      for (const rule of rules) if (!visit(rule, grant, '')) return false;
    }
    return true;
  }

  #rulesOfEntry(entry: CacheEntry): readonly PolicyRule[] {
    const known = this.#rules.get(entry);
    if (known !== undefined) return known;
    const rules = (entry.object as Role).rules ?? [];
    this.#rules.set(entry, rules);
    return rules;
  }

  /** Updates the index to the revision of the cache. */
  #follow(): void {
    const { revision } = this.#cache;
    if (revision === this.#revision) return;
    for (const stored of this.#bindings) {
      if (this.#cache.isUnchangedSince(stored, this.#revision)) continue;
      const events = this.#cache.historySince(stored, this.#revision);
      if (events === undefined) {
        this.#rebuild();
        break;
      }
      for (const { entry, previous } of events) {
        if (previous !== null) this.#remove(previous.key);
        if (entry !== null) this.#add(entry);
      }
    }
    this.#revision = revision;
  }

  #rebuild(): void {
    this.#grants = new Map();
    this.#subjects = new Map();
    for (const stored of this.#bindings) {
      this.#cache.scanAll(stored, (entry) => {
        this.#add(entry);
        return true;
      });
    }
  }

  #add(entry: CacheEntry): void {
    const { key, namespace, name } = entry;
    const { subjects = [], roleRef } = entry.object as Binding;
    const indexed: string[] = [];
    for (const subject of subjects) {
      const text = subjectKey(subject, namespace);
      if (text === null) continue;
      const location = `${text}@${namespace}`;
      const grants = this.#grants.get(location) ?? new Map<string, Grant>();
      this.#grants.set(location, grants.set(key, { key, namespace, name, roleRef, subject }));
      indexed.push(location);
    }
    this.#subjects.set(key, indexed);
  }

  #remove(key: string): void {
    for (const location of this.#subjects.get(key) ?? []) {
      const grants = this.#grants.get(location);
      grants?.delete(key);
      if (grants?.size === 0) this.#grants.delete(location);
    }
    this.#subjects.delete(key);
  }
}

/**
 * Returns the key of a subject in the index; null if the subject is not valid. The key of a service account is that of
 * its user name.
 */
function subjectKey({ kind, name, namespace = '' }: Subject, bindingNamespace: string): string | null {
  if (kind === 'User') return `u:${name}`;
  if (kind === 'Group') return `g:${name}`;
  const home = namespace === '' ? bindingNamespace : namespace;
  return kind === 'ServiceAccount' && home !== '' ? `u:${serviceAccountPrefix}${home}:${name}` : null;
}

function subjectsOf({ name, groups }: Asker): readonly string[] {
  return [`u:${name}`, ...groups.map((group) => `g:${group}`)];
}

function allowedBy({ namespace, name, roleRef, subject }: Grant): string {
  const binding =
    namespace === '' ? `ClusterRoleBinding ${quoted(name)}` : `RoleBinding ${quoted(`${name}/${namespace}`)}`;
  const owner = subject.kind === 'ServiceAccount' ? `${subject.name}/${subject.namespace ?? namespace}` : subject.name;
  return `RBAC: allowed by ${binding} of ${roleRef.kind} ${quoted(roleRef.name)} to ${subject.kind} ${quoted(owner)}`;
}

/** Returns the text of several errors without repetitions. More than one error are put in brackets. */
function formatErrors(errors: readonly string[]): string {
  return aggregateMessage([...new Set(errors)]);
}
