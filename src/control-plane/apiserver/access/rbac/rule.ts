/** Compares one rule with a request. Models kubernetes pkg/apis/rbac/v1/evaluation_helpers.go. */
import { trimRight } from '../../../../base/trim-right.ts';
import type { PolicyRule } from '../../../../kubernetes/kinds/role/strategy.ts';

/** The attributes of a request that are compared with rules. */
export interface ResourceAttributes {
  readonly type: 'resource';
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  /** Empty at cluster scope and for all namespaces. */
  readonly namespace: string;
  /** Empty for collections. */
  readonly name: string;
  /**
   * The field selector of a list or watch, as the client wrote it. The permissions of nodes depend on it, roles do not.
   */
  readonly fieldSelector?: string;
}

interface PathAttributes {
  readonly type: 'path';
  readonly verb: string;
  readonly path: string;
}

export type Attributes = ResourceAttributes | PathAttributes;

const all = '*';
const none: readonly string[] = [];

/**
 * Returns whether a rule allows a request. The caller must have checked that the rule applies in the namespace of the
 * request.
 */
export function ruleAllows(rule: PolicyRule, attributes: Attributes): boolean {
  if (!includesOrAll(rule.verbs, attributes.verb)) return false;
  if (attributes.type === 'path') return (rule.nonResourceURLs ?? none).some((url) => coversPath(url, attributes.path));
  const { group, resource, subresource, name } = attributes;
  const names = rule.resourceNames ?? none;
  return (
    includesOrAll(rule.apiGroups ?? none, group) &&
    (rule.resources ?? none).some((granted) => grantsResource(granted, resource, subresource)) &&
    (names.length === 0 || names.includes(name))
  );
}

/** Returns whether a path of a rule, which may end with a star, matches `path`. */
export function coversPath(granted: string, path: string): boolean {
  if (granted === all || granted === path) return true;
  return granted.endsWith(all) && path.startsWith(trimRight(granted, '*'));
}

/** Returns whether a resource of a rule matches `resource`, or its subresource if `subresource` is not empty. */
export function grantsResource(granted: string, resource: string, subresource: string): boolean {
  if (granted === all) return true;
  if (subresource === '') return granted === resource;
  return granted === `${resource}/${subresource}` || granted === `*/${subresource}`;
}

export function includesOrAll(granted: readonly string[], asked: string): boolean {
  return granted.includes(all) || granted.includes(asked);
}
