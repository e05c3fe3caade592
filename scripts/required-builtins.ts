/**
 * Loads the modules of Node.js with `require`, also in ES modules. An import reads all exports, and some of them load
 * more code: `node:http` loads all of `fetch`. That costs each thread 4 MB.
 */
import type { Plugin } from 'esbuild';

const namespace = 'builtin';

export const requiredBuiltins: Plugin = {
  name: 'required-builtins',
  setup: (build) => {
    build.onResolve({ filter: /^node:/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace, sideEffects: false } : null,
    );
    build.onLoad({ filter: /.*/, namespace }, ({ path }) => ({ contents: `module.exports = require('${path}');` }));
  },
};
