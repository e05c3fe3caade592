/**
 * Detects leaks out of a simulation: real timers, files, sockets and other asynchronous resources that simulated code
 * creates, and that can keep a seed from repeating its run. Those that are known to be harmless or finite are listed
 * here, and all others are reported, including those of native add-ons and of later versions of Node.js.
 */
import { AsyncResource, createHook, executionAsyncResource, type HookCallbacks } from 'node:async_hooks';
import { Socket as DatagramSocket } from 'node:dgram';
import fs from 'node:fs';
import { Socket } from 'node:net';
import type { Leak } from '../../../runtime/ports/actor-scopes.ts';
import { type CapturedStack, captureStack, userFrames } from '../../system/stack-frames.ts';
import type { InternalSocket } from '../internals.ts';
import { type Restore, replace } from '../patch.ts';
import { adoptCryptoJob, adoptZlibHandle, awaitCallback, awaitImmediate } from './finite-work.ts';
import { framesMax, type Origin, originOf } from './origin.ts';
import { currentSimulation, type Scope, scopes, unscoped } from './scope.ts';
import { patch } from './scoped-patch.ts';
import type { Callback } from './timer-functions.ts';

/** For each kind of leak: what it is, what it does to a run, and what to use instead. */
const kinds = {
  file: 'real I/O: files outlive a run and no fault reaches them, so a seed may not repeat its run. Use a synchronous call for fixed data, and the store for state',
  timer:
    'a real timer: virtual time does not wait for it, so a seed may not repeat its run. Put the test into a module, and do not list the package in sharedPackages',
  port: 'a real message port: virtual time does not wait for its messages. Use setImmediate or an EventEmitter',
  key: 'real randomness, so a seed may not repeat its run. Import a fixed key instead',
  outside:
    'real I/O: no fault or partition reaches it, and the simulation does not wait for it. Use ask, tell or the store instead, or run the code in a worker pod',
  unknown:
    'real I/O or native work: no fault reaches it, and the simulation does not wait for it. Use a synchronous call, or run the test on threads',
} as const;

type Kind = keyof typeof kinds;

const leakTypes: Partial<Record<Kind, Leak['type']>> = { key: 'randomness', outside: 'escape', unknown: 'escape' };

/** These do nothing by themselves, or only as a part of a resource that is reported. */
const harmless =
  /^(BLOBREADER|(DIR|FILE)HANDLE|DNSCHANNEL|ELDHISTOGRAM|HTTP(?!2).*|JSSTREAM|(WRITE|SHUTDOWN|TLS|TTY|SIGNAL|.*CONNECT|UDPSEND)WRAP)$/;
const kindsByType: readonly (readonly [RegExp, Kind])[] = [
  [/^(FSREQ|FILEHANDLECLOSE)/, 'file'],
  [/^Timeout$/, 'timer'],
  [/^MESSAGEPORT$/, 'port'],
  [/^(TCP|UDP|PIPE|QUIC|GET(ADDR|NAME)INFO|QUERY)/, 'outside'],
];

/** `listen` and file streams create their resources a few ticks after the user's call. */
const ticksMax = 3;
const tickFramesMax = 14;
const stacksOfTicks = new WeakMap<object, readonly CapturedStack[]>();

/** With this option, the hook does not slow down promises. */
const hook = createHook({ init: onResource, trackPromises: false } as HookCallbacks);

export function watchResources(): Restore {
  hook.enable();
  return () => void hook.disable();
}

/** Patches the calls that reach the outside without creating a resource, such as those of a socket from `setup`. */
export function watchCalls(): readonly Restore[] {
  return [
    watchCall(Socket.prototype, 'write', 'outside', isRealConnection),
    watchCall(DatagramSocket.prototype, 'send', 'outside', () => currentSimulation()?.process?.isPod !== true),
    watchCall(Atomics, 'waitAsync', 'unknown'),
    // All callers of fetch share its timers and connections, so those must not belong to a simulation.
    patch(globalThis, 'fetch', function fetch(_, _args, real) {
      const { onLeak } = scopes.getStore() as Scope;
      const stack = captureStack(framesMax, fetch);
      return scopes.run(onLeak && { onLeak, origin: () => fetchOrigin(stack) }, real);
    }),
    // Loggers write to the standard output and error, and do not wait for that.
    ...(['write', 'writev', 'fsync'] as const).map((name) => {
      const apply = (real: Callback, self: unknown, args: unknown[]): unknown =>
        args[0] === 1 || args[0] === 2 ? unscoped(() => real.apply(self, args)) : real.apply(self, args);
      return replace(fs, name, new Proxy(fs[name] as Callback, { apply }) as never);
    }),
  ];
}

function onResource(id: number, type: string, _trigger: number, resource: object): void {
  if (type === 'PROMISE' || resource instanceof AsyncResource) return;
  const scope = scopes.getStore();
  if (scope === undefined || scope.simulated?.network?.adopt(type, resource) || harmless.test(type)) return;
  if (type === 'TickObject') {
    if (scope.onLeak) stacksOfTicks.set(resource, stacksBelow(onResource, tickFramesMax).slice(0, ticksMax));
    return;
  }
  const kind = adopt(id, type, resource);
  if (kind !== null && scope.onLeak) report(scope, kind, scope.origin?.() ?? originOf(stacksBelow(onResource)));
}

/** Makes the simulation wait for a resource if it is finite. Returns the kind of leak that remains, if any. */
function adopt(id: number, type: string, resource: object): Kind | null {
  const simulated = currentSimulation();
  const kind = kindsByType.find(([types]) => types.test(type))?.[1] ?? 'unknown';
  if (simulated === undefined) return kind === 'outside' ? kind : null;
  // HTTP/2 sends its frames in a native immediate.
  if (type === 'Immediate' || type.startsWith('HTTP2')) return awaitImmediate(simulated) ? null : 'timer';
  if (type === 'ZLIB') {
    adoptZlibHandle(resource);
    return null;
  }
  if (type.endsWith('REQUEST') && 'run' in resource) {
    adoptCryptoJob(simulated, resource);
    return /GEN|RANDOM/.test(type) ? 'key' : null;
  }
  if (kind === 'file') awaitCallback(simulated, id);
  return kind;
}

function watchCall(holder: object, name: string, kind: Kind, leaks = (_self: unknown): boolean => true): Restore {
  const members = holder as Record<string, Callback>;
  function apply(real: Callback, self: unknown, args: unknown[]): unknown {
    const scope = scopes.getStore();
    if (scope?.onLeak !== undefined && leaks(self)) {
      const origin = originOf(stacksBelow(apply));
      report(scope, kind, scope.origin?.() ?? (origin && { ...origin, call: name }));
    }
    return Reflect.apply(real, self, args);
  }
  return replace(members, name, new Proxy(members[name] as Callback, { apply }));
}

function isRealConnection(socket: unknown): boolean {
  return 'fd' in ((socket as InternalSocket)._handle ?? {}) && (socket as Socket).remotePort !== undefined;
}

function stacksBelow(call: (...args: never[]) => unknown, frames = framesMax): readonly CapturedStack[] {
  return [captureStack(frames, call), ...(stacksOfTicks.get(executionAsyncResource()) ?? [])];
}

function fetchOrigin(stack: CapturedStack): Origin {
  const [frame] = userFrames(String(stack.stack));
  return { caller: frame === undefined ? 'a package' : `${frame.file}:${frame.line}`, call: 'fetch' };
}

function report({ onLeak }: Scope, given: Kind, origin: Origin | null): void {
  if (origin === null) return;
  const kind = origin.call.includes('BroadcastChannel') ? 'outside' : given;
  const text = `${origin.caller} calls ${origin.call}, which is ${kinds[kind]}`;
  unscoped(() => onLeak?.({ text, name: `a real ${kind}`, caller: origin.caller, type: leakTypes[kind] ?? 'timing' }));
}
