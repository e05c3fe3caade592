/** Who is at the other end of a connection, and the ways to a private port that need no cluster. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { SocketAddress } from '../../../../src/kubernetes/ports/routes.ts';
import { LocalEnds } from '../../../../src/platform/io/forwarding/local-ends.ts';
import { peerOf } from '../../../../src/platform/nodejs/sockets/private-ports.ts';
import { has } from '../../../support/needs.ts';

const asNobody = { uid: 65_534, cwd: '/' };
const open = (port: number): string => `exec 3<>/dev/tcp/127.0.0.1/${port}`;

async function listen(): Promise<{ port: number; accepted: Promise<Socket> }> {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const accepted = once(server, 'connection').then(([socket]) => socket.on('error', () => {}));
  onTestFinished(async () => void (await accepted).destroy());
  return { port: (server.address() as AddressInfo).port, accepted };
}

test.runIf(has('linux'))('a client of the same user is its own, also after it has ended its output', async () => {
  const { port, accepted } = await listen();
  connect(port, '127.0.0.1').end();
  const socket = await accepted;
  await once(socket.resume(), 'end');
  expect(peerOf(socket)).toBe('own');
});

test('a peer that the machine does not list is a stranger', () => {
  const ends = { remoteAddress: '192.0.2.1', remotePort: 1, localAddress: '192.0.2.2', localPort: 2 };
  expect(peerOf(ends as Socket)).toBe('stranger');
});

describe.runIf(has('linux') && process.getuid?.() === 0)('another user', () => {
  test('does not pass for root by closing its socket before it is accepted', async () => {
    const { port, accepted } = await listen();
    spawnSync('bash', ['-c', `${open(port)}; echo FLUSHALL >&3`], asNobody);
    expect(peerOf(await accepted)).toBe('closed');
  });

  test('cannot take the connection that waits for a pod', async () => {
    const { port, accepted } = await listen();
    const ends = new LocalEnds();
    onTestFinished(() => ends.close());
    const waiting = { remote: connect(port, '127.0.0.1'), isPrivate: true, joined() {} };
    const end = await new Promise<SocketAddress>((opened) => ends.open(waiting, opened));
    await once(spawn('bash', ['-c', `${open(end.port)}; echo stranger >&3; read -t 2 <&3`], asNobody), 'exit');
    const own = connect(end.port, end.host).on('error', () => {});
    own.write('pod');
    expect(String(await once(await accepted, 'data'))).toBe('pod');
  });
});
