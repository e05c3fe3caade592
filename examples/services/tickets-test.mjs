/**
 * Finds the ticket that tickets.mjs issues twice: `threemaster lab fuzz tickets-test.mjs`. With FENCED=yes, the service
 * uses the fencing token, and the search finds nothing. Both need `npm install etcd3`.
 */
import assert from 'node:assert/strict';

const issued = [];

async function buy() {
  // Without a connection of its own, each request would go to the same replica.
  const headers = { connection: 'close' };
  const response = await fetch('http://tickets', { method: 'POST', headers, signal: AbortSignal.timeout(500) });
  const text = await response.text();
  if (response.ok) issued.push(text);
}

export default {
  masters: 3,
  nodes: 2,
  serveEtcd: true,
  runtime: 'worker',
  images: { tickets: import.meta.resolve('./tickets.mjs') },
  async setup(cluster) {
    const data = { FENCED: process.env.FENCED ?? 'no' };
    await cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'tickets' }, data });
    await cluster.apply(new URL('tickets.yaml', import.meta.url));
    await cluster.waitFor('deployment/tickets', 'Available');
  },
  workloads: [{ run: buy, clients: 4, rate: 8 }],
  check() {
    for (const [index, ticket] of issued.entries())
      assert(issued.indexOf(ticket) === index, `${ticket} was issued twice`);
  },
};
