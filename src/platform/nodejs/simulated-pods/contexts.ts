/** A context of `node:vm` has its own `Date` and `Math`, which would read the machine. */
import vm from 'node:vm';

const adaptation = `(now, random, keepsDate) => {
  Math.random = () => random();
  if (keepsDate) return;
  Date.now = () => now();
  const value = new Proxy(Date, {
    apply: (real) => String(new real(now())),
    construct: (real, args, type) => Reflect.construct(real, args.length > 0 ? args : [now()], type),
  });
  Date.prototype.constructor = value;
  Object.defineProperty(globalThis, 'Date', { value, configurable: true, writable: true, enumerable: false });
}`;

function createContext(sandbox?: vm.Context, options?: vm.CreateContextOptions): vm.Context {
  if (typeof sandbox === 'object' && vm.isContext(sandbox)) return sandbox;
  const given = Object(sandbox) as object;
  const keepsDate = 'Date' in given;
  const context = vm.createContext(sandbox, options);
  // A sandbox can have the `Math` of the container, which is simulated already.
  const source = 'Math' in given ? adaptation.replace(/Math.*/, '') : adaptation;
  vm.runInContext(source, context)(Date.now, Math.random, keepsDate);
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
