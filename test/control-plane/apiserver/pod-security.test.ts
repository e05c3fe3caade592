/** The Pod Security Standards, with the messages of Kubernetes. */
import { beforeEach, expect, test } from 'vitest';
import { Harness } from './harness.ts';

const credentials = { type: 'bearer', token: 'secret' } as const;
const prefix = 'pod-security.kubernetes.io/';
const secure = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  runAsNonRoot: true,
  seccompProfile: { type: 'RuntimeDefault' },
};

let harness: Harness;

beforeEach(() => {
  harness = new Harness();
});

function namespace(labels) {
  const named = Object.fromEntries(Object.entries(labels).map(([mode, level]) => [prefix + mode, level]));
  const made = harness.create('core/v1//namespaces', { metadata: { name: 'a', labels: named } });
  if (made.status === 201) harness.create('core/v1/a/serviceaccounts', { metadata: { name: 'default' } });
  return made;
}

function podOf(container = {}, spec = {}) {
  return { metadata: { name: 'x' }, spec: { containers: [{ name: 'main', image: 'a', ...container }], ...spec } };
}

function refusal(container = {}, spec = {}) {
  const { status, body } = harness.create('core/v1/a/pods', podOf(container, spec), { parameters: { dryRun: 'All' } });
  return status === 201 ? '' : body.message;
}

test('an unlabelled namespace admits any pod, and a `restricted` one lists all violations', () => {
  namespace({});
  expect(refusal({ securityContext: { privileged: true } })).toBe('');
  harness.patch('core/v1//namespaces/a', 'merge', { metadata: { labels: { [`${prefix}enforce`]: 'restricted' } } });
  expect(refusal()).toBe(
    'pods "x" is forbidden: violates PodSecurity "restricted:latest": ' +
      'allowPrivilegeEscalation != false (container "main" must set securityContext.allowPrivilegeEscalation=false), ' +
      'unrestricted capabilities (container "main" must set securityContext.capabilities.drop=["ALL"]), ' +
      'runAsNonRoot != true (pod or container "main" must set securityContext.runAsNonRoot=true), ' +
      'seccompProfile (pod or container "main" must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")',
  );
  expect(refusal({ securityContext: secure })).toBe('');
  expect(refusal({ securityContext: secure }, { volumes: [{ name: 'v', nfs: { server: 's', path: '/' } }] })).toMatch(
    /restricted volume types \(volume "v" uses restricted volume type "nfs"\)$/,
  );
});

test.each([
  [
    { securityContext: { privileged: true } },
    {},
    'privileged (container "main" must not set securityContext.privileged=true)',
  ],
  [{}, { hostNetwork: true, hostPID: true }, 'host namespaces (hostNetwork=true, hostPID=true)'],
  [{}, { volumes: [{ name: 'v', hostPath: { path: '/' } }] }, 'hostPath volumes (volume "v")'],
  [{ ports: [{ containerPort: 80, hostPort: 8080 }] }, {}, 'hostPort (container "main" uses hostPort 8080)'],
  [
    { securityContext: { capabilities: { add: ['NET_ADMIN', 'CHOWN'] } } },
    {},
    'non-default capabilities (container "main" must not include "NET_ADMIN" in securityContext.capabilities.add)',
  ],
  [{}, { securityContext: { sysctls: [{ name: 'kernel.msgmax', value: '1' }] } }, 'forbidden sysctls (kernel.msgmax)'],
  [
    {},
    { securityContext: { seLinuxOptions: { type: 'x_t', user: 'u' } } },
    'seLinuxOptions (pod set forbidden securityContext.seLinuxOptions: type "x_t"; user may not be set)',
  ],
  [
    { securityContext: { seccompProfile: { type: 'Unconfined' } } },
    {},
    'seccompProfile (container "main" must not set securityContext.seccompProfile.type to "Unconfined")',
  ],
  [
    { livenessProbe: { httpGet: { host: 'other', port: 80 } } },
    {},
    'probe or lifecycle host (container "main" uses probe or lifecycle host "other")',
  ],
])('`baseline` forbids %j %j', (container, spec, problem) => {
  namespace({ enforce: 'baseline' });
  expect(refusal(container, spec)).toBe(`pods "x" is forbidden: violates PodSecurity "baseline:latest": ${problem}`);
});

test.each(['baseline', 'restricted'])('beside Linux containers, `%s` forbids programs of the machine', (level) => {
  harness = new Harness({ settings: { hasLinuxContainers: true } });
  for (const [name, handler] of Object.entries({ own: 'process', sim: 'simulated' })) {
    harness.create('node.k8s.io/v1//runtimeclasses', { metadata: { name }, handler });
  }
  namespace({ enforce: level });
  const runtime = (runtimeClassName: string) => refusal({ securityContext: secure }, { runtimeClassName });
  for (const name of ['process', 'worker', 'own']) {
    expect(runtime(name)).toBe(
      `pods "x" is forbidden: violates PodSecurity "${level}:latest": runtime of the machine ` +
        `(runtimeClassName="${name}" runs programs outside of Linux containers)`,
    );
  }
  expect([runtime('containers'), runtime('sim')]).toEqual(['', '']);
});

test('a node of another machine can have Linux containers, too', () => {
  namespace({ enforce: 'baseline' });
  const conditions = [{ type: 'LinuxContainers', status: 'True' }];
  harness.create('core/v1//nodes', { metadata: { name: 'far' }, status: { conditions } });
  expect(refusal({}, { runtimeClassName: 'process' })).toContain('runs programs outside of Linux containers');
});

test('without Linux containers, the standards leave the runtime to the pod', () => {
  namespace({ enforce: 'restricted' });
  expect(refusal({ securityContext: secure }, { runtimeClassName: 'worker' })).toBe('');
});

test('the rules are those of the version that is named', () => {
  namespace({ enforce: 'baseline', 'enforce-version': 'v1.33' });
  expect(refusal({ livenessProbe: { httpGet: { host: 'other', port: 80 } } })).toBe('');
  expect(refusal({}, { hostIPC: true })).toContain('"baseline:v1.33"');
});

test('violating workloads are admitted with a warning', () => {
  namespace({ enforce: 'baseline' });
  const template = { metadata: { labels: { a: 'b' } }, spec: podOf({}, { hostIPC: true }).spec };
  const spec = { selector: { matchLabels: { a: 'b' } }, template };
  const made = harness.create('apps/v1/a/deployments', { metadata: { name: 'web' }, spec }, { credentials });
  expect([made.status, made.warnings]).toEqual([
    201,
    ['would violate PodSecurity "baseline:latest": host namespaces (hostIPC=true)'],
  ]);
});

test('invalid level labels are rejected, and stricter ones warn about existing pods', () => {
  const refused = namespace({ enforce: 'safe' });
  expect([refused.status, refused.body.message]).toEqual([
    422,
    `Namespace "a" is invalid: metadata.labels[${prefix}enforce]: Invalid value: "safe": must be one of privileged, baseline, restricted`,
  ]);
  namespace({});
  for (const name of ['p', 'q']) {
    harness.create('core/v1/a/pods', { ...podOf({}, { hostPID: true }), metadata: { name } });
  }
  const labels = { [`${prefix}enforce`]: 'baseline' };
  const changed = harness.patch('core/v1//namespaces/a', 'merge', { metadata: { labels } }, { credentials });
  expect(changed.warnings).toEqual([
    'existing pods in namespace "a" violate the new PodSecurity enforce level "baseline:latest"',
    'p (and 1 other pod): host namespaces',
  ]);
});
