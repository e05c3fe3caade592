/** What the emulated version, the feature gates and the runtime config change in the rules of kinds. */
import { describe, expect, test } from 'vitest';
import { apiVersionOf } from '../../../src/kubernetes/api/group-version.ts';
import { checkFeatureSettings } from '../../../src/kubernetes/kinds/features/check-settings.ts';
import { ineffectiveGates } from '../../../src/kubernetes/kinds/features/effective-gates.ts';
import type { FeatureSettings } from '../../../src/kubernetes/kinds/features/features.ts';
import { servedRegistry } from '../../../src/kubernetes/kinds/features/served-registry.ts';
import { KindBench } from './validation-bench.ts';

const metadata = { name: 'x', namespace: 'default' };
const container = { name: 'c', image: 'i' };
const on = (gate: string): FeatureSettings => ({ featureGates: { [gate]: true } });
const pod = (spec: object, own: object = {}) => ({
  metadata,
  spec: { containers: [{ ...container, ...own }], ...spec },
});

test.each<[FeatureSettings, string, boolean]>([
  [{}, 'resource.k8s.io/v1/deviceclasses', true],
  [{ emulatedVersion: '1.33' }, 'resource.k8s.io/v1/deviceclasses', false],
  [{}, 'admissionregistration.k8s.io/v1/mutatingadmissionpolicies', true],
  [{ emulatedVersion: '1.35' }, 'admissionregistration.k8s.io/v1/mutatingadmissionpolicies', false],
  [{}, 'resource.k8s.io/v1beta2/deviceclasses', false],
  [{ runtimeConfig: { 'api/beta': true } }, 'resource.k8s.io/v1beta2/deviceclasses', true],
  [{ runtimeConfig: { 'api/beta': true } }, 'certificates.k8s.io/v1beta1/clustertrustbundles', false],
  [{ runtimeConfig: { 'api/all': true }, ...on('AllBeta') }, 'certificates.k8s.io/v1beta1/clustertrustbundles', true],
  [{ runtimeConfig: { 'batch/v1/cronjobs': false } }, 'batch/v1/cronjobs', false],
  [{ runtimeConfig: { 'batch/v1/cronjobs': false } }, 'batch/v1/jobs', true],
  [{ runtimeConfig: { 'api/all': false, 'api/v1': true } }, 'v1/pods', true],
  [{ runtimeConfig: { 'api/all': false, 'api/v1': true } }, 'apps/v1/deployments', false],
])('with %j, %s is served: %s', (settings, name, isServed) => {
  const names = servedRegistry(settings).resources.map((info) => `${apiVersionOf(info)}/${info.resource}`);
  expect(names.includes(name)).toBe(isServed);
});

test.each<[FeatureSettings, string]>([
  [{ emulatedVersion: '1.30' }, 'emulation version 1.30 is not between [1.33, 1.36]'],
  [{ emulatedVersion: '1.35', binaryVersion: '1.34' }, 'is not between [1.33, 1.34]'],
  [{ emulatedVersion: '1.34.1' }, 'patch version not allowed'],
  [on('Nothing'), 'unrecognized feature gate: Nothing'],
  [{ featureGates: { RelaxedDNSSearchValidation: false } }, 'feature is locked to true'],
  [{ emulatedVersion: '1.33', ...on('EnvFiles') }, 'feature is PreAlpha at emulated version 1.33'],
  [{ runtimeConfig: { 'api/all': false } }, 'invalid runtime-config with only api/all=false'],
  [{ runtimeConfig: { 'apps/v9': true } }, 'group version apps/v9 that has not been registered'],
  [{ emulatedVersion: '1.33', runtimeConfig: { 'resource.k8s.io/v1': true } }, 'introduced after the current version'],
])('%j is refused', (settings, text) => {
  expect(checkFeatureSettings(settings)).toContain(text);
});

test('only gates that differ from their default and change nothing are reported', () => {
  const featureGates = { MemoryQoS: true, EnvFiles: false, RelaxedDNSSearchValidation: true };
  expect(ineffectiveGates({ featureGates })).toEqual(['MemoryQoS=true']);
});

describe('a gated field', () => {
  const named = pod({ hostnameOverride: 'h' });

  test('is kept or dropped by the default of the release, unless the gate is set', () => {
    const kept = (settings: FeatureSettings) => new KindBench('', 'Pod', settings).created(named).spec.hostnameOverride;
    expect(kept({})).toBe('h');
    expect(kept({ emulatedVersion: '1.34' })).toBeUndefined();
    expect(kept({ emulatedVersion: '1.34', ...on('HostnameOverride') })).toBe('h');
  });

  test('stays in an object that already has it', () => {
    const old = new KindBench('', 'Pod').created(named);
    expect(new KindBench('', 'Pod', { emulatedVersion: '1.34' }).updated(old, named).spec.hostnameOverride).toBe('h');
  });

  test('gets its default only while the gate is on', () => {
    const strategy = (settings: FeatureSettings) =>
      new KindBench('apps', 'StatefulSet', settings).created({ metadata, spec: { template: {} } }).spec.updateStrategy;
    expect(strategy({}).rollingUpdate).toEqual({ partition: 0 });
    expect(strategy(on('MaxUnavailableStatefulSet')).rollingUpdate).toEqual({ partition: 0, maxUnavailable: 1 });
  });
});

describe('the rules of pods', () => {
  const projected = (source: object) => pod({ volumes: [{ name: 'v', projected: { sources: [source] } }] });
  const signal = (stopSignal: string, name: string) => pod({ os: { name } }, { lifecycle: { stopSignal } });
  const comparison = (value: string) => pod({ tolerations: [{ key: 'k', operator: 'Gt', value }] });
  const certificate = { signerName: 'example.com/a', keyType: 'ED25519', keyPath: 'key' };
  const bundles = on('ClusterTrustBundleProjection');

  test.each<[FeatureSettings, object, string | null]>([
    [{}, pod({}, { securityContext: { privileged: true } }), null],
    [{ refusesPrivileged: true }, pod({}, { securityContext: { privileged: true } }), 'disallowed by cluster policy'],
    [on('ContainerStopSignals'), signal('SIGRTMAX-14', 'linux'), null],
    [on('ContainerStopSignals'), signal('SIGHUP', 'windows'), 'supported values: "SIGKILL", "SIGTERM"'],
    [on('ContainerStopSignals'), pod({}, { lifecycle: { stopSignal: 'SIGHUP' } }), 'with empty `spec.os.name`'],
    [{}, pod({ securityContext: { seLinuxChangePolicy: 'MountOption' } }), 'Unsupported value'],
    [on('SELinuxMount'), pod({ securityContext: { seLinuxChangePolicy: 'MountOption' } }), null],
    [{}, pod({ hostUsers: false, hostNetwork: true }), 'when `hostUsers` is false'],
    [on('UserNamespacesHostNetworkSupport'), pod({ hostUsers: false, hostNetwork: true }), null],
    [{}, comparison('5'), 'Unsupported value'],
    [on('TaintTolerationComparisonOperators'), comparison('5'), null],
    [on('TaintTolerationComparisonOperators'), comparison('05'), 'must be a valid decimal integer'],
    [bundles, projected({ clusterTrustBundle: { name: 'example.com:a:b', path: 'p' } }), null],
    [bundles, projected({ clusterTrustBundle: { path: 'p' } }), 'either name or signerName must be specified'],
    [bundles, projected({ clusterTrustBundle: { signerName: 'a/b', path: 'p' } }), 'at least two segments'],
    [on('PodCertificateRequest'), projected({ podCertificate: certificate }), null],
    [on('PodCertificateRequest'), projected({ podCertificate: { ...certificate, keyPath: '' } }), 'at least one of'],
  ])('%j %j', (settings, tree, text) => {
    const problems = new KindBench('', 'Pod', settings).problems(tree);
    expect(problems).toEqual(text === null ? [] : [expect.stringContaining(text)]);
  });

  test('also hold for templates', () => {
    const template = pod({ restartPolicy: 'Never' }, { securityContext: { privileged: true } });
    const bench = new KindBench('batch', 'CronJob', { refusesPrivileged: true });
    const spec = { schedule: '@daily', jobTemplate: { spec: { template: { spec: template.spec } } } };
    expect(bench.problems({ metadata, spec })).toEqual([
      'spec.jobTemplate.spec.template.spec.containers[0].securityContext.privileged: Forbidden: disallowed by cluster policy',
    ]);
  });
});

describe('the kinds that are off by default', () => {
  const pem = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
  const bundles = new KindBench('certificates.k8s.io', 'ClusterTrustBundle', {}, 'v1beta1');
  const candidates = new KindBench('coordination.k8s.io', 'LeaseCandidate', {}, 'v1beta1');
  const rules = new KindBench('resource.k8s.io', 'DeviceTaintRule', {}, 'v1beta2');
  const candidate = { leaseName: 'l', binaryVersion: '1.34.0', strategy: 'OldestEmulationVersion' };

  test.each<[string | null, KindBench, object, object]>([
    [null, bundles, { name: 'a.b:c:d' }, { signerName: 'a.b/c', trustBundle: pem }],
    ['must be named with prefix a.b:c:', bundles, { name: 'd' }, { signerName: 'a.b/c', trustBundle: pem }],
    ['duplicate trust anchor (indices [0 1])', bundles, { name: 'd' }, { trustBundle: pem + pem }],
    [null, candidates, metadata, { ...candidate, emulationVersion: '1.9.0' }],
    ['greater than or equal to `emulationVersion`', candidates, metadata, { ...candidate, emulationVersion: '1.35.0' }],
    ['spec.emulationVersion: Required value', candidates, metadata, candidate],
    [null, rules, { name: 'd' }, { taint: { key: 'k', effect: 'NoSchedule' } }],
    ['spec.taint.effect: Required value', rules, { name: 'd' }, { taint: { key: 'k' } }],
  ])('%#: %s', (text, bench, meta, spec) => {
    expect(bench.problems({ metadata: meta, spec })).toEqual(text === null ? [] : [expect.stringContaining(text)]);
  });
});
