/**
 * Clients write while a master leaves and while the cluster stops. Each write gets a response, or its connection is
 * refused. No write is interrupted.
 */
import { deepEqual, ok } from 'node:assert/strict';
import { request } from 'node:https';
import { Cluster } from 'threemaster';

const cluster = await Cluster.start({ masters: 2, nodes: 0 });
const { url, token } = cluster.access;
const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
const outcomes = new Map<string, number>();

/** Writes on a connection of its own; resolves with the status, or how the connection failed. */
function write(name: string, value: number): Promise<string> {
  return new Promise((resolve) => {
    const options = { method: 'PUT', headers, agent: false, rejectUnauthorized: false };
    const call = request(`${url}/api/v1/namespaces/default/configmaps/${name}`, options, (answer) => {
      answer.resume();
      answer.on('end', () => resolve(String(answer.statusCode)));
      answer.on('error', ({ message }) => resolve(message));
    });
    // The system resets a connection that the closed server had not accepted yet. Nothing was written on it.
    let isAccepted = false;
    call.on('socket', (socket) => socket.on('secureConnect', () => (isAccepted = true)));
    call.on('error', (error: NodeJS.ErrnoException) =>
      resolve(isAccepted ? (error.code ?? error.message) : 'ECONNREFUSED'),
    );
    call.end(
      JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { value: String(value) } }),
    );
  });
}

const writers = Array.from({ length: 8 }, async (_, writer) => {
  const name = `written-${writer}`;
  await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default' } });
  for (let value = 0; ; value += 1) {
    const outcome = await write(name, value);
    outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
    if (outcome === 'ECONNREFUSED') return;
  }
});

const answers = async (count: number): Promise<void> => {
  while ((outcomes.get('200') ?? 0) < count) await new Promise((resolve) => setImmediate(resolve));
};
await answers(50);
await cluster.removeMaster('master-0');
ok(!outcomes.has('ECONNREFUSED'));
await answers((outcomes.get('200') ?? 0) + 50);
await cluster.stop();
await Promise.all(writers);
outcomes.delete('ECONNREFUSED');
deepEqual([...outcomes.keys()], ['200']);
