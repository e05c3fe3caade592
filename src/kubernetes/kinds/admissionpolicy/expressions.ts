/**
 * Compiles the CEL expressions of admission webhooks and policies, and declares the variables that they can use. This
 * is part of the kinds, because an expression is compiled when its object is validated.
 * Models apiserver pkg/admission/plugin/cel/compile.go.
 */

import { authorizerType } from '../../api/cel/authorizer.ts';
import type { Variables } from '../../api/cel/check.ts';
import { type CelProgram, compileExpression, type ExpressionAge } from '../../api/cel/compile.ts';
import {
  bool,
  dyn,
  formatType,
  int,
  listOf,
  mapOf,
  objectOf,
  type StaticType,
  simpleType,
  string,
  typeOf,
} from '../../api/cel/types.ts';

const time = simpleType('google.protobuf.Timestamp');
const texts = mapOf(string, string);

function record(fields: Readonly<Record<string, StaticType>>): StaticType {
  return objectOf(new Map(Object.entries(fields)));
}

const kind = record({ group: string, version: string, kind: string });
const resource = record({ group: string, version: string, resource: string });
const userInfo = record({
  username: string,
  uid: string,
  groups: listOf(string),
  extra: mapOf(string, listOf(string)),
});
const request = record({
  kind,
  resource,
  subResource: string,
  requestKind: kind,
  requestResource: resource,
  requestSubResource: string,
  name: string,
  namespace: string,
  operation: string,
  userInfo,
  dryRun: bool,
  options: dyn,
});
const condition = record({ status: string, type: string, lastTransitionTime: time, message: string, reason: string });
const namespaceObject = record({
  metadata: record({
    name: string,
    generateName: string,
    namespace: string,
    labels: texts,
    annotations: texts,
    UID: string,
    creationTimestamp: time,
    deletionGracePeriodSeconds: int,
    deletionTimestamp: time,
    generation: int,
    resourceVersion: string,
    finalizers: listOf(string),
  }),
  spec: record({ finalizers: listOf(string) }),
  status: record({ conditions: listOf(condition), phase: string }),
});

export interface Declared {
  readonly hasParams: boolean;
  /** The types of the policy's `variables`. Absent if the policy has none. */
  readonly variables?: ReadonlyMap<string, StaticType>;
  /** True if the expression makes patches. Then it can create objects. */
  readonly isPatch?: boolean;
  /** True if the expression can use `authorizer`. Default: true. */
  readonly hasAuthorizer?: boolean;
  /** The type of the object. Default: any type. */
  readonly object?: StaticType;
  readonly params?: StaticType;
}

const patch = record({ op: string, path: string, from: string, value: dyn });

/** Returns the variables that an expression can use. */
export function admissionVariables(declared: Declared): Variables {
  const { hasParams, variables, isPatch, hasAuthorizer = true, object = dyn, params = dyn } = declared;
  return new Map<string, StaticType>([
    ['object', object],
    ['oldObject', object],
    ['request', request],
    ['namespaceObject', namespaceObject],
    ...(hasAuthorizer ? [['authorizer', authorizerType] as const] : []),
    ...(hasParams ? [['params', params] as const] : []),
    ...(variables === undefined ? [] : [['variables', objectOf(variables)] as const]),
    ...(isPatch === true
      ? ([
          ['Object', typeOf(dyn)],
          ['JSONPatch', typeOf(patch)],
        ] as const)
      : []),
  ]);
}

export type AdmissionExpression =
  | { readonly type: 'program'; readonly program: CelProgram; readonly result: StaticType }
  | { readonly type: 'malformed'; readonly message: string };

/** Compiles an expression. Its result must have one of the types `wanted`, or any type if `wanted` is empty. */
export function compileAdmission(
  text: string,
  declared: Variables,
  wanted: readonly string[],
  age: ExpressionAge = 'new',
): AdmissionExpression {
  const compiled = compileExpression(text, declared, age);
  if (compiled.type === 'malformed') return { type: 'malformed', message: `compilation failed: ${compiled.message}` };
  const actual = formatType(compiled.result);
  if (wanted.length === 0 || wanted.includes(actual)) return compiled;
  const message =
    wanted.length === 1
      ? `must evaluate to ${wanted[0]} but got ${actual}`
      : `must evaluate to one of [${wanted.join(' ')}] but got ${actual}`;
  return { type: 'malformed', message };
}
