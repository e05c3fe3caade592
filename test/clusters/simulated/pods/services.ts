/** Tests of small services, for the rules of verdicts. */
import { join } from 'node:path';
import type { Cluster } from '../../../../src/index.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';

/** Returns a server whose handler has `request`, `response` and the `count` of requests. */
export function server(handler = '', before = ''): string {
  return `import { createServer } from 'node:http';
    import * as fs from 'node:fs';
    ${before};
    let count = 0;
    createServer((request, response) => { count += 1; ${handler}; response.end('ok'); }).listen(80);`;
}

/** Returns the options of a cluster in which each module is the image of that name. */
export function withImages(modules: Record<string, string>) {
  const names = Object.keys(modules);
  const folder = temporaryProject(Object.fromEntries(names.map((name) => [`${name}.mjs`, modules[name]])));
  const images = Object.fromEntries(names.map((name) => [name, join(folder, `${name}.mjs`)]));
  return { masters: 1, nodes: 1, runtime: 'worker', images, log: () => {} } as const;
}

/** Returns a Service, and a pod with the image of its name and an emptyDir at /data. */
export function service(name: string, container: object = {}, spec: object = {}) {
  const containers = [{ name, image: name, volumeMounts: [{ name: 'data', mountPath: '/data' }], ...container }];
  return [
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: { name }, ports: [{ port: 80 }] } },
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, labels: { name } },
      spec: { containers, volumes: [{ name: 'data', emptyDir: {} }], ...spec },
    },
  ];
}

export const whenListening = { readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 } };

export async function deploy(cluster: Cluster, name: string, container: object = {}, spec: object = {}) {
  await cluster.apply(service(name, { ...whenListening, ...container }, spec));
  await cluster.waitFor(`pod/${name}`, 'Ready');
  await cluster.sleep(200);
}
