/** What faults do to the connections of pods in simulation. test/additions/node-pods/network/transcripts has the rules of TCP alone. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { tcpModel, testTcpModel } from '../../../support/cases/tcp-model.ts';
import { deploy, withImages } from './services.ts';

testTcpModel(async () => ({ container: { image: tcpModel.href } }), { runtime: 'worker', simulated: { seed: 1 } });

const idle = (target: string) => `import { connect } from 'node:net';
  setInterval(() => {}, 60_000);
  const socket = connect(${target}).resume().on('end', () => console.log('end')).on('error', ({ code }) => console.log(code));
  socket.once('connect', () => setTimeout(() => socket.destroyed || socket.write('x'), 20_000));`;
const sink = `import { createServer } from 'node:net';
  createServer((peer) => peer.on('error', () => {})).listen(80);`;
const targets = { pod: `80, 'sink'`, api: `443, 'kubernetes'`, etcd: `2379, 'etcd.cluster.local'` };

test.each([
  ['pod', 'pod/sink', 'closes'],
  ['pod', 'node-0', 'leaves half-open'],
  ['pod', 'node-0/runtime', 'leaves half-open'],
  ['api', 'master-0/gateway', 'closes'],
  ['api', 'master-0', 'leaves half-open'],
  ['etcd', 'master-0', 'leaves half-open'],
])('a connection to %s: a kill of %s %s it', async (peer, victim, outcome) => {
  const images = withImages({ sink, idle: idle(targets[peer]) });
  await using cluster = await Cluster.start({ ...images, nodes: 2, serveEtcd: true, simulated: { seed: 1 } });
  await deploy(cluster, 'sink', {}, { nodeName: 'node-0' });
  await deploy(cluster, 'idle', { readinessProbe: undefined }, { nodeName: 'node-1' });
  await cluster.faults.run({ steps: [{ kill: victim, for: '2s' }] });
  await cluster.sleep(10_000);
  expect(await cluster.podLog('idle')).toBe(outcome === 'closes' ? 'end\n' : '');
  await cluster.sleep(10_000);
  expect(await cluster.podLog('idle')).toBe(outcome === 'closes' ? 'end\n' : 'ECONNRESET\n');
});

test('a client tries the next address of a headless Service if the first is silent', async () => {
  const caller = `import { connect } from 'node:net';
    setInterval(() => {
      const socket = connect(80, 'both').on('connectionAttemptTimeout', () => console.log('next'));
      socket.on('connect', () => console.log('connected') ?? socket.end());
    }, 500);`;
  await using cluster = await Cluster.start({ ...withImages({ sink, caller }), simulated: { seed: 1 } });
  const spec = { clusterIP: 'None', selector: { both: 'yes' } };
  await cluster.apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'both' }, spec });
  const addresses = {};
  for (const name of ['one', 'other']) {
    const metadata = { name, labels: { both: 'yes' } };
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name, image: 'sink' }] } });
    addresses[name] = (await cluster.waitFor(`pod/${name}`, 'Ready')).status.podIP;
  }
  await deploy(cluster, 'caller', { readinessProbe: undefined });
  for (const name of Object.keys(addresses))
    await cluster.faults.run({ steps: [{ isolate: `pod/${name}`, for: '3s' }] });
  expect(await cluster.podLog('caller')).toMatch(/next\nconnected/);
});

test('a pod that is killed with unread bytes resets the connection, also if it was paused', async () => {
  const writer = `import { connect } from 'node:net';
    const socket = connect(80, 'sink').resume().on('end', () => console.log('end')).on('error', ({ code }) => console.log(code));
    setTimeout(() => socket.write('x'), 3_000);
    setInterval(() => {}, 60_000);`;
  await using cluster = await Cluster.start({ ...withImages({ sink, writer }), simulated: { seed: 1 } });
  await deploy(cluster, 'sink');
  await deploy(cluster, 'writer', { readinessProbe: undefined });
  await cluster.sleep(1_000);
  await cluster.pause('pod/sink');
  await cluster.sleep(3_000);
  await cluster.kill('pod/sink');
  await cluster.sleep(1_000);
  expect(await cluster.podLog('writer')).toBe('ECONNRESET\n');
});

const ticker = `import { connect } from 'node:net';
  const socket = connect(80, 'reader');
  let count = 0;
  setTimeout(() => setInterval(() => ++count <= 10 && socket.write('x'.repeat(10_000)), 50), 1_000);`;

test.each([
  ['is paused', ''],
  ['is in a busy loop', 'setTimeout(() => { for (const end = Date.now() + 800; Date.now() < end; ); }, 900)'],
  [
    'does not read',
    'peer._handle.reading = false; setTimeout(() => peer._handle.readStart(peer._handle.reading = true), 3_000)',
  ],
])('writes arrive together, 64 KiB at a time, while their reader %s', async (_, hindrance) => {
  const reader = `import { createServer } from 'node:net';
    createServer((peer) => { peer.on('data', ({ length }) => console.log(length)); setImmediate(() => { ${hindrance} }); }).listen(80);`;
  await using cluster = await Cluster.start({ ...withImages({ reader, ticker }), simulated: { seed: 1 } });
  await deploy(cluster, 'reader', { readinessProbe: undefined });
  await deploy(cluster, 'ticker', { readinessProbe: undefined });
  if (hindrance === '') await cluster.faults.run({ steps: [{ pause: 'pod/reader', for: '3s' }] });
  await cluster.sleep(4_000);
  expect(await cluster.podLog('reader')).toBe('65536\n34464\n');
});
