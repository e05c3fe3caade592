/**
 * `agnhost connect`: tries to connect and prints one word with the reason for a failure. Models
 * test/images/agnhost/connect.
 */

import { createSocket } from 'node:dgram';
import { connect } from 'node:net';
import { timerDelayMs } from '../../../../base/timer-limit.ts';
import type { Container } from '../../../node-pods/container/container.ts';
import { connectDatagrams } from '../datagrams.ts';
import { command } from './command.ts';
import { duration, FlagError, text } from './flags.ts';

const words: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'REFUSED',
  ETIMEDOUT: 'TIMEOUT',
  ENOTFOUND: 'DNS: no such host',
  EAI_AGAIN: 'DNS: no name server answers',
};

export const connectTo = command({
  summary: 'Tries a connection and says why there was none. Over UDP, a server must answer',
  flags: {
    timeout: duration(0, 'How long it tries at most'),
    protocol: text('tcp', 'tcp or udp; there is no SCTP here'),
    'udp-data': text('hostname', 'What is sent over UDP'),
  },
  operands: '[host:port]',
  async run({ container, stderr }, { timeout, protocol, 'udp-data': data }, _log, operands) {
    const [target = '', ...more] = operands;
    if (operands.length !== 1) throw new FlagError(`accepts 1 arg(s), received ${more.length + Number(target !== '')}`);
    const address = addressOf(target, (host) => container.resolve(host));
    let outcome: string | null;
    if (typeof address === 'string') outcome = address;
    else if (protocol === 'tcp') outcome = await attempt(address, timeout);
    else if (protocol === 'udp') outcome = await exchange(container, address, timeout, data);
    else outcome = `UNKNOWN: no protocol ${protocol} under the runtime "worker"`;
    if (outcome === null) return 0;
    await stderr.write(`${outcome}\n`);
    return 1;
  },
});

interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

/** Returns the address, or an error message. */
function addressOf(target: string, resolveHost: (host: string) => string): HostAndPort | string {
  const [, bracketed, plain, port] = /^(?:\[(.+)\]|([^:]*)):(\d+)$/.exec(target) ?? [];
  if (port === undefined || Number(port) > 65_535) {
    return `UNKNOWN: address ${target}: ${target.includes(':') ? 'invalid port' : 'missing port in address'}`;
  }
  return { host: resolveHost(bracketed ?? plain ?? ''), port: Number(port) };
}

/** Sends a datagram. Resolves with null if there is a response, or with the reason for a failure. */
function exchange(
  container: Container,
  { host, port }: HostAndPort,
  timeoutMs: number,
  data: string,
): Promise<string | null> {
  const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
  let timer: NodeJS.Timeout | undefined;
  return new Promise<string | null>((resolve) => {
    if (timeoutMs > 0) timer = setTimeout(() => resolve('TIMEOUT'), timerDelayMs(timeoutMs));
    socket.once('message', () => resolve(null));
    socket.on('error', (error) => resolve(reasonOf(error)));
    const sent = connectDatagrams(container, socket, host, port).then(() => socket.send(`${data}\n`));
    sent.catch((error: Error) => resolve(reasonOf(error)));
  }).finally(() => {
    clearTimeout(timer);
    socket.close();
  });
}

function reasonOf({ code = '', message }: NodeJS.ErrnoException): string {
  return words[code] ?? `OTHER: ${message}`;
}

/** Resolves with the reason for a failure, or with null if the connection succeeds. */
function attempt(address: HostAndPort, timeoutMs: number): Promise<string | null> {
  const socket = connect(address);
  return new Promise<string | null>((resolve) => {
    if (timeoutMs > 0) socket.setTimeout(timerDelayMs(timeoutMs), () => resolve('TIMEOUT'));
    socket.once('connect', () => resolve(null));
    socket.on('error', (error) => resolve(reasonOf(error)));
  }).finally(() => socket.destroy());
}
