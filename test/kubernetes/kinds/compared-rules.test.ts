/** Rules of certificates, events, flow control and admission whose results were compared with kube-apiserver's. */
import { expect, test } from 'vitest';
import { type FieldError, formatFieldError } from '../../../src/kubernetes/api/field-error.ts';
import {
  validatePolicyStatus,
  validateValidatingPolicy,
} from '../../../src/kubernetes/kinds/admissionpolicy/validate.ts';
import { validateRule } from '../../../src/kubernetes/kinds/admissionpolicy/validate-match.ts';
import {
  validateRequest,
  validateStatusChange,
} from '../../../src/kubernetes/kinds/certificatesigningrequest/validate.ts';
import { servedEventStrategy } from '../../../src/kubernetes/kinds/event/served.ts';
import { eventStrategy } from '../../../src/kubernetes/kinds/event/strategy.ts';
import { validateStatus } from '../../../src/kubernetes/kinds/flowcontrol/validate-status.ts';

type Validate = (object: never, ...more: never[]) => FieldError[];

/** Returns the errors of an object whose fields begin with `path`. */
function errors(validate: Validate | undefined, object: object, path: string, ...more: unknown[]): readonly string[] {
  const all =
    validate?.({ metadata: { name: 'a', namespace: 'shop' }, ...object } as never, ...(more as never[])) ?? [];
  return all.filter(({ field }) => field.startsWith(path)).map(formatFieldError);
}

function holding(...parts: readonly string[]): unknown[] {
  return parts.map((part) => expect.stringContaining(part));
}

test.each([
  ['example.com/a.b', []],
  ['example.com', ["of the form 'example.com/signer-name'"]],
  ['Example.com/a', ['"Example.com": validating label "Example": a lowercase RFC 1123 label']],
  ['example.com/a.', ['"a.": validating label "": a lowercase RFC 1123 subdomain']],
])('the signer %s', (signerName, parts) => {
  expect(errors(validateRequest, { spec: { signerName } }, 'spec.signerName')).toEqual(holding(...parts));
});

test('a signer must write a certificate as PEM', () => {
  const signed = (text: string) => errors(validateStatusChange, { status: { certificate: btoa(text) } }, '', {}, false);
  expect(signed('a')).toEqual(holding('at least one CERTIFICATE PEM block'));
  expect(signed('-----BEGIN KEY-----\nYQ==\n-----END KEY-----')).toEqual(holding('are allowed, found "KEY"'));
  expect(signed('-----BEGIN CERTIFICATE-----\nYQ==\n-----END CERTIFICATE-----')).toEqual([]);
});

test('only an event with eventTime can be about an object of another namespace', () => {
  const event = { involvedObject: { namespace: 'other' } };
  const eventTime = '2020-01-01T00:00:00.000000Z';
  expect(errors(eventStrategy.validate, event, 'involvedObject')).toEqual(holding('does not match event.namespace'));
  expect(errors(eventStrategy.validate, { ...event, eventTime }, 'involvedObject')).toEqual([]);
});

test('events.k8s.io checks a series when it changes, and names a removed text as an empty one', () => {
  const old = { message: 'a', series: { count: 2, lastObservedTime: '2020-01-01T00:00:00.000000Z' } };
  expect(errors(servedEventStrategy.validateServed, { series: { ...old.series, count: 1 } }, '', old)).toEqual(
    holding('message: Invalid value: "": field is immutable', 'series.count'),
  );
});

test('flow control conditions need unique types', () => {
  const conditions = [{ type: 'Ready' }, {}, { type: 'Ready' }];
  expect(errors(validateStatus, { status: { conditions } }, '')).toEqual(
    holding('conditions[1].type: Required value', 'conditions[2].type: Duplicate value'),
  );
});

test('a policy knows variables only if it has some, and each has its own error', () => {
  const validations = [{ expression: 'variables.a > 0' }];
  expect(errors(validateValidatingPolicy, { spec: { validations } }, 'spec.validations')).toEqual(
    holding("undeclared reference to 'variables'"),
  );
  const variables = ['1', '1 +'].map((expression) => ({ name: 'a', expression }));
  expect(errors(validateValidatingPolicy, { spec: { variables } }, 'spec.variables')).toEqual(holding('variables[1]'));
});

test('the status of a policy is validated', () => {
  const status = {
    typeChecking: { expressionWarnings: [{ fieldRef: 'spec' }] },
    conditions: [{ type: 'A', status: 'True', reason: 'B' }],
  };
  expect(errors(validatePolicyStatus, { status }, '')).toEqual(
    holding('expressionWarnings[0].warning: Required', 'lastTransitionTime: Required'),
  );
});

test('a wildcard can follow other resources of a rule, but not precede them', () => {
  expect(errors(validateRule, { resources: ['pods', '*'] }, 'rule.resources', 'rule')).toEqual([]);
  expect(errors(validateRule, { resources: ['*', 'pods'] }, 'rule.resources', 'rule')).toHaveLength(1);
});
