/** The options of esbuild for the bundles that run on Node.js. */
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import type { BuildOptions } from 'esbuild';
import { requiredBuiltins } from './required-builtins.ts';

/** Node.js prints the line of an uncaught error before its message. Without a limit, a file can be a single line. */
export const lineMax = 200;

export const rxjsFolder = resolve(createRequire(import.meta.url).resolve('rxjs/package.json'), '..');

/**
 * By default, msgpackr loads a native addon in each thread. That takes 10 ms, and only speeds up long lists of strings.
 */
export const msgpackrFiles = resolve(createRequire(import.meta.url).resolve('msgpackr'), '../../index.js');

export const common: BuildOptions = {
  bundle: true,
  platform: 'node',
  target: 'node26',
  sourcemap: true,
  logLevel: 'warning',
  // The ES module build of RxJS supports tree shaking. By default, the CommonJS build would be used for Node.js.
  alias: { rxjs: join(rxjsFolder, 'dist/esm/index.js'), msgpackr: msgpackrFiles },
  // Piscina finds its own worker in its folder, so it is not bundled. It is loaded only when it is needed. No service
  // of ours needs the loader of proto files.
  external: ['@napi-rs/nice', 'piscina', '@grpc/proto-loader'],
};

export const asModule: BuildOptions = {
  ...common,
  format: 'esm',
  plugins: [requiredBuiltins],
  // CommonJS packages expect `require`, which ES modules do not have.
  banner: {
    js: "import { createRequire as makeRequire } from 'node:module'; const require = makeRequire(import.meta.url);",
  },
};

const bundleUrl = "const bundleUrl = require('node:url').pathToFileURL(__filename).href;";
export const asScript: BuildOptions = {
  ...common,
  format: 'cjs',
  outExtension: { '.js': '.cjs' },
  define: { 'import.meta.url': 'bundleUrl' },
  banner: { js: bundleUrl },
};
