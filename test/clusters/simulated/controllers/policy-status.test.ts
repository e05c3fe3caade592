/** The status of a validating admission policy contains warnings about expressions that can never work. */
import { expect, test } from 'vitest';
import { SimulatedCluster } from './simulated-cluster.ts';

const resource = { group: 'admissionregistration.k8s.io', version: 'v1', resource: 'validatingadmissionpolicies' };

test('a policy is checked once per generation', () => {
  const cluster = new SimulatedCluster(1, 1);
  const rule = { apiGroups: ['apps'], apiVersions: ['v1'], operations: ['*'], resources: ['deployments'] };
  const specOf = (expression) => ({ matchConstraints: { resourceRules: [rule] }, validations: [{ expression }] });
  const statusOf = () => cluster.get(resource, 'rule', '')?.status;
  const made = cluster.create(resource, {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingAdmissionPolicy',
    metadata: { name: 'rule' },
    spec: specOf('object.spec.replicas == "1"'),
  });
  cluster.universe.runFor(2_000);
  const fieldRef = 'spec.validations[0].expression';
  expect(statusOf()).toEqual({
    observedGeneration: 1,
    typeChecking: { expressionWarnings: [{ fieldRef, warning: expect.stringContaining("'(int, string)'") }] },
  });
  const { resourceVersion } = cluster.get(resource, 'rule', '')?.metadata ?? {};
  const body = { ...made, metadata: { ...made.metadata, resourceVersion }, spec: specOf('object.spec.replicas == 1') };
  expect(cluster.call({ verb: 'update', resource, namespace: '', name: 'rule', body }).status).toBe(200);
  cluster.universe.runFor(2_000);
  expect(statusOf()).toEqual({ observedGeneration: 2, typeChecking: {} });
  expect(cluster.problems).toEqual([]);
});
