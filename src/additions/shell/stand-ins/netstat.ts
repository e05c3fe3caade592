/** The tool `netstat`. It reads the sockets of the machine from /proc, and shows those at the address of the pod. */

import { readFile } from 'node:fs/promises';
import { showPod } from '../../../platform/nodejs/sockets/port-mapping.ts';
import { system } from '../../../platform/system/system.ts';
import { optionTable, readOptions } from '../interpreter/options.ts';
import { UnsupportedError } from '../interpreter/tool.ts';
import type { AsyncTool } from './async-tool.ts';

interface OpenSocket {
  readonly protocol: 'tcp' | 'udp';
  readonly local: string;
  readonly remote: string;
  readonly state: string;
}

const options = optionTable('a,all l,listening n,numeric t,tcp u,udp p,programs e,extend W,wide');
/** The states of TCP sockets, from 1. Models linux include/net/tcp_states.h. */
const states = [
  'ESTABLISHED',
  'SYN_SENT',
  'SYN_RECV',
  'FIN_WAIT1',
  'FIN_WAIT2',
  'TIME_WAIT',
  'CLOSE',
  'CLOSE_WAIT',
  'LAST_ACK',
  'LISTEN',
  'CLOSING',
];

export const netstat: AsyncTool = async ({ args, container, stdout }) => {
  const given = readOptions(args, options);
  if (!system.hasProc) throw new UnsupportedError('the sockets of a pod are only known on Linux');
  const protocols = (['tcp', 'udp'] as const).filter((name) => given.has(name[0] ?? '') || !given.has('t', 'u'));
  const tables = await Promise.all(
    protocols.map(async (protocol) => socketsIn(await readFile(`/proc/net/${protocol}`, 'utf8'), protocol)),
  );
  const isShown = ({ protocol, state }: OpenSocket): boolean => {
    const isServer = state === 'LISTEN' || (protocol === 'udp' && state === '');
    return given.has('a') || given.has('l') === isServer;
  };
  const what = given.has('a') ? 'servers and established' : given.has('l') ? 'only servers' : 'w/o servers';
  const rows = tables
    .flat()
    .filter((each) => each.local.startsWith(`${container.address}:`) && isShown(each))
    .map(({ protocol, local, remote, state }) => row(protocol, '0', '0', local, remote, state));
  const head = row('Proto', 'Recv-Q', 'Send-Q', 'Local Address', 'Foreign Address', 'State');
  await stdout.write([`Active Internet connections (${what})`, head, ...rows, ''].join('\n'));
  return 0;
};

function row(...[protocol, received, sent, local, remote, state]: readonly string[]): string {
  const queues = `${received?.padStart(6)} ${sent?.padStart(6)}`;
  return `${protocol?.padEnd(5)} ${queues} ${local?.padEnd(23)} ${remote?.padEnd(23)} ${state}`;
}

/** Parses /proc/net/tcp or /proc/net/udp. */
function socketsIn(text: string, protocol: OpenSocket['protocol']): readonly OpenSocket[] {
  return Array.from(
    text.matchAll(/^ *\d+: (\S+) (\S+) ([0-9A-F]{2}) /gm),
    ([, local = '', remote = '', state = '']) => {
      const name = states[Number.parseInt(state, 16) - 1] ?? '';
      return {
        protocol,
        local: addressOf(local, protocol),
        remote: addressOf(remote, protocol).replace(/:0$/, ':*'),
        // An unconnected UDP socket has the state CLOSE, which is not shown.
        state: protocol === 'udp' && name === 'CLOSE' ? '' : name,
      };
    },
  );
}

/** Reads an address such as `0100007F:0050`, with the bytes of the address in reverse. */
function addressOf(text: string, protocol: OpenSocket['protocol']): string {
  const [address = '', port = ''] = text.split(':');
  const bytes = (address.match(/../g) ?? []).reverse().map((byte) => Number.parseInt(byte, 16));
  const end = { address: bytes.join('.'), port: Number.parseInt(port, 16) };
  showPod(protocol, end);
  return `${end.address}:${end.port}`;
}
