/**
 * Measures how much time a webhook adds to the creation of an object. Its server runs in the process of the cluster, as
 * in a test, and responds at once. `npm run bench -- webhooks`.
 */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { Cluster, type InstalledWebhooks } from '../src/index.ts';
import { type Figure, median } from './statistics.ts';

const creates = 400;
const rounds = 5;

const configuration = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name: 'bench' },
  webhooks: [
    {
      name: 'bench.example.com',
      clientConfig: { url: 'https://127.0.0.1/validate' },
      rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] }],
      objectSelector: { matchLabels: { asked: 'yes' } },
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
    },
  ],
};

export async function benchWebhooks(): Promise<Figure[]> {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0 });
  await measure(cluster, 'warm', 'no');
  const plain = await measure(cluster, 'plain', 'no');
  const installed = await cluster.webhooks.install(configuration);
  const server = await serve(installed);
  await measure(cluster, 'warm-asked', 'yes');
  const passed = await measure(cluster, 'passed', 'no');
  const asked = await measure(cluster, 'asked', 'yes');
  server.closeAllConnections();
  server.close();
  const note = `one after the other, median of ${rounds} medians of ${creates}`;
  return [
    { name: 'create without webhooks', value: plain, unit: 'ms', note },
    { name: 'create that a webhook is not asked about', value: passed, unit: 'ms', note },
    { name: 'create that a webhook is asked about', value: asked, unit: 'ms', note },
  ];
}

/** Resolves with the milliseconds for one creation. */
async function measure(cluster: Cluster, prefix: string, asked: string): Promise<number> {
  const medians: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const samples: number[] = [];
    for (let index = 0; index < creates; index += 1) {
      const metadata = { name: `${prefix}-${round}-${index}`, labels: { asked } };
      const startedMs = performance.now();
      await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { text: 'x'.repeat(500) } });
      samples.push(performance.now() - startedMs);
    }
    medians.push(median(samples));
  }
  return median(medians);
}

async function serve({
  certificateDirectory,
  host,
  port,
}: InstalledWebhooks): Promise<ReturnType<typeof createServer>> {
  const [cert, key] = await Promise.all(
    ['tls.crt', 'tls.key'].map((name) => readFile(join(certificateDirectory, name), 'utf8')),
  );
  const server = createServer({ cert, key }, (request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const { apiVersion, kind, request: asked } = JSON.parse(Buffer.concat(chunks).toString('utf8'));
      response.end(JSON.stringify({ apiVersion, kind, response: { uid: asked.uid, allowed: true } }));
    });
  });
  server.listen({ host, port });
  await once(server, 'listening');
  return server;
}
