/**
 * Connects `node:net` and `node:tls` to the simulated network, for the program of a pod in a simulation. TLS
 * connections send plain text, because a real handshake uses random numbers that the seed of the simulation cannot
 * control.
 */
import net from 'node:net';
import tls from 'node:tls';
import {
  type InternalSocket,
  normalizeConnectArguments,
  onreadOf,
  replaceNextHandles,
  setHandle,
} from '../../../../platform/nodejs/internals.ts';
import type { Restore } from '../../../../platform/nodejs/patch.ts';
import { patch } from '../../../../platform/nodejs/scopes/scoped-patch.ts';
import { notSimulated } from '../not-simulated.ts';
import { ListenHandle, StreamHandle, systemError } from './handles.ts';
import { adaptWrapper } from './http2-wrapper.ts';
import type { ProcessNetwork } from './process-network.ts';

interface Chunk {
  readonly chunk: string | Uint8Array;
  readonly encoding: BufferEncoding;
}

type Call<Self> = (network: ProcessNetwork, args: unknown[], real: () => unknown, self: Self) => unknown;

const adaptedServers = new WeakSet<net.Server>();

/** Replaces a function for callers that have a simulated network. */
export function onNetwork<Self>(holder: object, name: string, call: Call<Self>): Restore {
  return patch(holder, name, ({ network }, args, real, self) =>
    network === undefined ? real() : call(network as ProcessNetwork, args, real, self),
  );
}

/** `adapt` is called with each server before it first listens. */
export function simulateSockets(adapt: (server: net.Server) => void): readonly Restore[] {
  const sockets = net.Socket.prototype;
  return [
    onNetwork(sockets, 'connect', connect),
    onNetwork<InternalSocket>(sockets, '_writeGeneric', (_, args, real, socket) => write(args, real, socket)),
    onNetwork<InternalSocket>(sockets, 'resetAndDestroy', (_, _args, real, socket) => {
      if (!(socket._handle instanceof StreamHandle)) return real();
      return socket.connecting ? socket.once('connect', () => socket._reset()) : socket._reset();
    }),
    // A session of HTTP/2 calls this before it looks at its socket.
    onNetwork<InternalSocket>(sockets, 'setNoDelay', ({ access }, _args, real, socket) => {
      adaptWrapper(socket, access.ports !== undefined);
      return real();
    }),
    onNetwork(sockets, 'setTimeout', ({ timers }, _, real) => {
      timers.isExpected = true;
      try {
        return real();
      } finally {
        timers.isExpected = false;
      }
    }),
    onNetwork<net.Server>(net.Server.prototype, '_listen2', (network, args, real, server) => {
      // Without a host, Node.js listens at all addresses of both families.
      if (!args[0] && args[2] !== -1) args.splice(0, 3, '::', args[1], 6);
      const [host, port, family, , fd, flags] = args;
      // A container inherits no sockets.
      if (typeof fd === 'number') return process.nextTick(() => server.emit('error', systemError('listen', 'EINVAL')));
      if (family === -1) throw notSimulated('Unix sockets', 'listen at a port');
      if (network.access.ports === undefined) throw notSimulated('a server of its test', 'run that server in a pod');
      if (!adaptedServers.has(server)) {
        if (server instanceof tls.Server) acceptWithoutHandshake(server);
        adapt(server);
      }
      adaptedServers.add(server);
      setHandle(server, new ListenHandle(network, host as string, port as number, flags as number | undefined));
      return real();
    }),
    onNetwork(tls, 'connect', (_, args) => connectWithoutHandshake(args)),
  ];
}

function connect(network: ProcessNetwork, args: unknown[], real: () => unknown, socket: InternalSocket): unknown {
  const normalized = normalizeConnectArguments(args);
  const { path } = normalized[0];
  if (path && network.access.ports === undefined) throw notSimulated('Unix sockets', 'connect to a port');
  if (path) return failToConnect(socket, path);
  args.splice(0, args.length, normalized);
  socket._undestroy();
  const handle = socket._handle ?? new StreamHandle(network);
  setHandle(socket, handle);
  if (handle instanceof StreamHandle) handle.onreadOption = onreadOf(socket);
  replaceNextHandles(socket, () => {
    const { alpn, onreadOption } = socket._handle as StreamHandle;
    return Object.assign(new StreamHandle(network), { alpn, onreadOption });
  });
  Object.defineProperty(socket, '_writeGeneric', { value: writeInAnyScope, configurable: true, writable: true });
  return real();
}

/** No program of a simulated pod can listen at a Unix socket, so there is none to connect to. */
function failToConnect(socket: InternalSocket, address: string): InternalSocket {
  const error = systemError('connect', address.startsWith('\0') ? 'ECONNREFUSED' : 'ENOENT');
  socket._undestroy();
  process.nextTick(() => socket.destroy(Object.assign(error, { address, message: `${error.message} ${address}` })));
  return Object.assign(socket, { connecting: true });
}

/** A client can write from a callback of the real world, or after its run, when the patches are gone. */
function writeInAnyScope(this: InternalSocket, ...args: unknown[]): unknown {
  return write(args, () => Reflect.apply(Reflect.get(net.Socket.prototype, '_writeGeneric'), this, args), this);
}

function write(args: unknown[], real: () => unknown, socket: InternalSocket): unknown {
  const [isList, data, encoding, done] = args;
  const { _handle: handle } = socket;
  // Node.js waits for the connection, and then calls this again.
  if (socket.connecting || !(handle instanceof StreamHandle)) return real();
  const chunks = (isList ? data : [{ chunk: data, encoding }]) as readonly Chunk[];
  socket._pendingData = null;
  socket._unrefTimer();
  return handle.write(Buffer.concat(chunks.map(bytesOf)), done as () => void);
}

function bytesOf({ chunk, encoding }: Chunk): Uint8Array {
  return typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk;
}

function connectWithoutHandshake(args: unknown[]): net.Socket {
  const [first, onSecure] = normalizeConnectArguments(args);
  const options: tls.ConnectionOptions = Object.assign(
    {},
    first,
    ...args.slice(1).filter((each) => typeof each === 'object'),
  );
  const socket = (options.socket ?? net.connect({ ...options, path: undefined } as never)) as InternalSocket;
  // A client that also speaks HTTP/1.1 gets that.
  const alpn = String(options.ALPNProtocols) === 'h2' && 'h2';
  if (socket._handle instanceof StreamHandle) socket._handle.alpn = alpn;
  if (onSecure !== null) socket.once('secureConnect', onSecure);
  const announce = (): void => process.nextTick(() => socket.emit('secureConnect'));
  if (socket.connecting) socket.once('connect', announce);
  else announce();
  return asSecure(socket, alpn, options.servername);
}

function acceptWithoutHandshake(server: net.Server): void {
  server.off('connection', server.listeners('connection')[0] as () => void);
  server.on('connection', (socket: InternalSocket) =>
    server.emit('secureConnection', asSecure(socket, (socket._handle as StreamHandle).alpn, undefined)),
  );
}

function asSecure(socket: net.Socket, alpnProtocol: string | false, servername: string | undefined): net.Socket {
  const nothing = (): void => {};
  return Object.assign(socket, {
    encrypted: true,
    authorized: true,
    alpnProtocol,
    servername,
    getPeerCertificate: () => ({}),
    getProtocol: () => 'TLSv1.3',
    isSessionReused: () => false,
    getSession: nothing,
    setServername: nothing,
    disableRenegotiation: nothing,
  });
}
