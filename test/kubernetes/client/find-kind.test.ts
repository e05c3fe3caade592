/** The names by which kubectl finds resources. */
import { expect, test } from 'vitest';
import { findReference, findResource, mustFindResource } from '../../../src/kubernetes/client/find-kind.ts';
import { builtInRegistry, type ResourceInfo } from '../../../src/kubernetes/kinds/registry.ts';

function custom(group: string, version: string, resource: string, singular: string, shortName: string): ResourceInfo {
  const names = { resource, singular, kind: singular.toUpperCase(), shortNames: [shortName], categories: [] };
  return { group, version, ...names, isNamespaced: true, verbs: [], subresources: [] };
}

const kinds = builtInRegistry().with([
  custom('cert-manager.io', 'v1', 'certificates', 'certificate', 'cert'),
  custom('cert-manager.io', 'v1beta1', 'certificates', 'certificate', 'cert'),
  custom('serving.knative.dev', 'v1', 'services', 'service', 'ksvc'),
  custom('example.com', 'v1', 'deploy', 'deploys', 'd'),
]);

test.each([
  ['deployments', 'apps/v1'],
  ['Deployment', 'apps/v1'],
  ['deployments.apps', 'apps/v1'],
  ['deployment.apps', 'apps/v1'],
  ['sts.apps', 'apps/v1'],
  ['deployments.v1.apps', 'apps/v1'],
  ['pods', '/v1'],
  ['pods.v1.', '/v1'],
  ['events', '/v1'],
  ['ev', '/v1'],
  ['events.events.k8s.io', 'events.k8s.io/v1'],
  ['events.v1.events.k8s.io', 'events.k8s.io/v1'],
  ['hpa', 'autoscaling/v2'],
  ['hpa.v1.autoscaling', 'autoscaling/v1'],
  ['pods.metrics.k8s.io', 'metrics.k8s.io/v1beta1'],
  ['certificates.cert-manager.io', 'cert-manager.io/v1'],
  ['certificates.v1beta1.cert-manager.io', 'cert-manager.io/v1beta1'],
  ['cert.cert-manager', 'cert-manager.io/v1'],
  ['services', '/v1'],
  ['services.serving.knative.dev', 'serving.knative.dev/v1'],
  // A full name takes precedence over a short one.
  ['deploy', 'example.com/v1'],
])('%s', (name, place) => {
  const found = mustFindResource(kinds, name);
  expect(`${found.group}/${found.version}`).toBe(place);
});

test('a name with another group or version is not found', () => {
  for (const name of ['deployments.batch', 'deployments.v2.apps', 'pods.apps'])
    expect(findResource(kinds, name)).toBe(undefined);
  expect(() => mustFindResource(kinds, 'deployments.batch')).toThrow(
    'doesn\'t have a resource type "deployments.batch"',
  );
  expect(findReference(kinds, 'deployments.apps/web')).toMatchObject({
    info: { resource: 'deployments' },
    name: 'web',
  });
});
