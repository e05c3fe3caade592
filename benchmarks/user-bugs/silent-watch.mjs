// The test of services/silent-watch.mjs, whose bug is modelled on kubernetes-client/javascript#596.
import assert from 'node:assert/strict';
import { serviceTest, stateless } from './services/deploying.mjs';

let state;

const site = (name) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: { kind: 'site' } } });

const [apiGroup, metadata] = ['rbac.authorization.k8s.io', { name: 'controller' }];
const access = [
  {
    apiVersion: `${apiGroup}/v1`,
    kind: 'Role',
    metadata,
    rules: [{ apiGroups: [''], resources: ['configmaps'], verbs: ['list', 'watch', 'patch'] }],
  },
  {
    apiVersion: `${apiGroup}/v1`,
    kind: 'RoleBinding',
    metadata,
    roleRef: { apiGroup, kind: 'Role', name: 'controller' },
    subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
  },
];

function prepare(cluster) {
  state = { next: 0 };
  return cluster.apply(access);
}

export const silentWatch = (hasBug) => ({
  ...serviceTest('silent-watch', hasBug, { controller: { ...stateless, port: null } }, prepare),
  workloads: [{ run: ({ cluster }) => cluster.api.create(site(`site-${++state.next}`)), rate: 2 }],
  settleMs: 60_000,
  async check(cluster) {
    await cluster.apply(site('last'));
    for (const { metadata } of await cluster.api.list('configmaps'))
      if (metadata.labels?.kind === 'site')
        assert(metadata.annotations?.published, `${metadata.name} is not published`);
  },
});

export default silentWatch(true);

export const seconds = 12;
// While the client is paused, the controller has no request open but its watch. Any other would time out.
export const faults = {
  steps: [
    { at: '1s', pause: 'every client', for: '2s' },
    { at: '2200ms', kill: 'every master', for: '3s' },
  ],
};
export const symptom = /is not published/;
export const cause = [/watch=true/, /has sent nothing since .* closed no connection/];
