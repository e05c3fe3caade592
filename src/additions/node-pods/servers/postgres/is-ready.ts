/** `pg_isready`, for the probes of a pod. */
import { connect } from 'node:net';
import { parseArgs } from 'node:util';
import { errorOf, startMessage } from './messages.ts';

export interface Readiness {
  readonly exitCode: number;
  readonly output: string;
}

/** By exit code. */
const states = ['accepting connections', 'rejecting connections', 'no response'];
const cannotConnectNow = '57P03';
const options = {
  dbname: { type: 'string', short: 'd' },
  host: { type: 'string', short: 'h' },
  port: { type: 'string', short: 'p' },
  quiet: { type: 'boolean', short: 'q' },
  timeout: { type: 'string', short: 't' },
  username: { type: 'string', short: 'U' },
} as const;

/** `ownAddress` leads to the pod itself, and stands in for its Unix socket. */
export async function isReady(
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): Promise<Readiness> {
  try {
    const { values } = parseArgs({ args: [...args], options });
    const host = values.host || env['PGHOST'] || '/var/run/postgresql';
    const port = Number(values.port || env['PGPORT'] || 5_432);
    const user = values.username || env['PGUSER'] || 'root';
    const database = values.dbname?.replace(/^dbname=(\S+).*/, '$1') || env['PGDATABASE'] || user;
    const isLocal = /^(?:\/|(?:localhost|127\.0\.0\.1|::1)$)/.test(host);
    const timeoutMs = 1_000 * Number(values.timeout ?? 3);
    const exitCode = await ping(isLocal ? '127.0.0.1' : host, port, startMessage({ user, database }), timeoutMs);
    return { exitCode, output: values.quiet ? '' : `${host}:${port} - ${states[exitCode]}\n` };
  } catch (error) {
    return { exitCode: 3, output: `pg_isready: ${(error as Error).message}\n` };
  }
}

/** As in libpq, a server that refuses the user or the database is ready all the same. */
function ping(host: string, port: number, start: Buffer, timeout: number): Promise<number> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout });
    socket.on('error', () => {}).on('timeout', () => socket.destroy());
    socket.on('close', () => resolve(2));
    let reply = Buffer.alloc(0);
    socket.on('data', (bytes: Buffer) => {
      reply = Buffer.concat([reply, bytes]);
      const isError = reply.toString('latin1', 0, 1) === 'E';
      if (isError && (reply.length < 5 || reply.length <= reply.readUInt32BE(1))) return;
      resolve(isError && errorOf({ type: 'E', body: reply.subarray(5) }).code === cannotConnectNow ? 1 : 0);
      socket.destroy();
    });
    socket.write(start);
  });
}
