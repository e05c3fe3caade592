/** Does what `redis-cli ping` does in the usual cases, for the probes of a pod. */
import { connect } from 'node:net';
import type { ToolCall } from '../server.ts';

export interface Ping {
  readonly host: string;
  readonly port: number;
  /** The commands to send. */
  readonly commands: readonly (readonly string[])[];
  readonly warning: string;
}

const passwordWarning =
  "Warning: Using a password with '-a' or '-u' option on the command line interface may not be safe.\n";

/** Returns null if these arguments ask for anything else, or have an option that this does not know. */
export function pingOf({ server, args, env }: Pick<ToolCall, 'server' | 'args' | 'env'>): Ping | null {
  const given = new Map<string, string>();
  const rest = [...args];
  for (let option = rest.shift() ?? ''; rest.length > 0; option = rest.shift() ?? '') {
    if (/^(?:-[hpa]|--user|--pass)$/.test(option)) given.set(option.replace('--pass', '-a'), rest.shift() ?? '');
    else if (option === '--raw' || option === '--no-auth-warning') given.set(option, '');
    else return null;
    if (rest.length === 0) return null;
  }
  const host = given.get('-h') ?? '127.0.0.1';
  const port = Number(given.get('-p') ?? 6_379);
  const isPing = args.at(-1)?.toUpperCase() === 'PING' && Number.isInteger(port) && port > 0 && port < 65_536;
  const hasOtherVariable = Object.keys(env).some((name) => /^(?:REDIS|VALKEY)CLI_(?!AUTH$)/.test(name));
  if (!isPing || hasOtherVariable || host === '') return null;
  const password = given.get('-a') ?? env[`${server.name.toUpperCase()}CLI_AUTH`] ?? env['REDISCLI_AUTH'];
  const user = given.get('--user');
  const login = password === undefined ? [] : [['AUTH', ...(user === undefined ? [] : [user]), password]];
  const warning = given.has('-a') && !given.has('--no-auth-warning') ? passwordWarning : '';
  return { host, port, commands: [...login, ['PING']], warning };
}

export function sendPing({ host, port, commands }: Ping): Promise<'pong' | 'refused' | 'other'> {
  const expected = `${'+OK\r\n'.repeat(commands.length - 1)}+PONG\r\n`;
  return new Promise((resolve) => {
    const socket = connect({ host: host === 'localhost' ? '127.0.0.1' : host, port, family: 4 });
    let replies = '';
    socket.on('error', ({ code }: NodeJS.ErrnoException) => code === 'ECONNREFUSED' && resolve('refused'));
    socket.on('close', () => resolve(replies === expected ? 'pong' : 'other'));
    socket.on('data', (bytes: Buffer) => {
      replies += bytes.toString();
      if (replies === expected || !expected.startsWith(replies)) socket.destroy();
    });
    const bulk = (word: string): string => `$${Buffer.byteLength(word)}\r\n${word}\r\n`;
    socket.write(commands.map((words) => `*${words.length}\r\n${words.map(bulk).join('')}`).join(''));
  });
}
