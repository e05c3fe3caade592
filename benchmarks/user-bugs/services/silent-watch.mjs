// A controller lists and watches ConfigMaps with the label kind=site, and marks each of them as published.
// Bug: the watch has no timeout on the client, so the controller waits for ever on a half-open connection.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { hasBug } from './serving.mjs';

const secret = (name) => readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${name}`, 'utf8');
const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
const collection = '/api/v1/namespaces/default/configmaps';

async function api(method, path, timeoutMs, body) {
  const headers = { authorization: `Bearer ${secret('token')}`, 'content-type': 'application/merge-patch+json' };
  const signal = timeoutMs ? AbortSignal.timeout(timeoutMs) : undefined;
  const sent = request({ host, port, method, path, headers, signal, ca: secret('ca.crt'), agent: false });
  const [response] = await once(sent.on('error', () => {}).end(body), 'response');
  if (response.statusCode === 200) return response;
  response.resume();
  throw new Error(`${method} ${path}: ${response.statusCode}`);
}

async function reconcile({ metadata }) {
  if (metadata.annotations?.published) return;
  const patch = JSON.stringify({ metadata: { annotations: { published: 'yes' } } });
  await json(await api('PATCH', `${collection}/${metadata.name}`, 10_000, patch));
}

async function listAndWatch() {
  const sites = `${collection}?labelSelector=kind%3Dsite`;
  const { items, metadata } = await json(await api('GET', sites, 10_000));
  for (const item of items) await reconcile(item);
  const path = `${sites}&watch=true&timeoutSeconds=25&resourceVersion=${metadata.resourceVersion}`;
  const stream = await api('GET', path, hasBug ? 0 : 30_000);
  let rest = '';
  for await (const chunk of stream.setEncoding('utf8')) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop();
    for (const { type, object } of lines.map((line) => JSON.parse(line))) {
      if (type === 'ERROR') throw new Error(object.message);
      if (type === 'ADDED' || type === 'MODIFIED') await reconcile(object);
    }
  }
}

while (true)
  await listAndWatch().catch(async (error) => {
    console.error(error.message);
    await sleep(1000);
  });
