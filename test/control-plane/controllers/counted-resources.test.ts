/** The resources that the quota controller must watch, depending on the quotas. */
import { expect, test } from 'vitest';
import { countedResources } from '../../../src/control-plane/controllers/resourcequota/counted-resources.ts';
import { formatGroupResource } from '../../../src/kubernetes/api/group-version.ts';

test.each([
  ['count/deployments.apps', ['deployments.apps']],
  ['count/pods', []],
  ['secrets', ['secrets']],
  ['requests.cpu', []],
  ['fast.storageclass.storage.k8s.io/requests.storage', []],
  ['gpu.deviceclass.resource.k8s.io/devices', ['resourceclaims.resource.k8s.io']],
])('%s: %j', (name, expected) => {
  const quota = { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'q' }, spec: { hard: { [name]: '1' } } };
  expect(countedResources([quota]).map(formatGroupResource)).toEqual(expected);
});
