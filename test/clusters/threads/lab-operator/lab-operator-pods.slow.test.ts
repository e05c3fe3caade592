/** `lab operator` as a kubelet for the operator's pods: probes, and programs for further workloads. */
import { expect, test, vi } from 'vitest';
import { sandboxBlocker } from '../../../../src/additions/operators/process/pod/sandbox.ts';
import { exploreCrashes } from '../../../../src/lab.ts';
import { withSecondRuns } from '../../../support/second-runs.ts';
import { careful, crash, Project } from './small-operator.ts';

vi.setConfig({ testTimeout: 400_000 });

const canIsolate = sandboxBlocker() === null;
const refusal = 'refusal of create secrets default/first in step 1';
const binding = {
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRoleBinding',
  metadata: { name: 'manager' },
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
  subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
};

function deployment(name: string, container: object = {}) {
  const labels = { app: name };
  const containers = [{ name: 'main', image: name, ports: [{ name: 'web', containerPort: 8081 }], ...container }];
  const template = { metadata: { labels }, spec: { containers, terminationGracePeriodSeconds: 1 } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template },
  };
}

/** Gives up after an error, and then does this. It ignores SIGTERM. */
const givingUp = (symptom: string): string => `
  import { rmSync, writeFileSync } from 'node:fs';
  import { createServer } from 'node:http';
  let status = 200;
  const server = createServer((_, response) => response.writeHead(status).end()).listen(Number(process.argv[2]));
  if (process.argv[3]) writeFileSync(process.argv[3], '');
  process.on('SIGTERM', () => {});
  export const reconcile = ({ create }) => create('first').catch(() => { ${symptom} });`;

const httpGet = { path: '/healthz', port: 'web' };
const often = { periodSeconds: 1, failureThreshold: 2 };

test.each(
  withSecondRuns<[string, string, boolean, object]>([
    [
      'an HTTP probe that takes longer than a start may',
      'status = 500;',
      false,
      {
        startupProbe: { httpGet, ...often, failureThreshold: 30 },
        livenessProbe: { httpGet, periodSeconds: 12, initialDelaySeconds: 4 },
      },
    ],
    ['a TCP probe', 'server.close();', canIsolate, { livenessProbe: { tcpSocket: { port: 8081 }, ...often } }],
    ['a probe that times out', 'for (;;);', canIsolate, { livenessProbe: { httpGet, ...often, failureThreshold: 1 } }],
  ]),
)('%s restarts an operator that has given up', async (_name, symptom, isolate, probes) => {
  using project = new Project(givingUp(symptom));
  const { options } = project;
  const program = [...options.program, isolate ? '8081' : '{port:web}'];
  const manifests = [binding, deployment('manager', probes)];
  const report = await exploreCrashes({ ...options, program, manifests, isolate, only: refusal });
  expect(report.text).toMatch(/^The operator survives.*failed its liveness probe.*restarted/s);
  expect(report.exits).toEqual([expect.stringMatching(/^refusal .*after its liveness probe had failed/)]);
});

test.runIf(canIsolate)('the command of a probe runs among the files of the pod', async () => {
  using project = new Project(givingUp('rmSync(process.argv[3]);'));
  const { options } = project;
  const livenessProbe = { exec: { command: ['cat', '/tmp/operator-is-healthy'] }, ...often };
  const report = await exploreCrashes({
    ...options,
    program: [...options.program, '8081', '/tmp/operator-is-healthy'],
    manifests: [binding, deployment('manager', { livenessProbe })],
    only: refusal,
  });
  expect(report.text).toMatch(/^The operator survives.*operator-is-healthy` ended with exit code 1/s);
});

test('probes that cannot be run are named, and restart nothing', async () => {
  using project = new Project(careful);
  const probes = { startupProbe: { exec: { command: ['true'] } }, livenessProbe: { httpGet, ...often } };
  const { options } = project;
  const report = await exploreCrashes({
    ...options,
    program: [...options.program, '{port:web}'],
    manifests: [binding, deployment('manager', probes)],
    isolate: false,
    only: crash,
  });
  expect(report).toMatchObject({ outcome: 'ok', exits: [] });
  expect(report.text).toContain("the startup probe of manager, because its command needs the pod's files");
  expect(report.text).toMatch(/liveness probe of manager, because it never passed .*nothing listens on port 8081/);
});

const webhook = [
  deployment('gatekeeper'),
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'hook' },
    spec: { selector: { app: 'gatekeeper' }, ports: [{ port: 443, targetPort: 'web' }] },
  },
  {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name: 'secrets' },
    webhooks: [
      {
        name: 'secrets.example.com',
        clientConfig: { service: { name: 'hook', namespace: 'default' } },
        rules: [{ apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'], operations: ['CREATE'] }],
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
      },
    ],
  },
];

test.each(canIsolate ? [true, false] : [false])(
  'a second program serves the webhook; isolated: %s',
  async (isolate) => {
    using project = new Project(careful);
    project.write(
      'webhook.mjs',
      `import { readFileSync } from 'node:fs';
    import { createServer } from 'node:https';
    import { json } from 'node:stream/consumers';
    const read = (name) => readFileSync(process.env.TMPDIR + '/k8s-webhook-server/serving-certs/' + name);
    const patch = btoa(JSON.stringify([{ op: 'add', path: '/metadata/labels', value: { checked: 'yes' } }]));
    createServer({ cert: read('tls.crt'), key: read('tls.key') }, async (incoming, response) => {
      const { request: { uid }, ...review } = await json(incoming);
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify({ ...review, response: { uid, allowed: true, patchType: 'JSONPatch', patch } }));
    }).listen(Number(process.argv[2]));`,
    );
    const report = await exploreCrashes({
      ...project.options,
      manifests: [binding, deployment('manager'), ...webhook],
      programs: { gatekeeper: `"${process.execPath}" "${project.path('webhook.mjs')}" {port:web}` },
      isolate,
      check: async ({ api }) => expect((await api.get('secret/first')).metadata.labels).toEqual({ checked: 'yes' }),
      only: crash,
    });
    expect(report.text).toMatch(/^The operator survives.*faults of the program for gatekeeper/s);
    expect(report.text).not.toMatch(/warning|500/);
  },
);

test('a webhook without a program is an error that names its Deployment', async () => {
  using project = new Project(careful);
  const manifests = [binding, deployment('manager'), ...webhook];
  await expect(exploreCrashes({ ...project.options, manifests, deployment: 'manager' })).rejects.toThrow(
    "the webhook secrets.example.com needs the Deployment gatekeeper, which has no program; pass --program 'gatekeeper=",
  );
  expect(project.read('junit.xml')).toMatch(/errors="1".*needs the Deployment gatekeeper/s);
});
