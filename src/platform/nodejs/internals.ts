/**
 * The private names of Node.js that Threemaster relies on when it patches timers, sockets and modules. Each feature
 * checks its names before its first use, so that a version without one gets an error instead of a wrong result.
 */
import { createHook, type HookCallbacks } from 'node:async_hooks';
import type { ChildProcess } from 'node:child_process';
import type { OnReadOpts, Socket } from 'node:net';
import { clearTimeout, setTimeout } from '../../waiting/real-timers.ts';

/** Node.js has no public way to tell whether a timer has fired, or whether somebody has cleared it. */
export interface NativeTimer extends NodeJS.Timeout {
  readonly _destroyed: boolean;
  readonly _idleTimeout: number;
  readonly _repeat: number | null;
  readonly _timerArgs?: readonly unknown[];
}

export interface InternalSocket extends Socket {
  _handle: object | null;
  _pendingData: unknown;
  parser?: HttpParser | null;
  /** The socket that this one wraps for HTTP/2. */
  readonly stream?: InternalSocket;
  _reset(): void;
  _undestroy(): void;
  _unrefTimer(): void;
}

export interface InternalServer {
  _listen2(host: string | null, port: number | null, family: number | null, ...rest: unknown[]): void;
}

export interface InternalChildProcess extends ChildProcess {
  spawn(options: { readonly envPairs?: readonly string[]; readonly detached: boolean }): number;
}

export interface InternalModule {
  _resolveFilename(
    request: string,
    parent?: { readonly filename?: string | null } | null,
    isMain?: boolean,
    options?: { readonly paths?: readonly string[] },
  ): string;
  _nodeModulePaths(folder: string): string[];
}

export interface HttpParser {
  readonly socket: InternalSocket | null;
  readonly incoming: { readonly complete: boolean } | null;
  remove(): void;
  close(): void;
}

type Http2Acknowledged = (isAcknowledged: boolean, durationMs: number, payload?: Uint8Array) => void;

export interface Http2SessionHandle {
  ping(payload: Uint8Array | undefined, done: Http2Acknowledged): boolean;
  settings(done: Http2Acknowledged): boolean;
}

export interface Http2StreamHandle {
  destroy(): void;
}

interface HttpConnections {
  active(): readonly HttpParser[];
  expired(headersMs: number, requestMs: number): readonly HttpParser[];
}

type ConnectArguments = [{ readonly path?: string }, (() => void) | null];

interface Internal {
  /** What does not work without it. */
  readonly neededFor: string;
  /** Returns an object that must have the names. */
  readonly sample: () => unknown;
  readonly names: readonly string[];
}

/** A thread loads only the modules that it patches. */
const builtIn = process.getBuiltinModule;
const boundNames = ['bind', 'bind6', 'connect', 'connect6', 'getsockname', 'getpeername', 'close'];

export const internals = {
  timers: {
    neededFor: 'the timers of actors',
    names: ['_destroyed', '_onTimeout', '_idleTimeout', '_repeat', '_timerArgs'],
    sample() {
      const timer = setTimeout(() => {}, 1);
      clearTimeout(timer);
      return timer;
    },
  },
  'crypto jobs': {
    neededFor: 'crypto in a simulation',
    names: ['run', 'ondone'],
    sample: () => resourceOf('PBKDF2REQUEST', () => builtIn('node:crypto').pbkdf2('', '', 1, 1, 'sha256', () => {})),
  },
  'zlib handles': {
    neededFor: 'zlib in a simulation',
    names: ['init', 'write', 'writeSync', 'close'],
    sample: () => resourceOf('ZLIB', () => builtIn('node:zlib').createInflate().destroy()),
  },
  'TCP handles': {
    neededFor: 'the network of worker pods',
    names: [...boundNames, 'reset', 'setKeepAlive', 'bytesRead', 'bytesWritten'],
    sample() {
      const socket = new (builtIn('node:net').Socket)().on('error', () => {});
      // The socket is destroyed before it connects.
      const handle: unknown = Reflect.get(socket.connect(1, '127.0.0.1'), '_handle');
      socket.destroy();
      return handle;
    },
  },
  'UDP handles': {
    neededFor: 'the network of worker pods',
    names: [...boundNames, 'disconnect', 'send', 'send6', 'recvStart'],
    sample() {
      const socket = builtIn('node:dgram').createSocket('udp4');
      const handle = datagramStateOf(socket)?.handle;
      socket.close();
      return handle;
    },
  },
  servers: {
    neededFor: 'the network of worker pods',
    names: ['_listen2'],
    sample: () => Object.create(builtIn('node:net').Server.prototype),
  },
  'child processes': {
    neededFor: 'the child processes of worker pods',
    names: ['spawn'],
    sample: () => Object.create(builtIn('node:child_process').ChildProcess.prototype),
  },
  'pipe handles': {
    neededFor: 'Unix sockets and real servers in pods',
    names: ['bind', 'connect', 'close', 'fd', 'readStop', 'setBlocking'],
    sample() {
      const socket = builtIn('node:net').connect('/dev/null/none');
      const handle: unknown = Reflect.get(socket, '_handle');
      socket.on('error', () => {}).destroy();
      return handle;
    },
  },
  'module loaders': {
    neededFor: 'the modules of pods',
    names: ['_resolveFilename', '_nodeModulePaths'],
    sample: () => Object.create(builtIn('node:module')),
  },
  'DNS channels': {
    neededFor: 'the name lookups of worker pods',
    names: ['queryA', 'queryAaaa', 'getHostByAddr', 'cancel'],
    sample: () => Reflect.get(new (Object.getPrototypeOf(builtIn('node:dns').Resolver))(), '_handle'),
  },
  sockets: {
    neededFor: 'pods in simulation',
    names: ['_handle', '_pendingData', '_reset', '_undestroy', '_unrefTimer', '_writeGeneric'],
    sample: () => new (builtIn('node:net').Socket)(),
  },
  'HTTP messages': {
    neededFor: 'pods in simulation',
    names: ['_header', '_storeHeader'],
    sample: () => new (builtIn('node:http').OutgoingMessage)(),
  },
  'pools of HTTP parsers': { neededFor: 'pods in simulation', names: ['alloc', 'free', 'ctor'], sample: parserPool },
  'network modules': {
    neededFor: 'pods in simulation',
    names: [
      '_normalizeArgs',
      '_listen2',
      'addRequest',
      'globalAgent',
      'kBufferCb',
      'kReinitializeHandle',
      'owner_symbol',
      'expired',
      'undici',
    ],
    sample() {
      const server = builtIn('node:http').createServer();
      server.emit('listening');
      const found = {
        _normalizeArgs: Reflect.get(builtIn('node:net'), '_normalizeArgs'),
        _listen2: Reflect.get(server.close(), '_listen2'),
        addRequest: Reflect.get(builtIn('node:http').globalAgent, 'addRequest'),
        globalAgent: Reflect.get(httpAgentModule(), 'globalAgent'),
        kBufferCb: symbolOf(new (builtIn('node:net').Socket)(), 'kBufferCb'),
        kReinitializeHandle: symbolOf(builtIn('node:net').Socket.prototype, 'kReinitializeHandle'),
        owner_symbol: ownerSymbol(),
        expired: connectionsOf(server)?.expired,
        undici: undiciSource(),
      };
      return Object.fromEntries(Object.entries(found).filter(([, value]) => value !== undefined));
    },
  },
} as const satisfies Record<string, Internal>;

class UnsupportedNodeError extends Error {
  override readonly name = 'UnsupportedNodeError';
}

const prototypes = new Map<string, object>();

/** Returns the prototype of a kind of private objects. Throws UnsupportedNodeError if they lack a name. */
export function requireInternals(kind: keyof typeof internals): object {
  const prototype = prototypes.get(kind) ?? checkedPrototype(kind, internals[kind]);
  prototypes.set(kind, prototype);
  return prototype;
}

export function checkedPrototype(kind: string, { neededFor, sample, names }: Internal): object {
  const object = Object(sample()) as object;
  const missing = names.filter((name) => !(name in object));
  if (missing.length === 0) return Object.getPrototypeOf(object) as object;
  throw new UnsupportedNodeError(
    `the ${kind} of Node.js ${process.version} lack ${missing.join(', ')}, which Threemaster needs for ${neededFor}. Use Node.js 26, or a newer version of Threemaster`,
  );
}

export function setHandle(owner: object, handle: object): void {
  Object.assign(owner, { _handle: Object.assign(handle, { [ownerSymbol()]: owner }) });
}

/** If a name has several addresses, a socket gets a new native handle for each further one. This swaps those. */
export function replaceNextHandles(socket: Socket, create: () => object): void {
  const { prototype } = builtIn('node:net').Socket;
  const key = symbolOf(prototype, 'kReinitializeHandle');
  const value = (native: { close(): void }): void => {
    native.close();
    Reflect.get(prototype, key).call(socket, create());
  };
  Object.defineProperty(socket, key, { value, configurable: true });
}

/** Closes the native handle of a socket for datagrams, and gives it another one. */
export function setDatagramHandle(owner: object, handle: object): void {
  const state = datagramStateOf(owner);
  state?.handle.close();
  Object.assign(state ?? {}, { handle: Object.assign(handle, { [ownerSymbol()]: owner }) });
}

/** Returns the handle beneath that of a TLS socket, which knows no owner. Undefined for other sockets. */
export function handleBeneathTls(socket: Socket): object | undefined {
  return Reflect.get((socket as InternalSocket)._handle ?? {}, '_parent');
}

export function ownerOf(handle: object): InternalSocket {
  return Reflect.get(handle, ownerSymbol());
}

/** Returns undefined unless the server speaks HTTP/1.1 and listens. */
export function connectionsOf(server: object): HttpConnections | undefined {
  return Reflect.get(server, symbolOf(server, 'http.server.connections'));
}

export function normalizeConnectArguments(args: readonly unknown[]): ConnectArguments {
  return Array.isArray(args[0]) ? (args[0] as never) : Reflect.get(builtIn('node:net'), '_normalizeArgs')(args);
}

export function parserPool(): { ctor(): HttpParser; free(parser: HttpParser): boolean } {
  return Reflect.get(builtIn('node:_http_common') ?? {}, 'parsers');
}

/** Returns the object whose `globalAgent` the requests of `node:http` use. */
export function httpAgentModule(): object {
  return builtIn('node:_http_agent') ?? {};
}

/** Returns what a socket has kept of its option `onread`, or null if it had none. */
export function onreadOf(socket: Socket): OnReadOpts | null {
  const member = (name: string): never => Reflect.get(socket, symbolOf(socket, name)) as never;
  const callback = member('kBufferCb');
  return callback ? { buffer: member('kBufferGen') ?? member('kBuffer'), callback } : null;
}

export function undiciSource(): string {
  return binding?.('natives')['internal/deps/undici/undici'] as string;
}

const { binding } = process as { readonly binding?: (name: string) => Readonly<Record<string, string>> };
let knownOwner: symbol | undefined;

function ownerSymbol(): symbol {
  if (knownOwner !== undefined) return knownOwner;
  const handle = {};
  Reflect.construct(builtIn('node:net').Socket, [{ handle, manualStart: true }]);
  knownOwner = symbolOf(handle, 'owner_symbol');
  return knownOwner;
}

function datagramStateOf(socket: object): { readonly handle: { close(): void } } | undefined {
  return Reflect.get(socket, symbolOf(socket, 'state symbol'));
}

function symbolOf(holder: object, name: string): symbol {
  return Object.getOwnPropertySymbols(holder).find(({ description }) => description === name) as symbol;
}

function resourceOf(type: string, create: () => unknown): object | undefined {
  let found: object | undefined;
  const init: HookCallbacks['init'] = (_id, created, _trigger, resource) => {
    if (created === type) found = resource;
  };
  const hook = createHook({ init, trackPromises: false } as HookCallbacks).enable();
  create();
  hook.disable();
  return found;
}

/** What `dns.lookup` passes to the native `getaddrinfo`. The status is 0, or a negative error number. */
export interface LookupRequest {
  oncomplete(status: number, addresses?: readonly string[]): void;
}

/** Returns the object on which `dns.lookup` calls `getaddrinfo(request, name, family)`. */
export function nativeResolver(): object {
  const resolver = binding?.('cares_wrap') ?? {};
  checkedPrototype('native resolvers', { neededFor: 'simulated pods', names: ['getaddrinfo'], sample: () => resolver });
  return resolver;
}
