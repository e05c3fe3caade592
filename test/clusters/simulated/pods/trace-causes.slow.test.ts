/** The trace of a failure has its deciding line: the life cycle of an object, a write of the test, or a probe. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { replay, stress } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { server, service } from './services.ts';

/** `test` is the source of further options. */
async function traceOf(program: string, container: object, test: string): Promise<string> {
  const admin = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name: 'admin' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
  };
  const folder = temporaryProject({
    'app.mjs': program,
    'test.mjs': `export default {
      masters: 1, nodes: 1, runtime: 'worker', images: { app: new URL('app.mjs', import.meta.url) }, seconds: 3, settleMs: 3_000, workloads: [],
      async setup(cluster) {
        await cluster.apply(${JSON.stringify([admin, ...service('app', container)])});
        await cluster.waitFor('pod/app', 'Ready');
      },
      ${test}
    };`,
  });
  const failureFile = join(folder, 'failure.json');
  const verdict = await stress({ module: join(folder, 'test.mjs'), simulated: { seed: 1 }, failureFile });
  expect(verdict.outcome, verdict.text).toBe('violated');
  using run = await replay(failureFile);
  return run.text;
}

const operator = `import { readFileSync } from 'node:fs';
  const authorization = 'Bearer ' + readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/token', 'utf8');
  const call = (method, path, body, type = 'json') =>
    fetch('https://kubernetes/api/v1/namespaces/default/' + path, {
      method, headers: { authorization, 'content-type': 'application/' + type }, body: JSON.stringify(body),
    }).then((reply) => reply.json());
  const done = new Set();
  setInterval(async () => {
    for (const { metadata: { name, uid } } of (await call('GET', 'configmaps?labelSelector=tenant')).items) {
      if (name !== 'gamma' || done.has(name)) continue;
      done.add(name);
      const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name, uid }];
      const metadata = { name: 'key-' + name, ownerReferences, finalizers: ['example.com/revoke-the-key-first'] };
      await call('POST', 'secrets', { metadata, stringData: { key: 'Zq81kkPw0' } });
      await call('DELETE', 'secrets/key-' + name, { preconditions: { uid } });
      const patch = [{ op: 'add', path: '/metadata/finalizers/-', value: 'example.com/b' }, { op: 'add', path: '/data/b', value: 'TmV3MTIz' }];
      await call('PATCH', 'secrets/key-' + name, patch, 'json-patch+json');
    }
  }, 200);`;

test('the trace of an operator has uids, owners, finalizers, preconditions, and the writes of the test', async () => {
  const text = await traceOf(
    operator,
    {},
    `workloads: [{ rate: 1, async run({ cluster }) {
      if ((await cluster.api.list('secrets')).length > 0) return;
      const data = { notes: 'a long text '.repeat(20) };
      for (const name of ['alpha', 'beta', 'gamma'])
        await cluster.api.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: { tenant: '' } }, data });
      await cluster.sleep(500);
      await cluster.api.delete('configmap/gamma');
    } }],
    async check({ api }) {
      for (const { metadata } of await api.list('secrets')) throw new Error(metadata.name + ' is left');
    }`,
  );
  const [, uid] = /POST \S+secrets .*"ownerReferences":\["ConfigMap gamma with uid (\w{8})/.exec(text) ?? [];
  expect(text).toMatch(/POST \S+secrets .*"finalizers":\["example.com\/revoke-the-key-first"\]/);
  expect(text).toContain(`{"preconditions":{"uid":"${uid}`);
  expect(text).toMatch(/409 "Operation cannot be fulfilled.*does not match/);
  expect(text).toContain('"value":"example.com/b"');
  expect(text).toMatch(/client-\d .* delete configmaps\/default\/gamma .*test\.mjs/);
  expect(text).toMatch(/garbage-collector .* delete secrets\/default\/key-gamma, if it has uid/);
  expect(text).toMatch(/reply to \d+: done, uid \w+, finalizers example.com\/revoke.*, being deleted/);
  expect(text).not.toMatch(/Zq81kkPw0|WnE4MWtrUHcw|TmV3MTIz/);
});

const failing = `async check() { throw new Error('it is unavailable'); }`;

test('a failed probe has its path and status', async () => {
  const readinessProbe = { httpGet: { path: '/ready?deep=1', port: 80 }, periodSeconds: 1 };
  const text = await traceOf(server('if (count > 2) response.statusCode = 503'), { readinessProbe }, failing);
  expect(text).toMatch(/pod\/app +fails its probe GET \/ready\?deep=1 on port 80: status 503/);
});

test('a probe that times out or whose command fails says so', async () => {
  const readinessProbe = { httpGet: { path: '/ready', port: 80 }, periodSeconds: 1 };
  const livenessProbe = { exec: { command: ['cat', '/data/alive'] }, periodSeconds: 1, failureThreshold: 100 };
  const text = await traceOf(server('if (count > 1) return'), { readinessProbe, livenessProbe }, failing);
  expect(text).toContain('fails its probe GET /ready on port 80: timed out');
  expect(text).toContain('fails an exec with code 1: cat /data/alive');
});
