/**
 * Drives a PostgreSQL server that runs only during the calls of this class. They are synchronous, so no virtual time
 * passes. lockstep.c describes the protocol.
 */
import { spawn } from 'node:child_process';
import { closeSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { unscoped } from '../../../platform/nodejs/scopes/scope.ts';
import { blockingDescriptorOf, descriptorOf } from '../../../platform/nodejs/sockets/pipes.ts';
import type { SocketEnd, TcpOptions } from '../../../platform/nodejs/sockets/socket-handles.ts';
import { endlessStatement, unavailable } from './errors.ts';
import { type Folder, serverUser } from './folders.ts';
import type { Installation } from './installation.ts';

export interface Build extends Installation {
  /** The path of the compiled lockstep.c. */
  readonly library: string;
}

export interface ServerClock {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

export interface ServerOptions {
  readonly build: Build;
  readonly data: Folder;
  /** Settings such as `lock_timeout=1s`. */
  readonly settings: readonly string[];
  readonly seed: number;
  readonly now: () => ServerClock;
  readonly log: (text: string) => void;
  /** Returns the time that a slow disk adds to a flush of the WAL. */
  readonly slowerByMs?: () => number;
  /** Is called when a statement begins to wait for a lock, or for a flush of the WAL. */
  readonly onWait?: (wait: Wait) => void;
}

/** A session is given by the address of its client, which a process of the server itself does not have. */
export interface Wait {
  readonly type: 'lock' | 'sync';
  readonly statement: string;
  readonly session: SocketEnd | undefined;
  /** The sessions that hold the lock, or are ahead in its queue. */
  readonly blockers: readonly (SocketEnd | undefined)[];
  /** If those wait too: the sessions at the end of the chain. A deadlock has none. */
  readonly rootBlockers: readonly (SocketEnd | undefined)[];
}

const commands = { boot: 0, tick: 1, accept: 2, serve: 3, endInput: 4, shutDown: 5, kill: 6 } as const;
const reports = { idle: 0, exited: 1, stuck: 2 } as const;
const commandFields = 7;
const processesMax = 1_024;
const everyConnection = -1;
const neverUs = 2 ** 52;
export const killedExitCode = 137;

/** Those of Linux, which PostgreSQL leaves alone by default. */
const tcpDefaults: TcpOptions = { idleSeconds: 7_200, intervalSeconds: 75, probes: 9, userTimeoutMs: 0 };
/** By their numbers in netinet/tcp.h. */
const tcpOptionNames: Readonly<Record<string, keyof TcpOptions>> = {
  4: 'idleSeconds',
  5: 'intervalSeconds',
  6: 'probes',
  18: 'userTimeoutMs',
};

/** The server gets its files as descriptors, so that its user needs no path to them, and all runs log the same. */
export const inheritedData = '/proc/self/fd/4';
export const inheritedLibrary = '/proc/self/fd/5';
const socketName = '.s.PGSQL.5432';

const defaults = ['shared_buffers=16MB'];
/** These come last, so that a manifest cannot change them. */
const fixed = [
  // The server must keep to its folder.
  `data_directory=${inheritedData}`,
  `hba_file=${inheritedData}/pg_hba.conf`,
  `ident_file=${inheritedData}/pg_ident.conf`,
  `unix_socket_directories=${inheritedData}`,
  'listen_addresses=',
  'port=5432',
  `external_pid_file=${inheritedData}/external.pid`,
  'dynamic_shared_memory_type=mmap',
  'logging_collector=off',
  'log_destination=stderr',
  'archive_mode=off',
  'max_wal_senders=0',
  'ssl=off',
  'log_hostname=off',
  // It must wait only where the library sees it. A parallel index build waits for its workers in a busy loop.
  'wal_sync_method=fdatasync',
  'max_parallel_maintenance_workers=0',
  'jit=off',
  'huge_pages=off',
];
const fixedSince = [
  { major: 18, setting: 'io_method=sync' },
  // No library can intercept the processor's time stamp counter.
  { major: 19, setting: 'timing_clock_source=system' },
];

export class LockstepServer {
  /** The monotonic time at which it wants a `tick`. */
  wakeMs = Infinity;
  /** Null while it runs. */
  exitCode: number | null = null;
  readonly #options: ServerOptions;
  readonly #files: { readonly data: number; readonly log: number };
  readonly #control: Socket;
  readonly #controlFd: number;
  readonly #sockets = new Map<number, Socket>();
  readonly #tcpOptions = new Map<number, TcpOptions>();
  readonly #clients = new Map<number, SocketEnd | undefined>();
  /** Which connection waits for which, for the next remark about a lock. */
  readonly #blocked: (readonly number[])[] = [];
  readonly #active = new Set<number>();
  readonly #report = new Float64Array(processesMax + 3);
  readonly #buffer = Buffer.allocUnsafe(65_536);
  #lastConnection = 0;
  #loggedBytes = 0;
  #stuckStatement: string | null = null;

  /** The server does nothing before `boot`. */
  constructor(options: ServerOptions) {
    const { build, data } = options;
    const logFile = join(data.path, 'log');
    this.#options = options;
    rmSync(logFile, { force: true });
    this.#files = { data: openSync(data.path, 'r'), log: openSync(logFile, 'ax+') };
    rmSync(logFile);
    const { data: folder, log } = this.#files;
    const library = openSync(build.library, 'r');
    const newer = fixedSince.filter(({ major }) => build.major >= major).map(({ setting }) => setting);
    const args = [...defaults, ...options.settings, ...fixed, ...newer].flatMap((setting) => ['-c', setting]);
    const child = unscoped(() =>
      spawn(join(build.folder, 'postgres'), ['-D', inheritedData, ...args], {
        ...serverUser(),
        cwd: '/',
        env: { LD_PRELOAD: inheritedLibrary },
        // Ctrl-C must not reach it.
        detached: true,
        stdio: ['ignore', log, log, 'pipe', folder, library, data.guard ?? 'ignore'],
      }).on('error', () => {}),
    );
    closeSync(library);
    if (child.pid === undefined) {
      for (const fd of [folder, log]) closeSync(fd);
      throw unavailable('could not start its server', 'check the limits of processes and open files');
    }
    child.unref();
    this.#control = (child.stdio[3] as Socket).on('error', () => {}).unref();
    this.#controlFd = blockingDescriptorOf(this.#control);
  }

  /** Like all calls that let the server run, this throws EndlessWorkError if it has given up. */
  boot(): void {
    this.#run(commands.boot, this.#options.seed);
  }

  tick(): void {
    this.#run(commands.tick);
  }

  /** Begins the fast shutdown, which ends all sessions. */
  shutDown(): void {
    this.#run(commands.shutDown);
  }

  /** Returns the number of a new connection. If the server does not accept it, `read` finds its end. */
  connect(local?: SocketEnd, remote?: SocketEnd): number {
    this.#lastConnection += 1;
    const connection = this.#lastConnection;
    if (this.exitCode !== null) return connection;
    // The system call happens at once, and the event loop never reads from a paused socket.
    const socket = unscoped(() => connect(`/proc/self/fd/${this.#files.data}/${socketName}`));
    this.#sockets.set(connection, socket);
    // A backend can hold its locks for long after its connection has closed.
    this.#clients.set(connection, remote);
    socket.on('error', () => {}).pause();
    socket.unref();
    this.#active.add(connection);
    this.#run(commands.accept, connection, numberOf(local), numberOf(remote));
    return connection;
  }

  /** Returns what the settings of a session ask of its TCP socket. The result is another object after each change. */
  tcpOptionsOf(connection: number): TcpOptions {
    return this.#tcpOptions.get(connection) ?? tcpDefaults;
  }

  /** Returns the number of bytes that were taken, which is less than all while the backend does not read. */
  write(connection: number, bytes: Uint8Array): number {
    let taken = 0;
    while (taken < bytes.length) {
      const count = this.#transfer(connection, (fd) => writeSync(fd, bytes, taken));
      if (count === 'closed') return bytes.length;
      if (count === 'blocked') break;
      taken += count;
      this.#run(commands.serve, connection);
    }
    return taken;
  }

  /** Returns what the backend has written, or null at the end of the stream. */
  read(connection: number): Buffer | null {
    const chunks: Buffer[] = [];
    for (;;) {
      const count = this.#transfer(connection, (fd) => readSync(fd, this.#buffer));
      if (count === 'blocked') break;
      if (count === 'closed' || count === 0) return chunks.length === 0 ? null : Buffer.concat(chunks);
      chunks.push(Buffer.from(this.#buffer.subarray(0, count)));
    }
    const bytes = Buffer.concat(chunks);
    // The backend may be waiting for room in the socket, which takes some hundred small writes.
    if (bytes.length > 1_024) this.#run(commands.serve, connection);
    return bytes;
  }

  /** Passes on the FIN of a client. The backend reads what came before it, and can still reply. */
  endInput(connection: number): void {
    this.#run(commands.endInput, connection);
  }

  close(connection: number): void {
    const socket = this.#sockets.get(connection);
    if (socket === undefined) return;
    this.#sockets.delete(connection);
    this.#tcpOptions.delete(connection);
    unscoped(() => socket.destroy());
    this.#run(commands.serve, connection);
  }

  /** Returns the connections whose backends have run since the last call. */
  takeActive(): readonly number[] {
    const active = [...this.#active];
    this.#active.clear();
    return active;
  }

  /** Returns when all of its processes are gone. Must also be called after it has exited. */
  kill(): void {
    if (this.#control.destroyed) return;
    this.exitCode ??= killedExitCode;
    this.wakeMs = Infinity;
    for (let length = this.#exchange([0, 0, commands.kill]); length > 0; ) length = this.#exchange([]);
    for (const socket of [this.#control, ...this.#sockets.values()]) unscoped(() => socket.destroy());
    this.#sockets.clear();
    for (const fd of Object.values(this.#files)) closeSync(fd);
  }

  #run(command: number, argument = 0, ...ends: readonly number[]): void {
    if (this.exitCode !== null) return;
    const { monotonicMs, wallMs } = this.#options.now();
    const slowerMs = this.#options.slowerByMs?.() ?? 0;
    const length = this.#exchange([usOf(monotonicMs), usOf(wallMs), command, argument, usOf(slowerMs), ...ends]);
    const [type = reports.exited, value = killedExitCode, ...ran] = this.#report.subarray(0, length);
    const isIdle = type === reports.idle;
    this.wakeMs = isIdle && value < neverUs ? value / 1_000 : Infinity;
    if (!isIdle) this.exitCode = type === reports.exited ? value : killedExitCode;
    for (const each of !isIdle || ran.includes(everyConnection) ? this.#sockets.keys() : ran) this.#active.add(each);
    this.#readLog();
    // The postmaster gives up in real time, so its report can come right behind that of another process.
    if (type !== reports.stuck && this.#stuckStatement === null) return;
    this.exitCode = killedExitCode;
    throw endlessStatement(this.#stuckStatement ?? '');
  }

  /** Sends a command, and returns the number of fields in the report, or 0 if the server is gone. */
  #exchange(command: readonly number[]): number {
    const fields = new Float64Array(commandFields);
    fields.set(command);
    try {
      if (command.length > 0) writeSync(this.#controlFd, fields);
    } catch {
      // A server that has exited can have left a report.
    }
    for (;;) {
      try {
        return readSync(this.#controlFd, this.#report) / Float64Array.BYTES_PER_ELEMENT;
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException;
        if (code === 'ECONNRESET') return 0;
        if (code !== 'EINTR') throw error;
      }
    }
  }

  #transfer(connection: number, call: (fd: number) => number): number | 'blocked' | 'closed' {
    const socket = this.#sockets.get(connection);
    if (socket === undefined || socket.destroyed) return 'closed';
    try {
      return call(descriptorOf(socket));
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'EAGAIN' ? 'blocked' : 'closed';
    }
  }

  #readLog(): void {
    const chunks: Buffer[] = [];
    for (;;) {
      const count = readSync(this.#files.log, this.#buffer, 0, this.#buffer.length, this.#loggedBytes);
      if (count === 0) break;
      this.#loggedBytes += count;
      chunks.push(Buffer.from(this.#buffer.subarray(0, count)));
    }
    for (const [index, text] of Buffer.concat(chunks).toString().split('\0').entries()) {
      const [, type, number, content = ''] = (index % 2 === 1 && /^(\w+) (\d+) (.*)$/s.exec(text)) || [];
      const connection = Number(number);
      if (type === 'stuck') this.#stuckStatement = content;
      else if (type === 'option') this.#setTcpOption(connection, content.split(' ').map(Number));
      else if (type === 'blocked') this.#blocked.push([connection, Number(content)]);
      else if (type === 'lock' || type === 'sync') this.#reportWait(type, connection, content);
      else if (text !== '') this.#options.log(text);
    }
  }

  #reportWait(type: Wait['type'], connection: number, statement: string): void {
    const edges = this.#blocked.splice(0);
    const blockersOf = (waiter?: number): readonly number[] =>
      edges.flatMap(([from, to = 0]) => (from === waiter ? to : []));
    const direct = blockersOf(connection);
    const roots = edges.flatMap(([, to = 0]) => (direct.includes(to) || blockersOf(to).length > 0 ? [] : to));
    const sessions = (some: readonly number[]): Wait['blockers'] =>
      [...new Set(some)].map((each) => this.#clients.get(each));
    const session = this.#clients.get(connection);
    this.#options.onWait?.({ type, statement, session, blockers: sessions(direct), rootBlockers: sessions(roots) });
  }

  #setTcpOption(connection: number, [option = 0, value = 0]: readonly number[]): void {
    const name = tcpOptionNames[option];
    if (name !== undefined && this.#sockets.has(connection))
      this.#tcpOptions.set(connection, { ...this.tcpOptionsOf(connection), [name]: value });
  }
}

function usOf(ms: number): number {
  return Math.round(ms * 1_000);
}

/** The library only knows IPv4, and the only other address of a pod is `::1`. */
function numberOf({ address, port }: SocketEnd = { address: '', port: 0 }): number {
  const [ipv4 = '127.0.0.1'] = /(?:\d+\.){3}\d+$/.exec(address) ?? [];
  return ipv4.split('.').reduce((total, part) => total * 256 + Number(part), 0) * 65_536 + port;
}
