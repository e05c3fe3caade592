/** Gives each simulated process its own `process.exit`, environment and listeners, as a worker thread has them. */
import { types } from 'node:util';
import type { Restore } from '../patch.ts';
import { currentSimulation, guardedMicrotask, ProcessExit, type Simulated } from './scope.ts';
import { patch, route } from './scoped-patch.ts';

const listenerMethods = [
  'on',
  'once',
  'off',
  'addListener',
  'prependListener',
  'prependOnceListener',
  'removeListener',
  'removeAllListeners',
  'listeners',
  'rawListeners',
  'listenerCount',
] as const;

/** The variables behind each `process.env` of a simulated process. */
const environments = new WeakMap<object, NodeJS.ProcessEnv>();

export function separateProcess(): readonly Restore[] {
  return [
    patch(process, 'exit', exit),
    patch(process, 'reallyExit', exitAtOnce),
    route(process, 'env', ownEnvironment, replaceEnvironment),
    ...listenerMethods.map((name) =>
      patch(process, name, ({ process: own }, args, real, self) => {
        if (own === undefined) return real();
        const result: unknown = Reflect.apply(own.events[name], own.events, args);
        return result === own.events ? self : result;
      }),
    ),
    patch(globalThis, 'structuredClone', (_, args, real) => {
      try {
        return real();
      } catch (error) {
        if ((error as Error | undefined)?.name !== 'DataCloneError') throw error;
        args[0] = withPlainEnvironments(args[0], new Map());
        return real();
      }
    }),
    patch(globalThis, 'queueMicrotask', (_, args, real) => {
      args[0] = guardedMicrotask(args[0]);
      return real();
    }),
  ];
}

function exit(simulated: Simulated, [code]: unknown[]): never {
  const error = new ProcessExit(Number(code ?? 0));
  const { process: own } = simulated;
  try {
    if (own?.isExiting === false && simulated.isAlive()) {
      own.isExiting = true;
      own.events.emit('exit', error.exitCode);
    }
  } catch (failure) {
    // As in Node.js, the caller gets the error of a listener. A pod then ends by its rules for uncaught errors.
    if (!own?.isPod) simulated.exit(error);
    throw failure;
  }
  simulated.exit(error);
  throw error;
}

/** Runs no listeners. Packages with exit hooks call it. */
function exitAtOnce(simulated: Simulated, args: unknown[]): never {
  if (simulated.process !== undefined) simulated.process.isExiting = true;
  return exit(simulated, args);
}

function ownEnvironment(real: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const own = currentSimulation()?.process;
  if (own === undefined) return real;
  own.env ??= asEnvironment(real);
  return own.env;
}

function replaceEnvironment(variables: unknown): boolean {
  const own = currentSimulation()?.process;
  if (own !== undefined) own.env = variables as NodeJS.ProcessEnv;
  return own !== undefined;
}

/** Returns a copy that holds only strings, like `process.env`. */
export function asEnvironment(variables: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const set = (own: object, name: string | symbol, value: unknown): boolean =>
    Reflect.set(own, `${name as string}`, `${value}`);
  const defineProperty = (own: object, name: string | symbol, member: PropertyDescriptor): boolean => {
    if (member.configurable && member.writable && member.enumerable) return set(own, name, member.value);
    const rule =
      member.get || member.set
        ? 'does not accept an accessor(getter/setter) descriptor'
        : 'only accepts a configurable, writable, and enumerable data descriptor';
    throw Object.assign(new TypeError(`'process.env' ${rule}`), { code: 'ERR_INVALID_OBJECT_DEFINE_PROPERTY' });
  };
  const plain = { ...variables };
  const environment = new Proxy<NodeJS.ProcessEnv>(plain, { set, defineProperty });
  environments.set(environment, plain);
  return environment;
}

/** The real `process.env` can be cloned, unlike a proxy. `copies` has the objects and arrays that were visited. */
function withPlainEnvironments(value: unknown, copies: Map<object, object>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const known = environments.get(value) ?? copies.get(value);
  if (known !== undefined) return known;
  if (types.isProxy(value) || !(Array.isArray(value) || value.constructor === Object)) return value;
  const copy = Array.isArray(value) ? [] : {};
  copies.set(value, copy);
  for (const [key, member] of Object.entries(value)) Reflect.set(copy, key, withPlainEnvironments(member, copies));
  return copy;
}
