/**
 * Goal: a real cluster calls webhooks like kube-apiserver. Method: an HTTPS server in this process, installed as in
 * envtest, and clients over HTTPS. Then a webhook in a pod, behind a Service.
 */
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CoreV1Api, KubeConfig, type KubernetesObject, KubernetesObjectApi } from '@kubernetes/client-node';
import { afterEach, expect, test } from 'vitest';
import { selfSigned } from '../../../src/additions/shell/stand-ins/self-signed.ts';
import { Cluster, type InstalledWebhooks } from '../../../src/index.ts';

type Tree = ReturnType<typeof JSON.parse>;
type Handler = (review: Tree, path: string) => object | null | Promise<object | null>;

let cluster: Cluster | undefined;
let server: Server | undefined;

afterEach(async () => {
  server?.closeAllConnections();
  server?.close();
  await cluster?.stop();
  [cluster, server] = [undefined, undefined];
});

async function serve({ certificateDirectory, host, port }: InstalledWebhooks, handler: Handler): Promise<void> {
  const [cert, key] = await Promise.all(
    ['tls.crt', 'tls.key'].map((name) => readFile(join(certificateDirectory, name), 'utf8')),
  );
  server = createServer({ cert, key }, (request, response) => void respond(request, response, handler));
  server.listen({ host, port });
  await once(server, 'listening');
}

async function respond(request: IncomingMessage, response: ServerResponse, handler: Handler): Promise<void> {
  const review = JSON.parse(Buffer.concat(await request.toArray()).toString('utf8')) as Tree;
  const fields = await handler(review, request.url ?? '');
  if (fields === null) return;
  const { apiVersion, kind } = review;
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify({ apiVersion, kind, response: { uid: review.request.uid, ...fields } }));
}

function configuration(type: 'Mutating' | 'Validating', path: string, fields: object = {}): string {
  const service = { namespace: 'system', name: 'webhook-service', path };
  const rules = [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] }];
  const webhook = { name: 'hook.example.com', sideEffects: 'None', admissionReviewVersions: ['v1'], rules };
  return JSON.stringify({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: `${type}WebhookConfiguration`,
    metadata: { name: `${type.toLowerCase()}-hook` },
    webhooks: [{ ...webhook, clientConfig: { service }, ...fields }],
  });
}

function clientOf(started: Cluster): CoreV1Api {
  const config = new KubeConfig();
  config.loadFromFile(started.kubeconfigPath);
  return config.makeApiClient(CoreV1Api);
}

const namespace = 'default';

/** Resolves with what the API server says of a request that fails. */
async function refusalOf(request: Promise<unknown>): Promise<string> {
  const { body } = (await request.then(
    () => ({ body: '{}' }),
    (error: unknown) => error,
  )) as { readonly body: string };
  return (JSON.parse(body) as Tree).message;
}

test('in-process webhooks mutate and deny writes, and can call the cluster meanwhile', async () => {
  cluster = await Cluster.start({ masters: 3, nodes: 0 });
  const core = clientOf(cluster);
  const installed = await cluster.webhooks.install([
    configuration('Mutating', '/mutate'),
    configuration('Validating', '/validate'),
  ]);
  const create = (name: string): Promise<unknown> =>
    core.createNamespacedConfigMap({ namespace, body: { metadata: { name } } });
  const place = `127.0.0.1:${installed.port}`;
  expect(await refusalOf(create('early'))).toBe(
    'Internal error occurred: failed calling webhook "hook.example.com": failed to call webhook: ' +
      `Post "https://${place}/mutate?timeout=10s": dial tcp ${place}: connect: connection refused`,
  );

  await serve(installed, async (review, path) => {
    const { object } = review.request;
    if (path.startsWith('/mutate')) {
      const { items } = await core.listNamespace();
      const operations = [{ op: 'add', path: '/data', value: { namespaces: String(items.length > 0) } }];
      const patch = Buffer.from(JSON.stringify(operations)).toString('base64');
      return { allowed: true, patchType: 'JSONPatch', patch };
    }
    return object.metadata.name === 'bad' ? { allowed: false, status: { message: 'bad name' } } : { allowed: true };
  });
  expect(await create('good')).toMatchObject({ data: { namespaces: 'true' } });
  expect(await refusalOf(create('bad'))).toBe('admission webhook "hook.example.com" denied the request: bad name');
});

test('a hung webhook times out its own request and blocks no others', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 0 });
  const core = clientOf(cluster);
  // As Kubebuilder lays it out; what kustomize reads is no object.
  const folder = await mkdtemp(join(tmpdir(), 'webhooks-'));
  await writeFile(join(folder, 'kustomization.yaml'), 'resources: [manifests.yaml]\n');
  await writeFile(join(folder, 'manifests.yaml'), configuration('Validating', '/hang', { timeoutSeconds: 1 }));
  const installed = await cluster.webhooks.install(folder);
  await rm(folder, { recursive: true });
  let asked = (): void => {};
  const isAsked = new Promise<void>((resolve) => (asked = resolve));
  await serve(installed, () => {
    asked();
    return null;
  });
  const ended: string[] = [];
  const body = { metadata: { name: 'one' } };
  const hanging = refusalOf(core.createNamespacedConfigMap({ namespace, body })).finally(() => ended.push('hanging'));
  await isAsked;
  await core.createNamespacedSecret({ namespace, body });
  ended.push('other');
  expect(await hanging).toMatch(/: Post "https:.*\/hang\?timeout=1s": context deadline exceeded$/);
  expect(ended).toEqual(['other', 'hanging']);
});

test('a webhook in a pod is reached through its Service, by the name in its certificate', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker' });
  const { cert, key } = selfSigned({ hostname: 'hook.default.svc', address: '127.0.0.1' });
  const tls = ['--tls-cert-file=/tls/cert', '--tls-private-key-file=/tls/key'];
  const pod = {
    containers: [
      {
        name: 'main',
        image: 'registry.k8s.io/e2e-test-images/agnhost:2.53',
        args: ['webhook', '--port=8443', ...tls],
        volumeMounts: [{ name: 'tls', mountPath: '/tls' }],
        readinessProbe: { httpGet: { path: '/readyz', port: 8443, scheme: 'HTTPS' }, periodSeconds: 1 },
      },
    ],
    volumes: [{ name: 'tls', secret: { secretName: 'tls' } }],
  };
  const service = { name: 'hook', namespace, path: '/add-label' };
  const objects = [
    { kind: 'Secret', metadata: { name: 'tls' }, stringData: { cert, key } },
    { kind: 'Pod', metadata: { name: 'hook', labels: { app: 'hook' } }, spec: pod },
    {
      kind: 'Service',
      metadata: { name: 'hook' },
      spec: { selector: { app: 'hook' }, ports: [{ port: 443, targetPort: 8443 }] },
    },
  ].map((object) => ({ apiVersion: 'v1', ...object }));
  await cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
  await cluster.waitFor('pod/hook', 'Ready');
  const isRouted = ({ endpoints }: Tree): boolean => endpoints?.[0]?.conditions.ready === true;
  const [slice] = await cluster.api.list('endpointslices', { selector: 'kubernetes.io/service-name=hook' });
  await cluster.waitFor(`endpointslice/${slice?.metadata?.name}`, isRouted);
  const clientConfig = { service, caBundle: Buffer.from(cert).toString('base64') };
  await cluster.apply(configuration('Mutating', '/add-label', { clientConfig }));
  const core = clientOf(cluster);
  const body = { metadata: { name: 'one', labels: { a: 'b' } } };
  const { metadata } = await core.createNamespacedConfigMap({ namespace, body });
  expect(metadata?.labels).toEqual({ a: 'b', 'added-label': 'yes' });
});

test('conversion webhooks of CRDs are installed like admission webhooks', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 0 });
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const service = { namespace: 'system', name: 'webhook-service', path: '/convert' };
  const installed = await cluster.webhooks.install({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'webs.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'webs', kind: 'Web' },
      versions: ['v1', 'v2'].map((name) => ({ name, served: true, storage: name === 'v1', schema })),
      conversion: { strategy: 'Webhook', webhook: { clientConfig: { service }, conversionReviewVersions: ['v1'] } },
    },
  });
  await serve(installed, ({ request: { objects, desiredAPIVersion: apiVersion } }) => ({
    result: { status: 'Success' },
    convertedObjects: objects.map((object: Tree) => ({ ...object, apiVersion, spec: { from: object.apiVersion } })),
  }));
  const web = (version: string): KubernetesObject => ({
    apiVersion: `example.com/${version}`,
    kind: 'Web',
    metadata: { name: 'one', namespace },
  });
  const config = new KubeConfig();
  config.loadFromFile(cluster.kubeconfigPath);
  const objects = KubernetesObjectApi.makeApiClient(config);
  await objects.create(web('v1'));
  expect(await objects.read(web('v2') as never)).toMatchObject({ spec: { from: 'example.com/v1' } });
});
