/**
 * Runs an operator in Linux namespaces, so that it has the host name, the ports and the files of a pod (the option
 * `isolate`). This is no security boundary: the operator still sees the files of the machine. Its root is a folder with
 * symbolic links to them, so that the pod's files can be at any path without changing the machine. A small helper
 * process, the holder, keeps the namespaces alive and passes sockets in and out.
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { lstatSync, mkdirSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import { join } from 'node:path';
import { ClusterOptionsError } from '../../../../cluster/options/options.ts';
import { searchPath } from '../../../../platform/system/processes.ts';
import { system } from '../../../../platform/system/system.ts';

/** Where the sandbox has the root of the machine. */
const machine = '/.machine';
const namespaces = ['--mount', '--net', '--uts'];

const setUp = `
root=$1 name=$2; shift 2
ip link set lo up
{ echo "$name" > /proc/sys/kernel/hostname; } 2>/dev/null || hostname -- "$name"
mount --rbind / "$root${machine}"
exec chroot "$root" "$@"`;

const holder = `
const { connect, createServer } = require('node:net');
const { pipeline } = require('node:stream');
process.chdir(process.argv[1]);
const server = createServer().listen(Number(process.argv[2]), '127.0.0.1', () =>
  process.send('listening', server, () => server.close()));
process.on('message', ({ port, question }, socket) => {
  if (socket) pipeline(socket, connect(port, '127.0.0.1'), socket, () => {});
  if (question === undefined) return;
  const reply = (isListening) => (trial.destroy(), process.send({ question, isListening }));
  const trial = connect(port, '127.0.0.1', () => reply(true)).on('error', () => reply(false));
});
process.on('disconnect', () => process.exit());`;

/** Returns why this machine cannot make a sandbox, or null if it can. */
export function sandboxBlocker(): string | null {
  if (!system.hasNamespaces) return 'it needs Linux';
  const script = 'ip link set lo up && nsenter --version';
  const { status, stderr, error } = spawnSync('unshare', unshared(script), { env: toolVariables(), encoding: 'utf8' });
  return status === 0 ? null : `it needs unshare, nsenter, ip and user namespaces (${error?.message ?? stderr.trim()})`;
}

export class Sandbox {
  readonly #root: string;
  readonly #holder: ChildProcess;
  /** Gets the connections to the port that was given to `open`. */
  readonly server: Server;
  /** The calls of `isListening` that wait for the holder. */
  readonly #questions = new Map<number, (isListening: boolean) => void>();
  #questionCount = 0;

  /** `root` is an empty folder. Rejects with ClusterOptionsError. */
  static async open(root: string, hostname: string, port: number): Promise<Sandbox> {
    mirror(root, '/');
    mkdirSync(root + machine);
    const program = [process.execPath, '--eval', holder, machine + process.cwd(), String(port)];
    const child = spawn('unshare', [...unshared(setUp), 'sandbox', root, hostname, ...program], {
      env: toolVariables(),
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      detached: true,
    });
    const output = child.stderr?.toArray();
    const [message, server] = await Promise.race([once(child, 'message'), once(child, 'exit')]);
    if (message === 'listening') return new Sandbox(root, child, server);
    throw new ClusterOptionsError(
      `the operator cannot be isolated; use --no-isolate: ${(await output)?.join('').trim()}`,
    );
  }

  private constructor(root: string, child: ChildProcess, server: Server) {
    this.#root = root;
    this.#holder = child;
    this.server = server;
    child.on('message', ({ question, isListening }: { question: number; isListening: boolean }) => {
      this.#questions.get(question)?.(isListening);
      this.#questions.delete(question);
    });
    child.once('exit', () => {
      for (const reply of this.#questions.values()) reply(false);
    });
  }

  /** Returns the command that runs an operator inside. */
  enter(words: readonly string[]): readonly string[] {
    const user = isRoot() ? [] : ['--user', '--preserve-credentials'];
    return ['nsenter', `--target=${this.#holder.pid}`, ...user, ...namespaces, '--root', '--wd', '--', ...words];
  }

  /** Gives the sandbox its own folder at this path. It shows the files of the machine, but new ones stay inside. */
  ownFolder(path: string): void {
    let folder = '/';
    for (const name of path.split('/')) {
      folder = join(folder, name);
      if (lstatSync(this.#root + folder, { throwIfNoEntry: false })?.isDirectory()) continue;
      rmSync(this.#root + folder, { force: true });
      mkdirSync(this.#root + folder);
      mirror(this.#root, folder);
    }
  }

  /** Leads a connection to a port inside. */
  pass(socket: Socket, port: number): void {
    this.#holder.send({ port }, socket, (error) => error && socket.destroy());
  }

  /** Resolves with whether a port inside accepts a connection. */
  isListening(port: number): Promise<boolean> {
    this.#questionCount += 1;
    const question = this.#questionCount;
    return new Promise((resolve) => {
      this.#questions.set(question, resolve);
      this.#holder.send({ port, question }, (error) => error && resolve(false));
    });
  }

  close(): void {
    this.server.close();
    this.#holder.kill('SIGKILL');
  }
}

function mirror(root: string, folder: string): void {
  for (const name of namesIn(folder)) symlinkSync(join(machine, folder, name), join(root, folder, name));
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    // The machine lacks the folder, or does not show it.
    return [];
  }
}

function unshared(script: string): readonly string[] {
  return [...(isRoot() ? [] : ['--map-root-user']), ...namespaces, 'sh', '-ec', script];
}

function isRoot(): boolean {
  return process.getuid?.() === 0;
}

function toolVariables(): NodeJS.ProcessEnv {
  return { PATH: `${searchPath()}:/usr/sbin:/sbin` };
}
