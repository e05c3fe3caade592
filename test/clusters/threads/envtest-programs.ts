/** Starts the programs of `threemaster envtest` as envtest does: same arguments, same requests, same end. */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { get as getHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeCertificates, makeClientCertificate } from '../../../src/platform/data-directory/certificates.ts';
import { makeTokenKey } from '../../../src/platform/data-directory/token-keys.ts';
import { removeTree } from '../../../src/platform/system/files.ts';
import { freePort } from '../../support/free-port.ts';

export interface Reply {
  readonly status: number;
  readonly body: string;
}

/** The interval at which envtest asks. */
const pollMs = 100;
/** The default of envtest. */
const startTimeoutMs = 20_000;

export class TestPrograms implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'threemaster-envtest-'));
  readonly variables: NodeJS.ProcessEnv;
  readonly assets: string;

  constructor(variables: NodeJS.ProcessEnv = {}) {
    // A process for the next test would compete with the start of this one for the processors.
    const own = { THREEMASTER_HOME: join(this.folder, 'home'), THREEMASTER_STANDBY: 'off' };
    this.variables = { ...process.env, ...own, ...variables };
    this.assets = execFileSync(process.execPath, ['dist/command.js', 'envtest'], {
      env: this.variables,
      encoding: 'utf8',
    }).trim();
  }

  /** Runs a program to its end. */
  run(program: string, ...words: readonly string[]): Promise<{ code: number; stdout: string; stderr: string }> {
    return new Promise((resolve) => {
      execFile(join(this.assets, program), words, { env: this.variables }, (error, stdout, stderr) => {
        resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr });
      });
    });
  }

  /** Runs the command `threemaster`. */
  command(line: string): string {
    const words = ['dist/command.js', ...line.split(' ')];
    return execFileSync(process.execPath, words, { env: this.variables, encoding: 'utf8' });
  }

  begin(program: string, flags: Readonly<Record<string, string>>): ChildProcess {
    const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    return spawn(join(this.assets, program), words, { env: this.variables, stdio: ['ignore', 'ignore', 'pipe'] });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // A process for the next test may just be making its files. Unlike `rmSync`, `rm` also removes these when it
    // retries.
    await removeTree(this.folder);
  }
}

/** An etcd with an API server, and the certificates that a test makes for them. */
export class TestEnvironment implements AsyncDisposable {
  readonly programs: TestPrograms;
  readonly certFolder: string;
  readonly etcdUrl: string;
  port = 0;
  stderr = '';
  readonly #etcd: ChildProcess;
  #server: ChildProcess | undefined;
  #client = { cert: '', key: '' };

  static async start(programs: TestPrograms, flags: Readonly<Record<string, string>> = {}): Promise<TestEnvironment> {
    const port = await freePort();
    const environment = new TestEnvironment(programs, port);
    await untilHealthy(environment.#etcd, `http://127.0.0.1:${port}/health`);
    await environment.#makeCertificates();
    await environment.startServer(flags);
    return environment;
  }

  private constructor(programs: TestPrograms, port: number) {
    this.programs = programs;
    this.certFolder = mkdtempSync(join(programs.folder, 'k8s_test_framework_'));
    this.etcdUrl = `http://127.0.0.1:${port}`;
    this.#etcd = programs.begin('etcd', {
      'advertise-client-urls': this.etcdUrl,
      'data-dir': join(this.certFolder, 'etcd'),
      'listen-client-urls': this.etcdUrl,
      'listen-peer-urls': 'http://127.0.0.1:0',
      'unsafe-no-fsync': 'true',
    });
  }

  async startServer(flags: Readonly<Record<string, string>> = {}): Promise<void> {
    this.port = await freePort();
    const file = (name: string): string => join(this.certFolder, name);
    const server = this.programs.begin('kube-apiserver', {
      'allow-privileged': 'true',
      'authorization-mode': 'RBAC',
      'bind-address': '127.0.0.1',
      'cert-dir': this.certFolder,
      'client-ca-file': file('client-cert-auth-ca.crt'),
      'disable-admission-plugins': 'ServiceAccount',
      'etcd-servers': this.etcdUrl,
      'secure-port': String(this.port),
      'service-account-issuer': `https://127.0.0.1:${this.port}/`,
      'service-account-key-file': file('sa-signer.key'),
      'service-account-signing-key-file': file('sa-signer.key'),
      'service-cluster-ip-range': '10.0.0.0/24',
      ...flags,
    });
    server.stderr?.on('data', (text) => {
      this.stderr += String(text);
    });
    this.#server = server;
    await untilHealthy(server, `https://127.0.0.1:${this.port}/healthz`);
  }

  /** Sends a request as a member of system:masters. */
  async request(method: string, path: string, body?: object): Promise<Reply> {
    return ask(`https://127.0.0.1:${this.port}${path}`, { method, ...this.#client }, body);
  }

  async names(path: string): Promise<readonly string[]> {
    const { body } = await this.request('GET', path);
    const { items } = JSON.parse(body) as { items: readonly { metadata: { name: string } }[] };
    return items.map(({ metadata }) => metadata.name);
  }

  /** Ends kube-apiserver. Returns its exit code. */
  async stopServer(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    const server = this.#server;
    this.#server = undefined;
    return server === undefined ? null : end(server, signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stopServer();
    await end(this.#etcd, 'SIGTERM');
  }

  async #makeCertificates(): Promise<void> {
    const [serving, clients] = [await makeCertificates(), await makeCertificates()];
    const { certificate, key } = await makeClientCertificate(clients, 'admin', ['system:masters']);
    this.#client = { cert: certificate, key };
    mkdirSync(this.certFolder, { recursive: true });
    const write = (name: string, text: string): void => writeFileSync(join(this.certFolder, name), text);
    write('apiserver.crt', serving.server);
    write('apiserver.key', serving.serverKey);
    write('client-cert-auth-ca.crt', clients.authority);
    write('sa-signer.key', makeTokenKey().privateKey);
  }
}

async function end(child: ChildProcess, signal: NodeJS.Signals): Promise<number | null> {
  if (child.exitCode !== null || child.signalCode !== null) return child.exitCode;
  const exited = once(child, 'exit');
  child.kill(signal);
  const [code] = (await exited) as [number | null];
  return code;
}

/** Polls until a program is healthy. Fails at once if it exits. */
async function untilHealthy(program: ChildProcess, url: string): Promise<void> {
  let stderr = '';
  program.stderr?.on('data', (text) => {
    stderr += String(text);
  });
  const endMs = performance.now() + startTimeoutMs;
  let last = '';
  while (performance.now() < endMs && program.exitCode === null) {
    const reply = await ask(url).catch((error: Error) => ({ status: 0, body: error.message }));
    if (reply.status === 200) return;
    last = `${reply.status} ${reply.body}`;
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
  throw new Error(`${url} is not healthy (last response: ${last}; exit code: ${program.exitCode})\n${stderr}`);
}

interface Options {
  readonly method?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** Like envtest, does not check the certificate of the server. */
export function ask(url: string, options: Options = {}, body?: object): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const take = (response: import('node:http').IncomingMessage): void => {
      let text = '';
      response.setEncoding('utf8').on('data', (part) => {
        text += String(part);
      });
      response.on('end', () => resolve({ status: response.statusCode ?? 0, body: text }));
    };
    if (url.startsWith('http:')) {
      getHttp(url, take).on('error', reject);
      return;
    }
    const headers = body === undefined ? {} : { 'Content-Type': 'application/json' };
    const sent = requestHttps(url, { ...options, headers, rejectUnauthorized: false, agent: false }, take);
    sent.on('error', reject).end(body === undefined ? undefined : JSON.stringify(body));
  });
}
