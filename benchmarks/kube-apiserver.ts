/** The API server of Kubernetes with an etcd that syncs its disk, for comparisons. */
import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { get } from 'node:https';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { freePort } from '../test/support/free-port.ts';
import type { ApiAddress } from './api-client.ts';
import type { Server } from './h2load.ts';
import { needProgram } from './programs.ts';

const startMs = 60_000;
/** As often as envtest asks. */
const lookEveryMs = 100;

/** The paths of the programs. */
export interface Programs {
  readonly etcd: string;
  readonly server: string;
}

/** Further flags of the programs, and their environment variables. */
export interface ProgramSettings {
  readonly etcd?: Readonly<Record<string, string>>;
  readonly server?: Readonly<Record<string, string>>;
  readonly env?: NodeJS.ProcessEnv;
}

/**
 * Starts `count` of each of the programs. Their files are written to `folder`. Resolves with the address of the first
 * API server, because our balancer also sends all clients to one.
 */
export async function startKubeApiservers(
  programs: Programs,
  folder: string,
  count: number,
  { etcd = {}, server = {}, env = {} }: ProgramSettings = {},
): Promise<Server & AsyncDisposable> {
  const members: { name: string; client: string; peer: string; port: number }[] = [];
  for (let index = 0; index < count; index += 1) {
    const client = `http://127.0.0.1:${await freePort()}`;
    const peer = `http://127.0.0.1:${await freePort()}`;
    members.push({ name: `member-${index}`, client, peer, port: await freePort() });
  }
  const token = randomUUID();
  const tokens = join(folder, 'tokens.csv');
  const key = join(folder, 'accounts.key');
  await writeFile(tokens, `${token},admin,admin,system:masters\n`, { mode: 0o600 });
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  await writeFile(key, privateKey.export({ type: 'sec1', format: 'pem' }), { mode: 0o600 });
  const etcds = members.map(({ name, client, peer }) =>
    run(programs.etcd, env, {
      name,
      'data-dir': join(folder, `${name}-etcd`),
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': members.map((member) => `${member.name}=${member.peer}`).join(),
      ...etcd,
    }),
  );
  const servers = members.map(({ name, client, port }) =>
    run(programs.server, env, {
      'etcd-servers': client,
      'cert-dir': join(folder, name),
      'bind-address': '127.0.0.1',
      'secure-port': String(port),
      // It refuses to advertise a loopback address. This one is reserved for documentation, and is never used.
      'advertise-address': '192.0.2.1',
      'endpoint-reconciler-type': 'none',
      'token-auth-file': tokens,
      'authorization-mode': 'RBAC',
      'service-account-issuer': 'https://kubernetes.default.svc',
      'service-account-key-file': key,
      'service-account-signing-key-file': key,
      'service-cluster-ip-range': '10.0.0.0/24',
      ...server,
    }),
  );
  const stop = async (): Promise<void> => void (await Promise.all([...servers, ...etcds].map(kill)));
  const addresses = members.map(({ port }) => ({ url: `https://127.0.0.1:${port}`, token }));
  for (let waitedMs = 0; (await Promise.all(addresses.map(isReady))).includes(false); waitedMs += lookEveryMs) {
    if (waitedMs > startMs || servers.some(({ exitCode }) => exitCode !== null)) {
      await stop();
      throw new Error(`${programs.server} did not become ready`);
    }
    await delay(lookEveryMs);
  }
  const pids = [...servers, ...etcds].map(({ pid }) => Number(pid));
  return { ...(addresses[0] as ApiAddress), pids, [Symbol.asyncDispose]: stop };
}

function run(program: string, env: NodeJS.ProcessEnv, flags: Readonly<Record<string, string>>): ChildProcess {
  const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  return spawn(program, words, { stdio: 'ignore', env });
}

async function kill(child: ChildProcess): Promise<void> {
  if (child.kill('SIGKILL')) await once(child, 'exit');
}

/** Looks in the folder `assets`, and then in the user's PATH. Throws MissingProgramError. */
export function findPrograms(assets = process.env['KUBEBUILDER_ASSETS'] ?? ''): Programs {
  const folder = assets === '' ? '' : resolve(assets);
  return { server: needProgram('kube-apiserver', folder), etcd: needProgram('etcd', folder) };
}

function isReady({ url, token }: ApiAddress): Promise<boolean> {
  // The server has just signed its own certificate.
  const options = { rejectUnauthorized: false, headers: { authorization: `Bearer ${token}` } };
  return new Promise((done) => {
    get(`${url}/readyz`, options, (response) => done(response.resume().statusCode === 200)).on('error', () =>
      done(false),
    );
  });
}
