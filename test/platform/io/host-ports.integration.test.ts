/** The host ports of pods, with real sockets of this machine. A server at 127.0.0.1 takes the place of the pod. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, expect, test } from 'vitest';
import type { HostPortBinding } from '../../../src/node/network/host-ports.ts';
import { HostPorts } from '../../../src/platform/io/forwarding/host-ports.ts';
import { freePort } from '../../support/free-port.ts';

const host = '127.0.0.1';
const ports = new HostPorts();
const closing: (() => void)[] = [() => ports.closeAll()];

afterEach(() => {
  for (const close of closing) close();
  closing.splice(1);
});

/** Starts a server that greets, and returns its port. */
async function greeter(greeting: string): Promise<number> {
  const server = createServer((socket) => socket.on('error', () => {}).end(greeting)).listen(0, host);
  closing.push(() => server.close());
  await once(server, 'listening');
  return (server.address() as { port: number }).port;
}

function place(port: number, endpoint: number, rest: Partial<HostPortBinding> = {}): HostPortBinding {
  return { protocol: 'tcp', host, port, endpoint: { host, port: endpoint }, isRequired: true, ...rest };
}

function greetingAt(port: number): Promise<string> {
  return text(connect({ port, host }));
}

test('connections are forwarded to the pod until it ends', async () => {
  const port = await freePort();
  await ports.open('pod', [place(port, await greeter('hello'))]);
  expect(await greetingAt(port)).toBe('hello');
  ports.close('pod');
  await expect(greetingAt(port)).rejects.toThrow('ECONNREFUSED');
});

test('datagrams are forwarded to the pod, and replies to the client', async () => {
  const echo = createSocket('udp4').on('message', (bytes, { port, address }) => echo.send(bytes, port, address));
  const client = createSocket('udp4');
  closing.push(
    () => echo.close(),
    () => client.close(),
  );
  echo.bind(0, host);
  await once(echo, 'listening');
  const port = await freePort();
  // The same port can also be one for TCP.
  await ports.open('udp', [place(port, echo.address().port, { protocol: 'udp' })]);
  await ports.open('tcp', [place(port, await greeter('hello'))]);
  client.send('word', port, host);
  const [bytes] = (await once(client, 'message')) as [Buffer];
  expect(bytes.toString()).toBe('word');
  expect(await greetingAt(port)).toBe('hello');
});

test('a pod gets no host ports if a required one is in use', async () => {
  const [endpoint, free, taken] = [await greeter('hello'), await freePort(), await greeter('other')];
  await expect(ports.open('pod', [place(free, endpoint), place(taken, endpoint)])).rejects.toThrow(
    `the hostPort ${taken} (tcp) is not available at ${host}: another program has that port`,
  );
  await expect(greetingAt(free)).rejects.toThrow('ECONNREFUSED');
  await ports.open('pod', [place(free, endpoint), place(taken, endpoint, { isRequired: false })]);
  expect([await greetingAt(free), await greetingAt(taken)]).toEqual(['hello', 'other']);
});
