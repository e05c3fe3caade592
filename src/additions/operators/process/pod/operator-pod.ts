/**
 * Gives one local process of an operator test what its pod would: the command line, environment variables, files and
 * ports. With the option `isolate`, they are inside a sandbox (sandbox.ts); otherwise placeholders such as `{port}` and
 * `{root}` in the command refer to them.
 */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join, posix } from 'node:path';
import { pipeline } from 'node:stream';
import { nodeSystem } from '../../../../platform/cluster/node-system.ts';
import { typedWord } from '../../../../platform/system/user-shell.ts';
import { probeNetwork } from '../../../containers/programs/network-probe.ts';
import type { ScenarioCommand } from '../../program-options.ts';
import type { Member } from '../install.ts';
import type { OperatorProxy } from '../proxy.ts';
import type { OperatorSetup } from '../run-context.ts';
import type { OperatorContainer } from './container.ts';
import { Sandbox } from './sandbox.ts';
import { startVariables } from './start-variables.ts';

const host = '127.0.0.1';
const connectMs = 1_000;
const accountFolder = '/var/run/secrets/kubernetes.io/serviceaccount';
/** controller-runtime looks here unless it is told otherwise. */
const certificateFolder = '/tmp/k8s-webhook-server/serving-certs';
const placeholder = /\{(kubeconfig|replica|root|port(?::[\w-]+)?)\}/g;

export class OperatorPod {
  readonly container: OperatorContainer | null;
  readonly #setup: OperatorSetup;
  readonly #member: Member;
  readonly #proxy: OperatorProxy;
  readonly #root: string;
  readonly #kubeconfig: string;
  /** The free port for each placeholder with a name. */
  readonly #ports = new Map<string, number>();
  readonly #files = new Map<string, Buffer>();
  #sandbox: Sandbox | null = null;

  constructor(setup: OperatorSetup, member: Member, folder: string, proxy: OperatorProxy) {
    this.container = member.container;
    this.#setup = setup;
    this.#member = member;
    this.#proxy = proxy;
    this.#root = join(folder, 'root');
    this.#kubeconfig = join(folder, 'kubeconfig');
  }

  get #name(): string {
    return this.container?.pod.metadata.name ?? `replica-${this.#member.number}`;
  }

  async open(): Promise<void> {
    const { isolate, installation, servingFiles, certificates } = this.#setup;
    writeFileSync(this.#kubeconfig, this.#proxy.kubeconfig, { mode: 0o600 });
    mkdirSync(this.#root);
    if (isolate) this.#sandbox = await Sandbox.open(this.#root, this.#name, this.#proxy.port);
    this.#sandbox?.server.on('connection', this.#proxy.accept);
    this.#write(certificateFolder, null);
    const account = { token: this.#proxy.token, 'ca.crt': certificates.authority, namespace: this.#member.namespace };
    for (const [name, text] of Object.entries(account)) this.#write(`${accountFolder}/${name}`, Buffer.from(text));
    const isMounted = this.container?.spec.volumeMounts?.some(({ mountPath }) =>
      mountPath.startsWith(certificateFolder),
    );
    if (installation.hosts.length > 0 && !isMounted)
      for (const [name, text] of Object.entries(servingFiles))
        this.#write(`${certificateFolder}/${name}`, Buffer.from(text));
    this.updateVolumes();
  }

  /** Writes the files of volumes that have changed, as a kubelet does. */
  updateVolumes(): void {
    // The account's files lead to the proxy, and are there once the pod is open.
    if (this.#files.size === 0) return;
    for (const [path, bytes] of this.container?.files(this.#proxy.token) ?? [])
      if (!path.startsWith(accountFolder)) this.#write(path, bytes && Buffer.from(bytes));
  }

  /** Resolves with the command for the next start, without placeholders. */
  async command(): Promise<ScenarioCommand> {
    const { isolate } = this.#setup;
    const { program } = this.#member;
    const args = (): readonly string[] => this.container?.args() ?? [];
    this.#ports.clear();
    if (typeof program === 'string' && /\s/.test(program)) {
      const line = (await this.#filled(program)).replaceAll('{args}', () => args().map(typedWord).join(' '));
      return isolate ? this.inside(['sh', '-c', line]) : line;
    }
    const given = [program].flat();
    const words: string[] = [];
    for (const word of isolate && given.length === 1 ? [...given, '{args}'] : given)
      words.push(...(word === '{args}' ? args() : [await this.#filled(word)]));
    return this.inside(words);
  }

  /** Returns the command that runs another one in the sandbox, if there is one. */
  inside(words: readonly string[]): readonly string[] {
    return this.#sandbox?.enter(words) ?? words;
  }

  variables(): NodeJS.ProcessEnv {
    const { replicas, isolate, installation } = this.#setup;
    const isNamed = replicas > 1 || isolate || this.container !== null;
    return {
      ...startVariables(),
      ...(isNamed && { POD_NAME: this.#name, HOSTNAME: this.#name }),
      ...(installation.hosts.length > 0 && { TMPDIR: join(this.#root, 'tmp') }),
      ...(isolate && { TMPDIR: '/tmp' }),
      ...this.container?.variables(),
      ...(isolate && { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: String(this.#proxy.port) }),
      KUBECONFIG: this.#kubeconfig,
    };
  }

  /** Leads a connection to a port of the container, given by its name or its number. */
  pass(socket: Socket, target: string | number): void {
    const port = this.#portFor(target);
    if (Number.isNaN(port)) socket.destroy();
    else if (this.#sandbox === null) pipeline(socket, connect(port, host), socket, () => {});
    else this.#sandbox.pass(socket, port);
  }

  /** Resolves with whether a port of the container accepts a connection. */
  async isListening(target: string | number): Promise<boolean> {
    const port = this.#portFor(target);
    if (Number.isNaN(port)) return false;
    if (this.#sandbox !== null) return this.#sandbox.isListening(port);
    return (await probeNetwork({ type: 'tcp', host, port }, host, connectMs)).isSuccessful;
  }

  close(): void {
    this.#files.clear();
    this.#sandbox?.close();
  }

  /** Returns NaN for a name that the container does not declare. */
  #portFor(target: string | number): number {
    const declared = this.container?.spec.ports?.find(
      ({ name, containerPort }) => name === target || containerPort === target,
    );
    const number = declared?.containerPort ?? Number(target);
    return this.#ports.get(`port:${declared?.name}`) ?? this.#ports.get(`port:${number}`) ?? number;
  }

  async #filled(word: string): Promise<string> {
    const fixed: Readonly<Record<string, string>> = {
      kubeconfig: this.#kubeconfig,
      replica: String(this.#member.number || 1),
      root: this.#root,
    };
    const values: string[] = [];
    for (const [, name = ''] of word.matchAll(placeholder)) values.push(fixed[name] ?? String(await this.#port(name)));
    return word.replaceAll(placeholder, () => values.shift() ?? '');
  }

  async #port(name: string): Promise<number> {
    const port = this.#ports.get(name) ?? (await nodeSystem.listenablePort(host, 0));
    if (name !== 'port') this.#ports.set(name, port);
    return port;
  }

  /** Writes a file of the pod, or makes a folder. */
  #write(path: string, bytes: Buffer | null): void {
    const folder = bytes === null ? path : posix.dirname(path);
    this.#sandbox?.ownFolder(folder);
    mkdirSync(join(this.#root, folder), { recursive: true });
    if (bytes === null || this.#files.get(path)?.equals(bytes)) return;
    // It can be a link to a file of the machine.
    if (!this.#files.has(path)) rmSync(join(this.#root, path), { force: true });
    writeFileSync(join(this.#root, path), bytes, { mode: 0o600 });
    this.#files.set(path, bytes);
  }
}
