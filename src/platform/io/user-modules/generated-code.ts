/**
 * Makes `import()` work in code that a user's file passes to `Function` or `eval`, as in `new Function('name', 'return
 * import(name)')`. Our module loader runs files as scripts, for which Node.js supports `import()` only with a flag. So
 * these calls are rewritten to `__load`, the loader function that the file's own imports use.
 */

type Load = (specifier: unknown) => Promise<unknown>;
type Generate = (...args: unknown[]) => (...args: unknown[]) => object;

/** The replacements for `Function` and for the argument of `eval`, which rewritten code gets from `__host`. */
export interface Generators {
  readonly Function: unknown;
  readonly code: (code: unknown) => unknown;
}

/** Compilation has already replaced the file's own `import()` calls, so any remaining match is inside a string. */
const quotedImport = /import(?=\s*\()(?<=(?:['"`;=(]|\breturn|\bawait|=>)\s*import)/;
const importCall = /(?<![\w$.])import(?=\s*\()/g;
const evalCall =
  /(?<![\w$.'"`])(?:eval|\(0, ?eval\))\(\s*('(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`[^`]*`|[\w$]+(?=\s*\)))/g;

/** Returns the compiled code of a file. It stays the same unless it may generate an import. */
export function withGeneratedImports(code: string): string {
  if (!quotedImport.test(code) || !/\b(?:Function|eval\)?)\s*\(/.test(code)) return code;
  return code
    .replace('const globalThis = ', 'const Function = __host.generators().Function, globalThis = ')
    .replace(evalCall, (call, text: string) =>
      /^[\w$]|import/.test(text) ? `eval(__host.generators().code(${text})` : call,
    );
}

export function generatorsOf(load: Load): Generators {
  const code = (text: unknown): unknown => (typeof text === 'string' ? text.replace(importCall, '__load') : text);
  const generate = (real: Generate, args: unknown[]): object => {
    const source = String(real(...args));
    return code(source) === source ? real(...args) : real('__load', `return ${code(source)}`)(load);
  };
  const own = new Proxy(Function as unknown as Generate, {
    apply: (real, _, args) => generate(real, args),
    construct: (real, args, type): object =>
      type === own ? generate(real, args) : Reflect.construct(real, args, type),
  });
  return { Function: own, code };
}
