/** An etcd and a kube-apiserver from a folder of programs: the real ones, or those of `threemaster envtest`. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, openSync, readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { Agent, request as requestHttps } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text as readText } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { parse as parseYaml } from 'yaml';
import { removeTreeSync } from '../../../src/platform/system/files.ts';
import { freePort } from '../../support/free-port.ts';
import { accessFlags, adminToken } from './access.ts';
import { isInitialEnd } from './built-in/watches.ts';
import { namespace, noAnswer, type Request, type Response, type Tree } from './request.ts';

const startTimeoutMs = 120_000;
const requestTimeoutMs = 60_000;

/** One request at a time needs one thread. Go's idle threads and its collector took half of the real server's time. */
const goRuntime = { GOMAXPROCS: '1', GOGC: '800' };

const defaultFlags = [
  // The cache needs a newer etcd than conda-forge has for watches with initial events, and it makes reads lag.
  '--watch-cache=false',
  '--allow-privileged=true',
];

export class Server implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'threemaster-compared-'));
  port = 0;
  readonly #agent = new Agent({ keepAlive: true, rejectUnauthorized: false });
  readonly #programs: ChildProcess[] = [];
  readonly #variables: NodeJS.ProcessEnv;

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
    this.#variables = { ...process.env, ...goRuntime, ...own, ...variables };
  }

  /** Runs a program until the server is disposed. Its errors go to NAME.log in the folder. */
  run(assets: string, name: string, flags: readonly string[]): ChildProcess {
    const log = openSync(join(this.folder, `${name}.log`), 'w');
    const program = spawn(join(assets, name), flags, { env: this.#variables, stdio: ['ignore', 'ignore', log] });
    this.#programs.unshift(program);
    return program;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#agent.destroy();
    for (const program of this.#programs) {
      if (program.exitCode !== null || program.signalCode !== null) continue;
      // The real server waits a minute for its own watches after SIGTERM.
      program.kill(program.spawnfile.startsWith(this.folder) ? 'SIGTERM' : 'SIGKILL');
      await once(program, 'exit');
    }
    removeTreeSync(this.folder);
  }

  async #start(given: string | null, flags: readonly string[]): Promise<void> {
    const options = { env: this.#variables, encoding: 'utf8' } as const;
    const assets = given ?? execFileSync(process.execPath, ['dist/command.js', 'envtest'], options).trim();
    const etcdUrl = `http://127.0.0.1:${await freePort()}`;
    const etcd = this.run(assets, 'etcd', [
      `--listen-client-urls=${etcdUrl}`,
      `--advertise-client-urls=${etcdUrl}`,
      `--listen-peer-urls=http://127.0.0.1:${await freePort()}`,
      `--data-dir=${join(this.folder, 'data')}`,
      '--unsafe-no-fsync=true',
    ]);
    await this.#started('etcd', etcd, async () => (await fetch(`${etcdUrl}/health`)).ok);
    this.port = await freePort();
    const all = [...accessFlags(this.folder), ...defaultFlags, ...flags];
    const byName = new Map(all.map((flag) => [flag.split('=')[0], flag]));
    if (given === null) for (const name of ['--endpoint-reconciler-type', '--watch-cache']) byName.delete(name);
    const server = this.run(assets, 'kube-apiserver', [
      ...byName.values(),
      `--etcd-servers=${etcdUrl}`,
      `--secure-port=${this.port}`,
      `--cert-dir=${this.folder}`,
    ]);
    await this.#started(
      'kube-apiserver',
      server,
      async () => (await this.send({ method: 'GET', path: '/readyz' })).code === 200,
    );
    const made = await this.send({
      method: 'POST',
      path: '/api/v1/namespaces',
      body: { metadata: { name: namespace } },
    });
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
    const file = join(this.folder, `${name}.log`);
    // Requests still fail after the disposal, and must not hide the error that led to it.
    return existsSync(file) ? readFileSync(file, 'utf8').slice(-1_000) : 'the server was disposed';
  }

  /** Sends a request as it is. */
  send({ method, path, query = {}, headers, isLast, body }: Request): Promise<Response> {
    const text = body === undefined ? '' : JSON.stringify(body);
    const search = new URLSearchParams(query);
    const options = {
      host: '127.0.0.1',
      port: this.port,
      method,
      path: search.size === 0 ? path : `${path}?${search}`,
      agent: this.#agent,
      timeout: requestTimeoutMs,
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
        const code = incoming.statusCode ?? 0;
        const contentType = incoming.headers['content-type'] ?? '';
        const warnings = incoming.headersDistinct.warning ?? [];
        const isWatch = isLast !== undefined && code === 200;
        const read = isWatch
          ? readEvents(incoming, isLast)
          : readText(incoming).then((all) => parsed(all, contentType));
        read.then((response) => resolve({ code, contentType, warnings, body: response }), reject);
      });
      sent.on('timeout', () => sent.destroy(new Error(`no answer within ${requestTimeoutMs} ms`)));
      sent.on('error', (cause: NodeJS.ErrnoException) => {
        if (cause.code === 'ECONNRESET')
          resolve({ code: noAnswer, contentType: '', warnings: [], body: cause.message });
        else reject(new Error(`${method} ${path}: ${this.#log('kube-apiserver')}`, { cause }));
      });
      sent.end(text);
    });
  }
}

/** Reads a watch until its last event or its end, and closes it. */
async function readEvents(incoming: IncomingMessage, isLast: (event: Tree) => boolean): Promise<Tree[]> {
  const events: Tree[] = [];
  for await (const line of createInterface({ input: incoming })) {
    const event = line.startsWith('{') ? JSON.parse(line) : { type: line };
    if (event.type !== 'BOOKMARK' || isInitialEnd(event)) events.push(event);
    if (isLast(event)) break;
  }
  incoming.destroy();
  return events;
}

function parsed(text: string, contentType: string): Tree {
  if (text === '') return text;
  if (contentType.includes('json')) return JSON.parse(text);
  return contentType.includes('yaml') ? parseYaml(text) : text;
}
