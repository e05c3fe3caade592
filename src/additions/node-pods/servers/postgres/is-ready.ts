/** `pg_isready`, for the probes of a pod. */
import { connect } from 'node:net';
import { parseArgs } from 'node:util';
import { type ConnectionOptions, readConnectionString } from './connection-string.ts';
import { errorOf, startMessage } from './messages.ts';

export interface Readiness {
  readonly exitCode: number;
  readonly output: string;
}

/** By exit code. */
const states = ['accepting connections', 'rejecting connections', 'no response', 'no attempt'];
const cannotConnectNow = '57P03';
const options = {
  dbname: { type: 'string', short: 'd' },
  host: { type: 'string', short: 'h' },
  port: { type: 'string', short: 'p' },
  quiet: { type: 'boolean', short: 'q' },
  timeout: { type: 'string', short: 't' },
  username: { type: 'string', short: 'U' },
} as const;

const variables = {
  host: 'PGHOST',
  hostaddr: 'PGHOSTADDR',
  port: 'PGPORT',
  user: 'PGUSER',
  dbname: 'PGDATABASE',
  sslmode: 'PGSSLMODE',
};
const socketFolder = '/var/run/postgresql';
const defaultPort = '5432';
const sslModes = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'];
const sslRequest = Buffer.from([0, 0, 0, 8, 4, 210, 22, 47]);

/** As in libpq, a connection string in `--dbname` overrides the other options, and these override the variables. */
export async function isReady(
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): Promise<Readiness> {
  try {
    const { values } = parseArgs({ args: [...args], options });
    const ofVariables = Object.entries(variables).map(([keyword, name]) => [keyword, env[name]]);
    const ofOptions = Object.entries({ host: values.host, port: values.port, user: values.username });
    const given: ConnectionOptions = {
      ...Object.fromEntries([...ofVariables, ...ofOptions].filter(([, value]) => value)),
      ...(values.dbname && readConnectionString(values.dbname)),
    };
    const exitCode = await pingAny(given, 1_000 * Number(values.timeout ?? 3));
    const place = `${given['hostaddr'] || given['host'] || socketFolder}:${given['port'] || defaultPort}`;
    return { exitCode, output: values.quiet ? '' : `${place} - ${states[exitCode]}\n` };
  } catch (error) {
    return { exitCode: 3, output: `pg_isready: ${(error as Error).message}\n` };
  }
}

/** Tries the hosts of a list until one is ready or hangs up. The pod's loopback stands in for its Unix socket. */
async function pingAny(given: ConnectionOptions, timeoutMs: number): Promise<number> {
  const { host = '', hostaddr, port = '', dbname, sslmode = 'prefer' } = given;
  const user = given['user'] || 'root';
  const hosts = (hostaddr || host).split(',');
  const ports = port.split(',').map((each) => Number(each || defaultPort));
  if (!sslModes.includes(sslmode) || (ports.length > 1 && ports.length !== hosts.length)) return 3;
  let exitCode = 2;
  for (const [index, each] of hosts.entries()) {
    const at = ports[index] ?? ports[0] ?? 0;
    if (!Number.isInteger(at)) return 2;
    if (at < 1 || at > 65_535) continue;
    const isSocket = /^(?:\/|$)/.test(each);
    const needsTls = !isSocket && sslModes.indexOf(sslmode) >= sslModes.indexOf('require');
    const start = needsTls ? sslRequest : startMessage({ user, database: dbname || user });
    const isLocal = isSocket || /^(?:localhost|::1)$/.test(each);
    const reply = await ping(isLocal ? '127.0.0.1' : each, at, start, timeoutMs);
    if (reply === 0 || reply === 2) return reply;
    exitCode = reply ?? exitCode;
  }
  return exitCode;
}

/**
 * Resolves with null if the host cannot be reached in time. As in libpq, a server that refuses the user or the database
 * is ready all the same.
 */
function ping(host: string, port: number, start: Buffer, timeout: number): Promise<number | null> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout });
    let isReached = false;
    socket.on('error', () => {}).on('connect', () => (isReached = true));
    socket.on('timeout', () => {
      isReached = false;
      socket.destroy();
    });
    socket.on('close', () => resolve(isReached ? 2 : null));
    let reply = Buffer.alloc(0);
    socket.on('data', (bytes: Buffer) => {
      reply = Buffer.concat([reply, bytes]);
      if (start === sslRequest && reply.toString('latin1', 0, 1) === 'N') return void socket.destroy();
      const isError = reply.toString('latin1', 0, 1) === 'E';
      if (isError && (reply.length < 5 || reply.length <= reply.readUInt32BE(1))) return;
      resolve(isError && errorOf({ type: 'E', body: reply.subarray(5) }).code === cannotConnectNow ? 1 : 0);
      socket.destroy();
    });
    socket.write(start);
  });
}
