/* oxlint-disable no-eval, no-new-func */
/** Each way to hide an import from a compiler must lead to the modules of this process. */
const code = 'import("./tools.mjs")';

module.exports = async () => {
  const own = await import('./tools.mjs');
  const loaded = await Promise.all([
    new Function('name', 'return import(name)')('./tools.mjs'),
    Function(`return ${code}`)(),
    eval('import("./tools.mjs")'),
    eval(code),
  ]);
  const os = await (0, eval)("import('node:os')");
  return [loaded.map(({ codeOf }) => codeOf === own.codeOf), os.hostname() === require('node:os').hostname()];
};
