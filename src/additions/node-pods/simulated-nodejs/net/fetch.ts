/**
 * Gives each simulated process its own `fetch` and `WebSocket`, by evaluating the undici of this Node.js once more.
 * The real one has a single pool and a single timer for all its callers.
 */
import { compileFunction } from 'node:vm';
import { undiciSource } from '../../../../platform/nodejs/internals.ts';
import type { Restore } from '../../../../platform/nodejs/patch.ts';
import { globalViewOf } from '../../../../platform/nodejs/scopes/process-globals.ts';
import { currentSimulation, type Simulated } from '../../../../platform/nodejs/scopes/scope.ts';
import { route } from '../../../../platform/nodejs/scopes/scoped-patch.ts';
import { SimulatedProcess } from '../../../../platform/nodejs/scopes/simulated-process.ts';
import type { ProcessNetwork } from './process-network.ts';
import { onNetwork } from './sockets.ts';

interface Undici extends Record<string, unknown> {
  fetch(resource: unknown, options: unknown): Promise<unknown>;
  getGlobalDispatcher(): object;
}

const classes = ['Request', 'Response', 'Headers', 'FormData', 'WebSocket', 'EventSource'];
const instances = new WeakMap<object, Undici>();
let evaluate: ((...parameters: unknown[]) => void) | undefined;

/** The garbage collector decides when finalizers run, and it is allowed never to run them. */
export class NoFinalization {
  register(): void {}

  unregister(): boolean {
    return false;
  }
}

export function simulateFetch(): readonly Restore[] {
  const ownClass = (name: string, real: unknown): unknown => {
    const simulated = currentSimulation();
    return simulated?.network === undefined ? real : (simulated.process?.globals[name] ?? undiciOf(simulated)[name]);
  };
  return [
    onNetwork(globalThis, 'fetch', fetch),
    ...classes
      .filter((name) => name in globalThis)
      .map((name) => route(globalThis, name, (real) => ownClass(name, real))),
  ];
}

/** A network error would have no stack, whereas the real one shows who has awaited the call. */
async function fetch(network: ProcessNetwork, args: unknown[]): Promise<unknown> {
  try {
    return await request(network, args);
  } catch (error) {
    if (error instanceof TypeError && !error.stack?.includes('\n    at ')) Error.captureStackTrace(error);
    throw error;
  }
}

/** The clients of a test share an instance, but each has its own connections, so that its faults reach them. */
function request(network: ProcessNetwork, [resource, options]: unknown[]): Promise<unknown> {
  const simulated = currentSimulation() as Simulated;
  const undici = undiciOf(simulated);
  if (simulated.process !== undefined) return undici.fetch(resource, options);
  const dispatcher = network.singleton(undici, () => Reflect.construct(undici.getGlobalDispatcher().constructor, []));
  return undici.fetch(resource, { dispatcher, ...(options as object) });
}

function undiciOf({ process: own, realm }: Simulated): Undici {
  const known = instances.get(own ?? realm);
  if (known !== undefined) return known;
  const module = { exports: {} as Undici };
  instances.set(own ?? realm, module.exports);
  const global = globalViewOf(own ?? new SimulatedProcess({ isPod: true }));
  const variables = {
    module,
    exports: module.exports,
    require: (name: string) =>
      (name.endsWith('diagnostics_channel') && own?.builtIn('node:diagnostics_channel')) || requireBuiltIn(name),
    globalThis: global,
    global,
    FinalizationRegistry: NoFinalization,
    WebAssembly: parserCache,
    performance: { now: () => performance.now(), markResourceTiming: () => {} },
  };
  evaluate ??= compileFunction(undiciSource(), Object.keys(variables), { filename: 'node:undici' }) as () => void;
  evaluate(...Object.values(variables));
  return module.exports;
}

const requireBuiltIn = process.getBuiltinModule;

type Constructor = new (...args: unknown[]) => object;
const { Module, Instance } = Reflect.get(globalThis, 'WebAssembly') as Record<'Module' | 'Instance', Constructor>;
let parser: object | undefined;

function compileParser(bytes: unknown): object {
  parser ??= new Module(bytes);
  return parser;
}

/** What undici uses of `WebAssembly`. All instances share the code of its HTTP parser. */
const parserCache = {
  Module: compileParser,
  Instance,
  compile: compileParser,
  instantiate: (module: unknown, imports: unknown): object => new Instance(module, imports),
};
