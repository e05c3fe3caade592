/**
 * An operator with webhooks. It was written for an older version of its kind than the stored one: each Backup has a
 * plan, which says how often it runs.
 */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { CoreV1Api, CustomObjectsApi, type KubernetesObject } from '@kubernetes/client-node';
import { closeServer } from '../flunder-server.ts';
import { type Operator, type OperatorContext, ownerOf, type Tree, unless, work } from './work.ts';

interface OldBackup extends KubernetesObject {
  /** `5m`; the stored version has `seconds`. */
  readonly spec: { readonly every: string; readonly keep: number };
}

const group = 'store.example.com';
const namespace = 'default';
const origin = 'https://hooks.backups.svc:443';

const server = `
apiVersion: v1
kind: Namespace
metadata: { name: backups }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: hooks, namespace: backups }
spec:
  selector: { matchLabels: { app: hooks } }
  template:
    metadata: { labels: { app: hooks } }
    spec: { containers: [{ name: main, image: hooks }] }
---
apiVersion: v1
kind: Service
metadata: { name: hooks, namespace: backups }
spec: { selector: { app: hooks }, ports: [{ port: 443, targetPort: 8443 }] }
`;

const definition = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: backups.${group} }
spec:
  group: ${group}
  scope: Namespaced
  names: { plural: backups, kind: Backup }
  conversion:
    strategy: Webhook
    webhook: { conversionReviewVersions: [v1], clientConfig: { service: { name: hooks, namespace: backups, path: /convert } } }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, properties: { spec: { type: object, required: [seconds], properties: { seconds: { type: integer }, keep: { type: integer } } } } } }
    - name: v1alpha1
      served: true
      storage: false
      schema: { openAPIV3Schema: { type: object, properties: { spec: { type: object, properties: { every: { type: string }, keep: { type: integer } } } } } }
`;

const configuration = (type: 'Mutating' | 'Validating', path: string): string => `
apiVersion: admissionregistration.k8s.io/v1
kind: ${type}WebhookConfiguration
metadata: { name: ${type.toLowerCase()}-backups }
webhooks:
  - name: ${path}.${group}
    clientConfig: { service: { name: hooks, namespace: backups, path: /${path} } }
    rules: [{ operations: [CREATE, UPDATE], apiGroups: [${group}], apiVersions: [v1], resources: [backups] }]
    sideEffects: None
    admissionReviewVersions: [v1]
`;
const webhooks = `${definition}---${configuration('Mutating', 'fill')}---${configuration('Validating', 'check')}`;

/** The webhook server, by path: takes the request of a review and returns the response. */
const replies: Readonly<Record<string, (request: Tree) => Tree>> = {
  '/convert': ({ desiredAPIVersion, objects }) => ({
    result: { status: 'Success' },
    convertedObjects: objects.map((object: Tree) => converted(object, desiredAPIVersion)),
  }),
  '/fill': ({ object }) => {
    if (object.spec.keep !== undefined) return { allowed: true };
    const patch = Buffer.from(JSON.stringify([{ op: 'add', path: '/spec/keep', value: 7 }])).toString('base64');
    return { allowed: true, patchType: 'JSONPatch', patch };
  },
  '/check': ({ object }) =>
    object.spec.seconds >= 60
      ? { allowed: true }
      : { allowed: false, status: { message: 'not more than once a minute' } },
};

function converted(object: Tree, apiVersion: string): Tree {
  const { every, seconds, ...rest } = object.spec;
  const isOld = apiVersion.endsWith('/v1alpha1');
  if (object.apiVersion === apiVersion) return object;
  const spec = isOld ? { ...rest, every: `${seconds / 60}m` } : { ...rest, seconds: Number.parseInt(every, 10) * 60 };
  return { ...object, apiVersion, spec };
}

function reviewed(path: string, { apiVersion, kind, request }: Tree): Tree {
  return { apiVersion, kind, response: { uid: request.uid, ...replies[path]?.(request) } };
}

async function run(context: OperatorContext): Promise<void> {
  const { config } = context;
  const [core, custom] = [config.makeApiClient(CoreV1Api), config.makeApiClient(CustomObjectsApi)];
  const reconcile = async (backup: OldBackup): Promise<void> => {
    const { metadata: { name = '' } = {}, spec } = backup;
    const metadata = { name: `${name}-plan`, ownerReferences: [ownerOf(backup)] };
    const body = { metadata, data: { every: spec.every, keep: String(spec.keep) } };
    const made = await unless(409, core.createNamespacedConfigMap({ namespace, body }));
    if (made === undefined) await core.replaceNamespacedConfigMap({ name: metadata.name, namespace, body });
  };
  const place = { group, version: 'v1alpha1', namespace, plural: 'backups' };
  const list = (): Promise<{ items: OldBackup[] }> => custom.listNamespacedCustomObject(place) as never;
  await work(context, { config, path: `/apis/${group}/v1alpha1/namespaces/${namespace}/backups`, list, reconcile });
}

export const backups: Operator = {
  name: 'with webhooks and conversion',
  run,
  async install(cluster, isReal) {
    if (!isReal) {
      const ends = Object.keys(replies).map((path) =>
        cluster.webhooks.handle(origin + path, (review) => reviewed(path, review)),
      );
      await cluster.apply(server);
      await cluster.waitFor('deployment/hooks', 'Available', { namespace: 'backups' });
      await cluster.apply(webhooks);
      await cluster.waitFor(`crd/backups.${group}`, 'Established');
      return () => {
        for (const end of ends) end();
      };
    }
    const { certificateDirectory, host, port } = await cluster.webhooks.install(webhooks);
    const [cert, key] = await Promise.all(
      ['tls.crt', 'tls.key'].map((file) => readFile(join(certificateDirectory, file), 'utf8')),
    );
    const listener = createServer({ cert, key }, async (request, response) => {
      const review = JSON.parse(Buffer.concat(await request.toArray()).toString('utf8'));
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify(reviewed(request.url?.split('?')[0] ?? '', review)));
    });
    listener.listen({ host, port });
    await once(listener, 'listening');
    return () => closeServer(listener);
  },
  async trial(cluster, killLeader) {
    const { api } = cluster;
    const backup = (name: string, seconds: number): Tree => {
      return { apiVersion: `${group}/v1`, kind: 'Backup', metadata: { name }, spec: { seconds } };
    };
    const says =
      (every: string, keep: string) =>
      ({ data }: Tree): boolean =>
        data.every === every && data.keep === keep;
    await api.create(backup('daily', 86_400));
    await cluster.waitFor('configmap/daily-plan', says('1440m', '7'));
    await killLeader();
    await api.create(backup('hourly', 3_600));
    await api.patch('backup/daily', { spec: { keep: 3 } });
    await cluster.waitFor('configmap/hourly-plan', says('60m', '7'));
    await cluster.waitFor('configmap/daily-plan', says('1440m', '3'));
    const refusal = await api.create(backup('always', 1)).catch(String);
    if (!String(refusal).includes('not more than once a minute')) throw new Error(`not refused: ${String(refusal)}`);
    await api.delete('backup/daily');
    await cluster.waitForDeleted('configmap/daily-plan');
  },
};
