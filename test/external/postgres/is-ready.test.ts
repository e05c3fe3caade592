/** Our `pg_isready` and the real one give the same exit code and output for the same servers. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isReady } from '../../../src/additions/node-pods/servers/postgres/is-ready.ts';
import { encode } from '../../../src/additions/node-pods/servers/postgres/messages.ts';
import { installedPostgres } from '../../support/installed-postgres.ts';

/** Resolves with the port of a server without encryption that refuses each login with a code, or else hangs up. */
async function refusing(code: string | null): Promise<string> {
  const server = createServer((socket) =>
    socket
      .on('error', () => {})
      .on('data', (bytes) => {
        if (code === null) socket.destroy();
        else if (bytes.length === 8) socket.write('N');
        else socket.end(encode('E', `SFATAL\0C${code}\0Mno\0\0`));
      }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return String((server.address() as AddressInfo).port);
}

/** The variables lead to the server that starts. `|` separates the arguments. */
const lines = [
  '-d|shop',
  '-p|UP|-d|shop',
  '-d|postgres://me:a%40b@127.0.0.1:UP/shop',
  '--dbname=postgresql://127.0.0.1:UP',
  '-d|postgres://localhost:UP?sslmode=disable&application_name=a',
  '-d|postgres:///shop',
  '-d|postgres:///shop?host=127.0.0.1&port=UP',
  '-d|postgres://:UP',
  '-d|postgres://127.0.0.1:DOWN,127.0.0.1:UP/shop',
  '-d|postgres://127.0.0.1:UP/shop?sslmode=require',
  '-d|postgres://127.0.0.1:UP/shop?ssl=true',
  '-d|postgres://127.0.0.1:UP/shop?schema=public',
  '-d|postgres://127.0.0.1:UP/shop?sslmode',
  '-d|postgres://127.0.0.1:UP/shop?sslmode=no-verify',
  '-d|postgres://127.0.0.1:UP/%zz',
  '-d|postgres://[::1:UP',
  '-p|DOWN|-d|postgres://127.0.0.1:UP',
  '-p|UP|-d|postgres://127.0.0.1/shop',
  '-d|host=127.0.0.1 port=UP',
  "-d| port = 'UP'  password='a \\' b' user=a\\ b",
  '-d|hostaddr=127.0.0.1 host=localhost port=UP',
  '-d|host=127.0.0.1,127.0.0.1 port=STARTS,UP',
  '-d|host=127.0.0.1 port=UP,UP',
  '-p|UP|-d|dbname=shop',
  '-p|UP|-d|port=DOWN',
  '-d|port=x',
  '-d|port=UP shop',
  '-d|port=UP database=shop',
  "-d|port='UP",
  '-q|-d|port=UP',
];

test.runIf(installedPostgres !== null).each(lines)('pg_isready %s', async (line) => {
  const ports = { UP: await refusing('28000'), STARTS: await refusing('57P03'), DOWN: await refusing(null) };
  const args = line.replace(/UP|STARTS|DOWN/g, (name) => ports[name]).split('|');
  const env = { PGHOST: '127.0.0.1', PGPORT: ports.STARTS };
  const real = await new Promise((resolve) =>
    execFile(join(installedPostgres.folder, 'pg_isready'), args, { env }, (error, stdout) =>
      resolve({ exitCode: error?.code ?? 0, stdout }),
    ),
  );
  const { exitCode, output } = await isReady(args, env);
  expect({ exitCode, stdout: output.replace(/^pg_isready: .*\n/, '') }).toEqual(real);
});
