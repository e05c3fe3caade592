/** Admission policies with the examples and messages of Kubernetes. */
import { beforeEach, describe, expect, test } from 'vitest';
import { Harness, pod } from './harness.ts';

const registration = 'admissionregistration.k8s.io/v1';
const deployments = 'apps/v1/default/deployments';
/** Of a client, which gets warnings; the cluster's own parts get none. */
const credentials = { type: 'bearer', token: 'secret' } as const;
const anyDeployment = {
  resourceRules: [
    { apiGroups: ['apps'], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE'], resources: ['deployments'] },
  ],
};

let harness: Harness;

beforeEach(() => {
  harness = new Harness();
});

function deployment(name, replicas, metadata = {}) {
  const template = { metadata: { labels: { app: name } }, spec: pod('x').spec };
  return { metadata: { name, ...metadata }, spec: { replicas, selector: { matchLabels: { app: name } }, template } };
}

/** Registers a policy with one binding. */
function bind(kind, spec, binding = {}) {
  const isValidating = kind === 'validating';
  const [policies, bindings] = [`${kind}admissionpolicies`, `${kind}admissionpolicybindings`];
  const policy = {
    metadata: { name: 'rule.example.com' },
    spec: { matchConstraints: anyDeployment, ...(isValidating ? {} : { reinvocationPolicy: 'Never' }), ...spec },
  };
  const own = { policyName: 'rule.example.com', ...(isValidating ? { validationActions: ['Deny'] } : {}), ...binding };
  for (const [resource, object] of [
    [policies, policy],
    [bindings, { metadata: { name: 'everywhere' }, spec: own }],
  ]) {
    const { status, body } = harness.create(`${registration}//${resource}`, object);
    if (status !== 201) throw new Error(body.message);
  }
}

describe('a validating policy', () => {
  test('denies a request if its expression is false', () => {
    bind('validating', { validations: [{ expression: 'object.spec.replicas <= 5' }] });
    expect(harness.create(deployments, deployment('few', 5)).status).toBe(201);
    const words = "ValidatingAdmissionPolicy 'rule.example.com' with binding 'everywhere' denied request: ";
    const { status, body } = harness.create(deployments, deployment('many', 6));
    expect(status).toBe(422);
    expect(body).toMatchObject({
      reason: 'Invalid',
      message: `deployments.apps "many" is forbidden: ${words}failed expression: object.spec.replicas <= 5`,
      details: { group: 'apps', kind: 'deployments', name: 'many' },
    });
    const { metadata, spec } = deployment('versioned', 6);
    const versioned = harness.create(deployments, { metadata: { ...metadata, resourceVersion: '1' }, spec });
    expect(versioned.body.message).toContain('denied request');
    const update = harness.update(`${deployments}/few`, deployment('few', 7));
    expect(update.status).toBe(422);
    expect(harness.get(`${deployments}/few`).body.spec.replicas).toBe(5);
  });

  test('has variables, parameters, a message that is computed, and a reason', () => {
    harness.create('core/v1/default/configmaps', { metadata: { name: 'limits' }, data: { max: '3' } });
    const validation = {
      expression: 'object.spec.replicas <= variables.max',
      messageExpression: "'at most ' + string(variables.max) + ' in ' + namespaceObject.metadata.name",
      reason: 'Forbidden',
    };
    const spec = {
      paramKind: { apiVersion: 'v1', kind: 'ConfigMap' },
      variables: [{ name: 'max', expression: 'int(params.data.max)' }],
      validations: [validation],
    };
    bind('validating', spec, { paramRef: { name: 'limits', parameterNotFoundAction: 'Deny' } });
    expect(harness.create(deployments, deployment('few', 3)).status).toBe(201);
    const refused = harness.create(deployments, deployment('many', 4));
    expect([refused.status, refused.body.reason]).toEqual([403, 'Forbidden']);
    expect(refused.body.message).toMatch(/denied request: at most 3 in default$/);
    harness.delete('core/v1/default/configmaps/limits');
    expect(harness.create(deployments, deployment('lost', 1)).body.message).toMatch(
      /failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction$/,
    );
  });

  test('supports warnings, match conditions and authorizer checks', () => {
    const rights = "authorizer.group('apps').resource('deployments').namespace('default').check('delete').allowed()";
    bind(
      'validating',
      {
        matchConditions: [{ name: 'not-exempt', expression: "!('exempt' in object.metadata.?labels.orValue({}))" }],
        validations: [
          { expression: `!${rights} && !authorizer.requestResource.check('create').allowed()`, message: 'no' },
        ],
      },
      { validationActions: ['Warn'] },
    );
    const made = harness.create(deployments, deployment('a', 1), { credentials });
    const words = "Validation failed for ValidatingAdmissionPolicy 'rule.example.com' with binding 'everywhere': no";
    expect([made.status, made.warnings]).toEqual([201, [words]]);
    const exempt = deployment('b', 1, { labels: { exempt: 'yes' } });
    expect(harness.create(deployments, exempt, { credentials }).warnings).toEqual([]);
  });

  test('applies to requests that its rules and selectors match, in the version that they name', () => {
    const rule = { apiGroups: ['autoscaling'], apiVersions: ['v1'], operations: ['*'], resources: ['*'] };
    const selector = { matchLabels: { team: 'a' } };
    bind('validating', {
      matchConstraints: { resourceRules: [rule], namespaceSelector: selector },
      validations: [{ expression: 'object.spec.targetCPUUtilizationPercentage < 90', message: 'too hot' }],
    });
    const target = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'x' };
    const cpu = {
      type: 'Resource',
      resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 95 } },
    };
    const scaler = { metadata: { name: 'x' }, spec: { scaleTargetRef: target, maxReplicas: 2, metrics: [cpu] } };
    for (const [name, labels] of [
      ['a', { team: 'a' }],
      ['b', {}],
    ] as const) {
      harness.create('core/v1//namespaces', { metadata: { name, labels } });
    }
    const refused = harness.create('autoscaling/v2/a/horizontalpodautoscalers', scaler);
    expect(refused.body.message).toMatch(/too hot$/);
    expect(harness.create('autoscaling/v2/b/horizontalpodautoscalers', scaler).status).toBe(201);
  });

  test('denies on an evaluation error unless failurePolicy is Ignore', () => {
    const spec = { validations: [{ expression: 'object.metadata.labels.missing == "x"' }] };
    bind('validating', spec);
    const words = `expression '${spec.validations[0]?.expression}' resulted in error: no such key: labels`;
    expect(harness.create(deployments, deployment('a', 1)).body.message).toMatch(
      new RegExp(`denied request: ${words}$`),
    );
    const path = `${registration}//validatingadmissionpolicies/rule.example.com`;
    harness.patch(path, 'merge', { spec: { failurePolicy: 'Ignore' } });
    expect(harness.create(deployments, deployment('a', 1)).status).toBe(201);
  });

  test('applies to delete, scale and connect requests, but never to policies', () => {
    harness.create(deployments, deployment('a', 1));
    const rule = { apiGroups: ['*'], apiVersions: ['*'], operations: ['*'], resources: ['*', '*/scale', 'pods/exec'] };
    const expression =
      "request.operation == 'DELETE' ? object == null && oldObject.metadata.name != 'a' : object.kind == 'Scale' ? object.spec.replicas < 3 : true";
    bind('validating', { matchConstraints: { resourceRules: [rule] }, validations: [{ expression }] });
    expect(harness.delete(`${deployments}/a`).status).toBe(422);
    const scale = { metadata: { name: 'a' }, spec: { replicas: 3 } };
    expect(harness.update(`${deployments}/a/scale`, scale).status).toBe(422);
    expect(harness.update(`${deployments}/a/scale`, { ...scale, spec: { replicas: 2 } }).status).toBe(200);
    expect(harness.delete(`${registration}//validatingadmissionpolicies/rule.example.com`).status).toBe(200);
    expect(harness.delete(`${deployments}/a`).status).toBe(200);
  });
});

describe('a mutating policy', () => {
  test('applies a configuration: lists are merged by their keys, defaults filled in, and nobody owns what it added', () => {
    const expression = `Object{
      metadata: Object.metadata{labels: {'seen-by': request.userInfo.username}},
      spec: Object.spec{template: Object.spec.template{spec: Object.spec.template.spec{
        containers: [Object.spec.template.spec.containers{name: 'sidecar', image: 'proxy:1'}]
      }}}
    }`;
    bind('mutating', { mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }] });
    const { body } = harness.create(deployments, deployment('a', 1), { parameters: { fieldManager: 'me' } });
    expect(body.metadata.labels).toEqual({ 'seen-by': 'test' });
    const containers = body.spec.template.spec.containers;
    expect(containers.map(({ name }) => name)).toEqual([expect.any(String), 'sidecar']);
    expect(containers[1].imagePullPolicy).toBe('IfNotPresent');
    expect(JSON.stringify(body.metadata.managedFields)).not.toContain('sidecar');
  });

  test('applies a JSON patch, and changes nothing if a test operation fails', () => {
    const expression = `has(object.metadata.labels) ? [
      JSONPatch{op: 'test', path: '/spec/replicas', value: 1},
      JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b'), value: 'c'}
    ] : []`;
    bind('mutating', { mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression } }] });
    const labels = { x: 'y' };
    expect(harness.create(deployments, deployment('one', 1, { labels })).body.metadata.labels).toEqual({
      x: 'y',
      'a/b': 'c',
    });
    expect(harness.create(deployments, deployment('two', 2, { labels })).body.metadata.labels).toEqual(labels);
    expect(harness.create(deployments, deployment('none', 1)).body.metadata.labels).toBeUndefined();
  });

  test.each([
    ['Object{spec: Object.spec{selector: Object.spec.wrong{}}}', /unexpected type name "Object.spec.wrong"/],
    [
      "Object{spec: Object.spec{selector: Object.spec.selector{matchLabels: {'a': 'b'}}}}",
      /may not mutate atomic arrays, maps or structs: .spec.selector$/,
    ],
    ['Object{spec: Object.spec{replicas: object.metadata.labels.x}}', /resulted in error: no such key: labels$/],
  ])('denies the request if the mutation fails: %s', (expression, message) => {
    bind('mutating', { mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }] });
    const { status, body } = harness.create(deployments, deployment('a', 1));
    expect([status, body.reason]).toEqual([403, 'Invalid']);
    expect(body.message).toMatch(/^policy 'rule.example.com' with binding 'everywhere' denied request: /);
    expect(body.message).toMatch(message);
  });
});

describe('a policy is refused', () => {
  const valid = { matchConstraints: anyDeployment, validations: [{ expression: 'true' }] };
  test.each([
    [
      { ...valid, validations: [] },
      'spec.validations: Required value: validations or auditAnnotations must contain at least one item',
    ],
    [{ ...valid, validations: [{ expression: 'object.spec.x' }] }, 'must evaluate to bool but got dyn'],
    [
      { ...valid, validations: [{ expression: 'params.x == 1' }] },
      "undeclared reference to 'params' (in container '')",
    ],
    [{ ...valid, validations: [{ expression: 'request.nope == 1' }] }, "undefined field 'nope'"],
    [
      { ...valid, variables: [{ name: 'for', expression: '1' }] },
      'spec.variables[0].name: Invalid value: "for": must be a valid CEL identifier',
    ],
    [{ ...valid, matchConstraints: {} }, 'spec.matchConstraints.resourceRules: Required value'],
    [{ ...valid, failurePolicy: 'Maybe' }, 'Unsupported value: "Maybe": supported values: "Fail", "Ignore"'],
  ])('%j', (spec, problem) => {
    const policy = { metadata: { name: 'a' }, spec };
    const { status, body } = harness.create(`${registration}//validatingadmissionpolicies`, policy);
    expect(status).toBe(422);
    expect(body.message).toContain(problem);
  });
});

describe('a policy author', () => {
  const rights = 'rbac.authorization.k8s.io/v1';
  const pol = { credentials: { type: 'component', user: 'pol', groups: ['dev'] } } as const;
  const resources = ['validating', 'mutating'].flatMap((kind) => [
    `${kind}admissionpolicies`,
    `${kind}admissionpolicybindings`,
  ]);

  beforeEach(() => {
    const rules = [{ apiGroups: ['admissionregistration.k8s.io'], resources, verbs: ['*'] }];
    harness.create(`${rights}/-/clusterroles`, { metadata: { name: 'r' }, rules });
    const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'r' };
    const subjects = [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'pol' }];
    harness.create(`${rights}/-/clusterrolebindings`, { metadata: { name: 'b' }, roleRef, subjects });
    harness.settle();
  });

  test('must be allowed to read the parameters', () => {
    const metadata = { name: 'rule.example.com' };
    const spec = { matchConstraints: anyDeployment, validations: [{ expression: 'true' }] };
    const policies = `${registration}//validatingadmissionpolicies`;
    const paramKind = { apiVersion: 'v1', kind: 'Secret' };
    expect(harness.create(policies, { metadata, spec: { ...spec, paramKind } }, pol).body.message).toContain(
      'spec.paramKind: Forbidden: user &{pol  [dev system:authenticated] map[]} must have "get" permission on all objects of the referenced paramKind (kind=Secret, apiVersion=v1)',
    );
    expect(harness.create(policies, { metadata, spec }, pol).status).toBe(201);
    expect(harness.patch(`${policies}/${metadata.name}`, 'merge', { spec: { paramKind } }, pol).status).toBe(422);
    expect(harness.patch(`${policies}/${metadata.name}`, 'merge', { spec: { paramKind } }).status).toBe(200);
    // What an administrator has allowed may be changed otherwise.
    const labels = { a: 'b' };
    expect(harness.patch(`${policies}/${metadata.name}`, 'merge', { metadata: { labels } }, pol).status).toBe(200);
    const paramRef = { name: 's', namespace: 'default', parameterNotFoundAction: 'Deny' };
    const binding = { policyName: metadata.name, validationActions: ['Deny'], paramRef };
    const bound = harness.create(
      `${registration}//validatingadmissionpolicybindings`,
      { metadata, spec: binding },
      pol,
    );
    expect(bound.body.message).toMatch(
      /spec.paramRef: Forbidden: .* does not have "get" permission on the object referenced by paramRef$/,
    );
  });

  test('permissions that a policy adds to a role are checked like those that its author wrote', () => {
    const role = {
      apiGroups: ['rbac.authorization.k8s.io'],
      apiVersions: ['v1'],
      operations: ['CREATE', 'UPDATE'],
      resources: ['roles'],
    };
    const added = '{apiGroups: [""], resources: ["secrets"], verbs: ["get"]}';
    const expression = `[JSONPatch{op: "add", path: "/rules/-", value: Object.rules${added}}]`;
    bind('mutating', {
      matchConstraints: { resourceRules: [role] },
      mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression } }],
    });
    const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }];
    const own = [
      { apiGroups: ['rbac.authorization.k8s.io'], resources: ['roles'], verbs: ['create', 'update', 'patch'] },
      ...rules,
    ];
    harness.update(`${rights}/-/clusterroles/r`, { metadata: { name: 'r' }, rules: own });
    harness.settle();
    const roles = `${rights}/default/roles`;
    for (const response of [
      harness.create(roles, { metadata: { name: 'app' }, rules }, pol),
      harness.update(`${roles}/app`, { metadata: { name: 'app' }, rules }, pol),
      harness.patch(
        `${roles}/app`,
        'apply',
        { apiVersion: rights, kind: 'Role', metadata: { name: 'app' }, rules },
        { ...pol, parameters: { fieldManager: 'm' } },
      ),
    ]) {
      expect(response.body.message).toContain(
        'is attempting to grant RBAC permissions not currently held:\n{APIGroups:[""], Resources:["secrets"], Verbs:["get"]}',
      );
    }
  });
});
