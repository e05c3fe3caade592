/** A `node:https` server that sends a constant response: the least that a request can cost in Node.js. */
import 'reflect-metadata';
import { spawn } from 'node:child_process';
import { KeyObject, webcrypto } from 'node:crypto';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { cryptoProvider, X509CertificateGenerator } from '@peculiar/x509';
import type { Server } from './h2load.ts';

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;

const program = `
const { key, cert, bytes } = JSON.parse(process.env.SETTINGS);
const body = Buffer.alloc(bytes, 'x');
const headers = { 'Content-Type': 'application/json', 'Content-Length': bytes };
const server = require('node:https').createServer({ key, cert }, (_, response) => response.writeHead(200, headers).end(body));
server.listen(0, '127.0.0.1', () => console.log(String(server.address().port)));
`;

/** Starts the server in its own process. `bytes` is the size of its response body. */
export async function startBareServer(bytes: number): Promise<Server & AsyncDisposable> {
  cryptoProvider.set(webcrypto as never);
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: 'CN=bare',
    keys: keys as never,
    signingAlgorithm: algorithm,
  });
  const key = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' });
  const env = { ...process.env, SETTINGS: JSON.stringify({ key, cert: certificate.toString(), bytes }) };
  const child = spawn(process.execPath, ['--eval', program], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const stop = async (): Promise<void> => {
    if (child.kill()) await once(child, 'exit');
  };
  for await (const port of createInterface({ input: child.stdout })) {
    return {
      url: `https://127.0.0.1:${port}`,
      token: 'unused',
      pids: [Number(child.pid)],
      [Symbol.asyncDispose]: stop,
    };
  }
  throw new Error('the bare HTTPS server exited before it listened');
}
