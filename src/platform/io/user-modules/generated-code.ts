/**
 * Lets `import()` work in the code that a file passes to `Function` or `eval`. Node.js calls back for such an import
 * only with a flag, so the code is changed to call the loader of the file, as the file's own imports are.
 */

type Load = (specifier: unknown) => Promise<unknown>;
type Generate = (...args: unknown[]) => (...args: unknown[]) => object;

/** The members of `__host` that `withGeneratedImports` refers to. */
export interface Generators {
  readonly Function: unknown;
  readonly code: (code: unknown) => unknown;
}

/** The real imports of a compiled file are gone, so this is one in a string. */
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
