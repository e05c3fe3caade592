/**
 * The CEL variable `authorizer`, with which an expression checks the permissions of the requesting user:
 * `authorizer.group('apps').resource('deployments').namespace('a').check('create').allowed()`.
 * Models apiserver pkg/cel/library/authz.go.
 */
import { checkLabel, checkSubdomain } from '../names.ts';
import type { FunctionTable } from './function-table.ts';
import { objectOf, type StaticType, simpleType } from './types.ts';
import { type CelValue, EvaluationError, OpaqueValue } from './values.ts';

export interface AccessRequest {
  readonly verb: string;
  /** The path of a non-resource request; otherwise empty. */
  readonly path: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
  /** The field selector of a list or watch request as text; empty if there is none. */
  readonly fieldSelector: string;
  readonly labelSelector: string;
}

interface AccessDecision {
  readonly isAllowed: boolean;
  readonly reason: string;
}

export interface Judge {
  /** Checks the permissions of the requesting user. */
  readonly decide: (query: AccessRequest) => AccessDecision;
  /** Returns a judge for the permissions of a service account. */
  readonly ofAccount: (namespace: string, name: string) => Judge;
}

const packageName = 'kubernetes.authorization';
const authorizer = `${packageName}.Authorizer`;
const pathCheck = `${packageName}.PathCheck`;
const groupCheck = `${packageName}.GroupCheck`;
const resourceCheck = `${packageName}.ResourceCheck`;
const decision = `${packageName}.Decision`;
const anything: AccessRequest = {
  verb: '',
  path: '',
  group: '',
  resource: '',
  subresource: '',
  namespace: '',
  name: '',
  fieldSelector: '',
  labelSelector: '',
};

/** A partly specified request about permissions. `type` determines which methods can be called next. */
class Check extends OpaqueValue {
  readonly type: string;
  readonly judge: Judge;
  readonly request: AccessRequest;

  constructor(type: string, judge: Judge, query: AccessRequest) {
    super();
    this.type = type;
    this.judge = judge;
    this.request = query;
  }

  get identity(): string {
    return JSON.stringify(this.request);
  }

  with(type: string, known: Partial<AccessRequest>): Check {
    return new Check(type, this.judge, { ...this.request, ...known });
  }
}

class Authorizer extends Check {
  readonly #request: Check;

  constructor(judge: Judge, request: AccessRequest) {
    super(authorizer, judge, anything);
    this.#request = new Check(resourceCheck, judge, request);
  }

  override member(name: string): CelValue | undefined {
    return name === 'requestResource' ? this.#request : undefined;
  }
}

class Decision extends OpaqueValue {
  readonly type = decision;
  readonly decision: AccessDecision;
  constructor(decision: AccessDecision) {
    super();
    this.decision = decision;
  }
  get identity(): string {
    return JSON.stringify(this.decision);
  }
}

/** The type of the variable `authorizer`. */
export const authorizerType: StaticType = {
  ...objectOf(new Map([['requestResource', simpleType(resourceCheck)]])),
  name: authorizer,
};

/** Returns the value of the variable `authorizer`. `request` is the current request without its verb. */
export function authorizerOf(
  judge: Judge,
  request: Omit<AccessRequest, 'verb' | 'path' | 'fieldSelector' | 'labelSelector'>,
): CelValue {
  return new Authorizer(judge, { ...anything, ...request });
}

function filled(value: string, what: string): string {
  if (value.trim() === '') throw new EvaluationError(`${what} must not be empty`);
  return value;
}

function accountOf({ judge }: Check, namespace: string, name: string): CelValue {
  if (checkSubdomain(name).length > 0) throw new EvaluationError('Invalid service account name');
  if (checkLabel(namespace).length > 0) throw new EvaluationError('Invalid service account namespace');
  return new Authorizer(judge.ofAccount(namespace, name), anything);
}

const checked = (check: Check, verb: string): CelValue => new Decision(check.judge.decide({ ...check.request, verb }));
const narrowed = (name: 'subresource' | 'namespace' | 'name' | 'fieldSelector' | 'labelSelector') =>
  [
    [
      `${resourceCheck}.(string) ${resourceCheck}`,
      (check: Check, value: string) => check.with(resourceCheck, { [name]: value }),
    ],
  ] as const;

export const authorizerFunctions: FunctionTable = {
  path: [
    [
      `${authorizer}.(string) ${pathCheck}`,
      (check: Check, path: string) => check.with(pathCheck, { path: filled(path, 'path') }),
    ],
  ],
  group: [[`${authorizer}.(string) ${groupCheck}`, (check: Check, group: string) => check.with(groupCheck, { group })]],
  serviceAccount: [[`${authorizer}.(string, string) ${authorizer}`, accountOf]],
  resource: [
    [
      `${groupCheck}.(string) ${resourceCheck}`,
      (check: Check, resource: string) => check.with(resourceCheck, { resource: filled(resource, 'resource') }),
    ],
  ],
  subresource: narrowed('subresource'),
  namespace: narrowed('namespace'),
  name: narrowed('name'),
  fieldSelector: narrowed('fieldSelector'),
  labelSelector: narrowed('labelSelector'),
  check: [
    [`${pathCheck}.(string) ${decision}`, checked],
    [`${resourceCheck}.(string) ${decision}`, checked],
  ],
  // Roles are in memory, so a check never fails.
  errored: [[`${decision}.() bool`, () => false]],
  error: [[`${decision}.() string`, () => '']],
  allowed: [[`${decision}.() bool`, (made: Decision) => made.decision.isAllowed]],
  reason: [[`${decision}.() string`, (made: Decision) => made.decision.reason]],
};
