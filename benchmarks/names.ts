/**
 * Measures how many requests per second the name server of a cluster answers, and how long one takes. `npm run bench
 * -- names`.
 */

import { createSocket } from 'node:dgram';
import { performance } from 'node:perf_hooks';
import { encode } from 'dns-packet';
import { Cluster } from '../src/index.ts';
import { system } from '../src/platform/system/system.ts';
import { type Figure, median } from './statistics.ts';

const services = 200;
const requests = 20_000;
/** The numbers of simultaneous requests. */
const windows = [1, 64];
const serverAddress = { name: 'kube-dns', namespace: 'kube-system' };

export async function benchNames(): Promise<Figure[]> {
  await using cluster = await Cluster.start({ masters: 1, nodes: 1 });
  const manifest = Array.from({ length: services }, (_, index) => serviceNamed(`web-${index}`));
  await cluster.apply(manifest.map((each) => JSON.stringify(each)).join('\n---\n'));
  const { spec } = (await cluster.api.get(`service/${serverAddress.name}`, {
    namespace: serverAddress.namespace,
  })) as unknown as { readonly spec: { readonly clusterIP: string } };
  const place = {
    address: system.hasLoopbackNetwork ? spec.clusterIP : '127.0.0.1',
    port: cluster.access.ports['machine/dns'] ?? 0,
  };
  const figures: Figure[] = [];
  for (const [what, nameOf] of [
    ['a Service', (index: number) => `web-${index % services}.default.svc.cluster.local`],
    ['a name that is not there', (index: number) => `none-${index}.default.svc.cluster.local`],
  ] as const) {
    for (const window of windows) {
      const samples: number[] = [];
      for (let round = 0; round < 3; round += 1) samples.push(await answersPerSecond(place, nameOf, window));
      figures.push({ name: `answers for ${what}, ${window} at a time`, value: median(samples), unit: '/s' });
    }
  }
  return figures;
}

function serviceNamed(name: string): object {
  return { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { ports: [{ port: 80 }] } };
}

async function answersPerSecond(
  { address, port }: { readonly address: string; readonly port: number },
  nameOf: (index: number) => string,
  window: number,
): Promise<number> {
  const socket = createSocket('udp4');
  const total = window === 1 ? requests / 10 : requests;
  let sent = 0;
  let answered = 0;
  const ask = (): void => {
    sent += 1;
    const name = nameOf(sent);
    socket.send(encode({ type: 'query', id: sent & 0xffff, questions: [{ type: 'A', name }] }), port, address);
  };
  const startedMs = performance.now();
  await new Promise<void>((resolve) => {
    socket.on('message', () => {
      answered += 1;
      if (answered === total) resolve();
      else if (sent < total) ask();
    });
    for (let index = 0; index < window; index += 1) ask();
  });
  socket.close();
  return total / ((performance.now() - startedMs) / 1_000);
}
