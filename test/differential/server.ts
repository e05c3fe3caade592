/** An etcd and a kube-apiserver from a folder of programs: the real ones, or those of `threemaster envtest`. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, request as requestHttps } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parse as parseYaml } from 'yaml';
import { freePort } from '../free-port.ts';
import { edited, namespace, noAnswer, patchTypes, type Request, type Response, type Tree } from './request.ts';

export const adminToken = 'admin-token';
const startTimeoutMs = 120_000;
const untilTimeoutMs = 10_000;
const requestTimeoutMs = 60_000;

const defaultFlags = [
  // Only a label: without an address, the real server does not start on a machine that has only loopback.
  '--advertise-address=192.0.2.1',
  '--endpoint-reconciler-type=none',
  '--allow-privileged=true',
  '--authorization-mode=RBAC',
  '--bind-address=127.0.0.1',
  '--disable-admission-plugins=ServiceAccount',
  '--service-account-issuer=https://127.0.0.1',
  '--service-cluster-ip-range=10.0.0.0/24',
];

export class Server implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'threemaster-compared-'));
  port = 0;
  readonly #agent = new Agent({ keepAlive: true, rejectUnauthorized: false });
  readonly #programs: ChildProcess[] = [];
  readonly #variables: NodeJS.ProcessEnv;
  readonly #latest = new Map<string, string>();
  /** The paths of the objects that were created since the last `clear`. */
  readonly #created = new Set<string>();

  /** Starts the programs of `assets`, or Threemaster's. Later flags replace earlier ones. */
  static async start(assets: string | null, flags: readonly string[], variables = {}): Promise<Server> {
    const server = new Server(variables);
    try {
      await server.#start(assets, flags);
      return server;
    } catch (error) {
      await server[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor(variables: NodeJS.ProcessEnv) {
    const own = { THREEMASTER_HOME: join(this.folder, 'home'), THREEMASTER_STANDBY: 'off' };
    this.#variables = { ...process.env, ...own, ...variables };
  }

  /** Runs a program until the server is disposed. Its errors go to NAME.log in the folder. */
  run(assets: string, name: string, flags: readonly string[]): ChildProcess {
    const log = openSync(join(this.folder, `${name}.log`), 'w');
    const program = spawn(join(assets, name), flags, { env: this.#variables, stdio: ['ignore', 'ignore', log] });
    this.#programs.unshift(program);
    return program;
  }

  async send(request: Request): Promise<Response> {
    const read = request.bodyFrom === undefined ? undefined : await this.#get(request.bodyFrom);
    if (read !== undefined && read.code !== 200) return read;
    const body = edited(read?.body ?? request.body, request.edits);
    const endMs = performance.now() + untilTimeoutMs;
    let response = await this.#exchange(request, body);
    while (request.until?.(response) === false && performance.now() < endMs) {
      await delay(10);
      response = await this.#exchange(request, body);
    }
    this.#remember(request, response);
    return response;
  }

  /** Removes the objects that requests have created, the newest first. */
  async clear(): Promise<void> {
    let isStuck = false;
    for (const path of [...this.#created].reverse()) isStuck = await this.#remove(path, isStuck);
    this.#created.clear();
    this.#latest.clear();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#agent.destroy();
    for (const program of this.#programs) {
      if (program.exitCode !== null || program.signalCode !== null) continue;
      // The real server waits a minute for its own watches after SIGTERM.
      program.kill(program.spawnfile.startsWith(this.folder) ? 'SIGTERM' : 'SIGKILL');
      await once(program, 'exit');
    }
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 10 });
  }

  async #start(given: string | null, flags: readonly string[]): Promise<void> {
    const file = (name: string): string => join(this.folder, name);
    const options = { env: this.#variables, encoding: 'utf8' } as const;
    const assets = given ?? execFileSync(process.execPath, ['dist/command.js', 'envtest'], options).trim();
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    writeFileSync(file('key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
    writeFileSync(file('tokens'), `${adminToken},admin,1,system:masters\n`);
    const etcdUrl = `http://127.0.0.1:${await freePort()}`;
    const etcd = this.run(assets, 'etcd', [
      `--listen-client-urls=${etcdUrl}`,
      `--advertise-client-urls=${etcdUrl}`,
      `--listen-peer-urls=http://127.0.0.1:${await freePort()}`,
      `--data-dir=${file('data')}`,
      '--unsafe-no-fsync=true',
    ]);
    await this.#started('etcd', etcd, async () => (await fetch(`${etcdUrl}/health`)).ok);
    this.port = await freePort();
    const byName = new Map([...defaultFlags, ...flags].map((flag) => [flag.split('=')[0], flag]));
    if (given === null) byName.delete('--endpoint-reconciler-type');
    const server = this.run(assets, 'kube-apiserver', [
      ...byName.values(),
      `--etcd-servers=${etcdUrl}`,
      `--secure-port=${this.port}`,
      `--cert-dir=${this.folder}`,
      `--token-auth-file=${file('tokens')}`,
      `--service-account-key-file=${file('key')}`,
      `--service-account-signing-key-file=${file('key')}`,
    ]);
    await this.#started('kube-apiserver', server, async () => (await this.#get('/readyz')).code === 200);
    const made = await this.#exchange(
      { method: 'POST', path: '/api/v1/namespaces' },
      { metadata: { name: namespace } },
    );
    if (made.code !== 201) throw new Error(`the namespace was refused: ${JSON.stringify(made.body)}`);
  }

  async #started(name: string, program: ChildProcess, isReady: () => Promise<boolean>): Promise<void> {
    const endMs = performance.now() + startTimeoutMs;
    while (program.exitCode === null && performance.now() < endMs) {
      if (await isReady().catch(() => false)) return;
      await delay(100);
    }
    throw new Error(`${name} did not start: ${this.#log(name)}`);
  }

  #log(name: string): string {
    return readFileSync(join(this.folder, `${name}.log`), 'utf8').slice(-1_000);
  }

  #remember({ method, path, query }: Request, { code, body }: Response): void {
    for (const name of ['uid', 'resourceVersion', 'continue']) {
      if (typeof body?.metadata?.[name] === 'string') this.#latest.set(name, body.metadata[name]);
    }
    if (code !== 201 || query?.dryRun === 'All' || body?.metadata?.resourceVersion === undefined) return;
    this.#created.add(
      method === 'POST' ? `${path}/${encodeURIComponent(body.metadata.name)}` : path.replace(/\/status$/, ''),
    );
  }

  /** Returns whether an object stays, because rules refuse the removal of its finalizers. So does its definition. */
  async #remove(path: string, isStuck: boolean): Promise<boolean> {
    const options = { gracePeriodSeconds: 0, propagationPolicy: 'Background' };
    const { code, body } = await this.#exchange({ method: 'DELETE', path }, options);
    if (code === 404 || body?.status === 'Success') return isStuck;
    // The finalizer of a CRD stays, so that the server removes its objects.
    const finalizers = body?.metadata?.finalizers?.filter((name: string) => name.startsWith('customresourcecleanup.'));
    const patch = { method: 'PATCH', path, headers: { 'Content-Type': patchTypes.merge } } as const;
    const patched = await this.#exchange(patch, { metadata: { finalizers: finalizers ?? null } });
    if (patched.code === 422 || (isStuck && body?.kind === 'CustomResourceDefinition')) return true;
    if (body?.kind === 'Namespace') {
      await this.#exchange({ method: 'PUT', path: `${path}/finalize` }, { metadata: { name: body.metadata.name } });
    }
    await this.#exchange({ method: 'DELETE', path }, options);
    await this.send({ method: 'GET', path, until: (response) => response.code === 404 });
    return isStuck;
  }

  #get(path: string): Promise<Response> {
    return this.#exchange({ method: 'GET', path }, undefined);
  }

  #filled(text: string): string {
    return text.replace(/\$(uid|resourceVersion|continue)/g, (_, name) => this.#latest.get(name) ?? '');
  }

  #exchange({ method, path, query = {}, headers }: Request, body: Tree): Promise<Response> {
    const text = body === undefined ? '' : this.#filled(JSON.stringify(body));
    const search = new URLSearchParams(
      Object.entries(query).map(([name, value]): [string, string] => [name, this.#filled(value)]),
    );
    const options = {
      host: '127.0.0.1',
      port: this.port,
      method,
      path: search.size === 0 ? path : `${path}?${search}`,
      agent: this.#agent,
      signal: AbortSignal.timeout(requestTimeoutMs),
      headers: {
        Authorization: `Bearer ${adminToken}`,
        Accept: 'application/json',
        'User-Agent': 'client/1.0',
        'Content-Type': 'application/json',
        'Content-Length': Buffer.byteLength(text),
        ...headers,
      },
    };
    return new Promise((resolve, reject) => {
      const sent = requestHttps(options, (incoming) => {
        let received = '';
        const end = (): void => {
          const contentType = incoming.headers['content-type'] ?? '';
          const warnings = incoming.headersDistinct.warning ?? [];
          resolve({ code: incoming.statusCode ?? 0, contentType, warnings, body: parsed(received, contentType) });
        };
        incoming.setEncoding('utf8').on('end', end);
        incoming.on('data', (part: string) => {
          received += part;
          if (query.watch !== 'true' || incoming.statusCode !== 200 || !received.includes('\n')) return;
          received = received.slice(0, received.indexOf('\n'));
          end();
          sent.destroy();
        });
      });
      sent.on('error', (cause: NodeJS.ErrnoException) => {
        if (cause.code === 'ECONNRESET')
          resolve({ code: noAnswer, contentType: '', warnings: [], body: cause.message });
        else reject(new Error(`${method} ${path}: ${this.#log('kube-apiserver')}`, { cause }));
      });
      sent.end(text);
    });
  }
}

function parsed(text: string, contentType: string): Tree {
  if (text === '') return text;
  if (contentType.includes('json')) return JSON.parse(text);
  return contentType.includes('yaml') ? parseYaml(text) : text;
}
