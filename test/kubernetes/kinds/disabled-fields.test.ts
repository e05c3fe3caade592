/** Fields of features that are off in a kube-apiserver 1.36 with default settings. */
import { expect, test } from 'vitest';
import { equalJson, type Json } from '../../../src/kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../src/kubernetes/api/object-meta.ts';
import { DisabledFields } from '../../../src/kubernetes/kinds/disabled-fields.ts';
import { defaultFeatures } from '../../../src/kubernetes/kinds/features/features.ts';
import { builtInRegistry, type ResourceInfo } from '../../../src/kubernetes/kinds/registry.ts';

const podSpec = {
  schedulingGroup: { podGroupName: 'g' },
  containers: [{ name: 'c', lifecycle: { stopSignal: 'SIGINT' } }],
  initContainers: [{ name: 'i', lifecycle: { stopSignal: 'SIGINT', preStop: { sleep: { seconds: 1 } } } }],
  volumes: [{ name: 'v', projected: { sources: [{ podCertificate: {} }, { clusterTrustBundle: { path: 'a' } }] } }],
};
const keptPodSpec = {
  containers: [{ name: 'c' }],
  initContainers: [{ name: 'i', lifecycle: { preStop: { sleep: { seconds: 1 } } } }],
  volumes: [{ name: 'v', projected: { sources: [{}, {}] } }],
};
const workload = { spec: { template: { spec: podSpec } } };
const keptWorkload = { spec: { template: { spec: keptPodSpec } } };
const volumeMounts = [{ name: 'v', volumeStatus: { image: {} } }];
const device = { name: 'd', nodeAllocatableResourceMappings: {}, attributes: { a: { strings: ['x'] }, b: { int: 1 } } };

const cases: readonly (readonly [string, object, object])[] = [
  [
    'v1/pods',
    { spec: podSpec, status: { containerStatuses: [{ name: 'c', volumeMounts }] } },
    { spec: keptPodSpec, status: { containerStatuses: [{ name: 'c', volumeMounts: [{ name: 'v' }] }] } },
  ],
  ['v1/replicationcontrollers', workload, keptWorkload],
  ['apps/v1/deployments', workload, keptWorkload],
  ['apps/v1/replicasets', workload, keptWorkload],
  ['apps/v1/daemonsets', workload, keptWorkload],
  ['batch/v1/jobs', workload, keptWorkload],
  ['batch/v1/cronjobs', { spec: { jobTemplate: workload } }, { spec: { jobTemplate: keptWorkload } }],
  ['v1/podtemplates', { template: { spec: podSpec } }, { template: { spec: keptPodSpec } }],
  [
    'apps/v1/statefulsets',
    { spec: { updateStrategy: { rollingUpdate: { partition: 0, maxUnavailable: 2 } } } },
    { spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } },
  ],
  [
    'coordination.k8s.io/v1/leases',
    { spec: { strategy: 'OldestEmulationVersion', preferredHolder: 'a', holderIdentity: 'b' } },
    { spec: { holderIdentity: 'b' } },
  ],
  ['storage.k8s.io/v1/csidrivers', { spec: { preventPodSchedulingIfMissing: true } }, { spec: {} }],
  [
    'resource.k8s.io/v1/resourceslices',
    { spec: { devices: [device] } },
    { spec: { devices: [{ name: 'd', attributes: { a: {}, b: { int: 1 } } }] } },
  ],
];

function infoOf(path: string): ResourceInfo {
  const [resource = '', version = '', group = ''] = path.split('/').reverse();
  const info = builtInRegistry().resource({ group, version, resource });
  if (info === undefined) throw new Error(path);
  return info;
}

const copyOf = (fields: object): AnyObject => structuredClone({ metadata: { name: 'a' }, ...fields }) as AnyObject;

test.each(cases)('%s', (path, sent, kept) => {
  const fields = new DisabledFields(infoOf(path), defaultFeatures);
  const created = copyOf(sent);
  fields.drop(created, null);
  expect(created).toEqual(copyOf(kept));
  const changed = copyOf(sent);
  fields.drop(changed, copyOf(kept));
  expect(equalJson(changed as unknown as Json, created as unknown as Json)).toBe(true);
  const used = copyOf(sent);
  fields.drop(used, copyOf(sent));
  expect(used).toEqual(copyOf(sent));
});
