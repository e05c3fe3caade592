/**
 * The private names of Node.js that the patches rely on. Each feature checks its names before its first use, so that a
 * version without one gets an error instead of a wrong result.
 */
import { createHook, type HookCallbacks } from 'node:async_hooks';
import { clearTimeout, setTimeout } from '../../waiting/real-timers.ts';

/** Node.js has no public way to tell whether a timer has fired, or whether somebody has cleared it. */
export interface NativeTimer extends NodeJS.Timeout {
  readonly _destroyed: boolean;
  readonly _idleTimeout: number;
}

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
    names: ['_destroyed', '_onTimeout', '_idleTimeout'],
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
    names: boundNames,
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
      const state = Object.getOwnPropertySymbols(socket).find(({ description }) => description === 'state symbol');
      const handle: unknown = state && Reflect.get(socket, state).handle;
      socket.close();
      return handle;
    },
  },
  'DNS channels': {
    neededFor: 'the name lookups of worker pods',
    names: ['queryA', 'queryAaaa', 'getHostByAddr', 'cancel'],
    sample: () => Reflect.get(new (Object.getPrototypeOf(builtIn('node:dns').Resolver))(), '_handle'),
  },
} as const satisfies Record<string, Internal>;

export class UnsupportedNodeError extends Error {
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
    `the ${kind} of Node.js ${process.version} lack ${missing.join(', ')}, which Threemaster needs for ${neededFor}. Use Node.js 20, 22 or 24, or a newer version of Threemaster`,
  );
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
