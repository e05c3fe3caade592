/** The audit policy, which decides what is recorded about a request. Models apiserver pkg/audit/policy. */
import {
  accepting,
  argumentProblem,
  type Check,
  fields,
  listOf,
  oneOf,
  optional,
  text,
  trueOrFalse,
} from '../../../../base/argument-checks.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import { checkSubdomain } from '../../../../kubernetes/api/names.ts';
import { readYaml } from '../../../../kubernetes/api/yaml/yaml-text.ts';
import { type ApiRequest, type ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import { requestedName } from '../calls/requested-name.ts';
import type { User } from '../calls/user.ts';

const levels = ['None', 'Metadata', 'Request', 'RequestResponse'] as const;
const stages = ['RequestReceived', 'ResponseStarted', 'ResponseComplete', 'Panic'] as const;

type AuditLevel = (typeof levels)[number];
export type AuditStage = (typeof stages)[number];

/** A Policy of audit.k8s.io/v1. The first rule that matches a request decides. */
export interface AuditPolicy {
  readonly apiVersion: 'audit.k8s.io/v1';
  readonly kind: 'Policy';
  readonly rules: readonly AuditRule[];
  readonly omitStages?: readonly AuditStage[];
  readonly omitManagedFields?: boolean;
}

/** An absent or empty list matches everything. */
interface AuditRule {
  readonly level: AuditLevel;
  readonly users?: readonly string[];
  readonly userGroups?: readonly string[];
  readonly verbs?: readonly string[];
  readonly resources?: readonly GroupResources[];
  readonly namespaces?: readonly string[];
  readonly nonResourceURLs?: readonly string[];
  readonly omitStages?: readonly AuditStage[];
  readonly omitManagedFields?: boolean;
}

interface GroupResources {
  readonly group?: string;
  readonly resources?: readonly string[];
  readonly resourceNames?: readonly string[];
}

/** What the policy says about one request. */
export interface AuditDecision {
  readonly level: AuditLevel;
  readonly omitStages: readonly AuditStage[];
  readonly omitManagedFields: boolean;
}

/** `user` is null if the request could not be authenticated. */
export function decideAudit(policy: AuditPolicy, request: ApiRequest, user: User | null): AuditDecision {
  const rule = policy.rules.find((each) => matchesUser(each, user) && matchesRequest(each, request));
  return {
    level: rule?.level ?? 'None',
    omitStages: [...(policy.omitStages ?? []), ...(rule?.omitStages ?? [])],
    omitManagedFields: rule?.omitManagedFields ?? policy.omitManagedFields ?? false,
  };
}

function matchesUser({ users, userGroups }: AuditRule, user: User | null): boolean {
  return (
    admits(users, (name) => name === user?.name) && admits(userGroups, (group) => user?.groups.includes(group) === true)
  );
}

function matchesRequest({ verbs, resources, namespaces, nonResourceURLs }: AuditRule, request: ApiRequest): boolean {
  if (!admits(verbs, (verb) => verb === (request.verb ?? 'get'))) return false;
  if (request.type === 'nonResource') {
    const { path } = request;
    const isNamed = (url: string): boolean => (url.endsWith('*') ? path.startsWith(url.slice(0, -1)) : url === path);
    return isEmpty(resources) && isEmpty(namespaces) && admits(nonResourceURLs, isNamed);
  }
  return (
    isEmpty(nonResourceURLs) &&
    admits(namespaces, (namespace) => namespace === request.namespace) &&
    admits(resources, (each) => matchesResource(each, request))
  );
}

function matchesResource({ group, resources, resourceNames }: GroupResources, request: ResourceRequest): boolean {
  const { resource, subresource } = request;
  const own = subresource === '' ? [resource] : [`${resource}/${subresource}`, `*/${subresource}`];
  const patterns = new Set(['*', `${resource}/*`, ...own]);
  return (
    (group === '*' || (group ?? '') === request.group) &&
    admits(resources, (pattern) => patterns.has(pattern)) &&
    admits(resourceNames, (name) => name === requestedName(request))
  );
}

function admits<Item>(items: readonly Item[] | undefined, matches: (item: Item) => boolean): boolean {
  return isEmpty(items) || items?.some(matches) === true;
}

function isEmpty(items: readonly unknown[] | undefined): boolean {
  return (items ?? []).length === 0;
}

const texts = optional(listOf(text()));
const omissions = { omitStages: optional(listOf(oneOf(...stages))), omitManagedFields: optional(trueOrFalse) };
const url = accepting(
  'a path that begins with / and has * only at its end',
  (value) => typeof value === 'string' && /^(\*|\/[^*]*\*?)$/.test(value),
);

const apiGroup = accepting(
  'an API group without a version, such as "apps", or "*"',
  (value) => value === '' || value === '*' || (typeof value === 'string' && checkSubdomain(value).length === 0),
);

const groupResources = both(
  fields({ group: optional(apiGroup), resources: texts, resourceNames: texts }),
  'an entry that has resources if it has resourceNames',
  ({ resources, resourceNames }: GroupResources) => isEmpty(resourceNames) || !isEmpty(resources),
);

const rule = both(
  fields({
    level: oneOf(...levels),
    users: texts,
    userGroups: texts,
    verbs: texts,
    resources: optional(listOf(groupResources)),
    namespaces: texts,
    nonResourceURLs: optional(listOf(url)),
    ...omissions,
  }),
  'a rule for resources or for nonResourceURLs, not for both',
  (given: AuditRule) => isEmpty(given.nonResourceURLs) || (isEmpty(given.resources) && isEmpty(given.namespaces)),
);

/** Reads the file of a policy. Returns what is wrong as a string. */
export function readAuditPolicy(yaml: string): AuditPolicy | string {
  const read = readYaml(yaml);
  if (read.type === 'malformed') return read.message;
  // A key without a value counts as absent.
  const policy: unknown = JSON.parse(jsonText(read.value), (_key, value) => value ?? undefined);
  return argumentProblem('policy', checkAuditPolicy, policy) ?? (policy as AuditPolicy);
}

/** Checks a policy. As in kube-apiserver, unknown fields are no error. */
export const checkAuditPolicy: Check = fields({
  apiVersion: oneOf('audit.k8s.io/v1'),
  kind: oneOf('Policy'),
  rules: both(listOf(rule), 'a list with at least one rule', (rules: readonly unknown[]) => rules.length > 0),
  ...omissions,
});

/** Returns a check of the shape of a value, and then of a condition. */
function both<Value>(shape: Check, expected: string, isRight: (value: Value) => boolean): Check {
  return (value) => shape(value) ?? accepting(expected, () => isRight(value as Value))(value);
}
