/**
 * Keeps `node:vm` deterministic for the program of a pod in a simulation. Each new context has its own `Date` and
 * `Math`, which would otherwise read the real clock and real random numbers.
 */
import { types } from 'node:util';
import vm from 'node:vm';

const adaptation = `(now, random, given) => {
  if (!given.Math) Math.random = () => random();
  if (given.Date) return;
  Date.now = () => now();
  const value = new Proxy(Date, {
    apply: (real) => String(new real(now())),
    construct: (real, args, type) => Reflect.construct(real, args.length > 0 ? args : [now()], type),
  });
  Object.assign(Date.prototype, { constructor: value });
  Date = value;
}`;

function createContext(sandbox?: vm.Context, options?: vm.CreateContextOptions): vm.Context {
  if (typeof sandbox === 'object' && vm.isContext(sandbox)) return sandbox;
  // A proxy decides itself which globals there are.
  if (types.isProxy(sandbox)) return vm.createContext(sandbox, options);
  // What the sandbox brings along is simulated already.
  const given = { Date: 'Date' in Object(sandbox), Math: 'Math' in Object(sandbox) };
  const context = vm.createContext(sandbox, options);
  vm.runInContext(adaptation, context)(Date.now, Math.random, given);
  // The assignment has reached both the global object and the sandbox.
  if (!given.Date && typeof sandbox !== 'symbol') Reflect.deleteProperty(context, 'Date');
  return context;
}

function contextFor(sandbox: vm.Context | undefined, options: unknown): vm.Context {
  const { contextName: name, contextOrigin: origin, contextCodeGeneration, microtaskMode } = Object(options);
  return createContext(sandbox, { name, origin, codeGeneration: contextCodeGeneration, microtaskMode });
}

class Script extends vm.Script {
  override runInNewContext(sandbox?: vm.Context, options?: vm.RunningScriptInNewContextOptions): unknown {
    return super.runInNewContext(contextFor(sandbox, options), options);
  }
}

/** Members of `node:vm`. */
export const simulatedContexts = {
  Script,
  createContext,
  createScript: (code: string, options?: vm.ScriptOptions) => new Script(code, options),
  runInNewContext: (code: string, sandbox?: vm.Context, options?: vm.RunningCodeInNewContextOptions): unknown =>
    vm.runInNewContext(code, contextFor(sandbox, options), options),
};
