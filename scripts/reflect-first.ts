/**
 * Makes tsyringe, which the library for certificates uses, load its polyfill itself. Our sources import the polyfill
 * first, but esbuild does not keep the order of imports in a chunk that several entry points share.
 */
import { readFile } from 'node:fs/promises';
import type { Plugin } from 'esbuild';

export const reflectFirst: Plugin = {
  name: 'reflect-first',
  setup(build) {
    build.onLoad({ filter: /[\\/]tsyringe[\\/]dist[\\/]cjs[\\/]index\.js$/ }, async ({ path }) => ({
      contents: `require('reflect-metadata');${await readFile(path, 'utf8')}`,
    }));
  },
};
