/** Type checks of the expressions in a policy, with the kinds that it matches. */
import { expect, test } from 'vitest';
import { checkTypes, isCustom, resourcesOf } from '../../../src/kubernetes/kinds/admissionpolicy/check-types.ts';

const deployments = { apiGroups: ['apps'], apiVersions: ['v1'], resources: ['deployments', 'deployments/scale'] };

function policyOf(expression, rule = deployments, rest = {}) {
  return {
    metadata: { name: 'a' },
    spec: { matchConstraints: { resourceRules: [rule] }, validations: [{ expression }], ...rest },
  };
}

test.each([
  ['object.spec.replicas > 1 && object.metadata.labels.all(name, name != "x")'],
  ['object.spec.template.spec.containers.exists(c, c.image.startsWith("a"))'],
  ['variables.few && params.data["x"] == "y"'],
])('%s passes type checking', (expression) => {
  const variables = [{ name: 'few', expression: 'object.spec.replicas < 3' }];
  const paramKind = { apiVersion: 'v1', kind: 'ConfigMap' };
  expect(checkTypes(policyOf(expression, deployments, { variables, paramKind }), [])).toEqual([]);
});

test('a type error is reported with its kind and location', () => {
  const rule = { ...deployments, resources: ['deployments', 'replicasets'] };
  const [warning] = checkTypes(policyOf('object.spec.replicas == "1"', rule), []);
  expect(warning?.fieldRef).toBe('spec.validations[0].expression');
  const mark = "found no matching overload for '_==_' applied to '(int, string)'";
  expect(warning?.warning.match(/apps\/v1, Kind=\w+: ERROR: <input>:1:22: .*/g)).toEqual([
    `apps/v1, Kind=Deployment: ERROR: <input>:1:22: ${mark}`,
    `apps/v1, Kind=ReplicaSet: ERROR: <input>:1:22: ${mark}`,
  ]);
  expect(checkTypes(policyOf('object.spec.replicaCount == 1'), [])[0]?.warning).toContain(
    "undefined field 'replicaCount'",
  );
});

test('custom kinds are checked against their CRD, and wildcards are not checked', () => {
  const rule = { apiGroups: ['example.com'], apiVersions: ['v1'], resources: ['things'] };
  const schema = { type: 'object', properties: { size: { type: 'integer' } } };
  const version = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema } };
  const names = { plural: 'things', kind: 'Thing' };
  const definition = { metadata: {}, spec: { group: 'example.com', names, scope: 'Cluster', versions: [version] } };
  const wrong = policyOf('object.size == "big"', rule);
  expect(resourcesOf(wrong).map(isCustom)).toEqual([true]);
  expect(checkTypes(wrong, [definition])[0]?.warning).toMatch(/^example.com\/v1, Kind=Thing: /);
  expect(checkTypes(wrong, [])).toEqual([]);
  expect(checkTypes(policyOf('object.x', { ...deployments, apiGroups: ['*'] }), [])).toEqual([]);
});
