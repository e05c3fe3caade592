/**
 * Bundles the functions of RxJS, but not its classes. So the Observables of a bundle are instances of the class that
 * programs import from 'rxjs', and yet few files are loaded: `import 'rxjs'` loads 220, which takes longer than the rest
 * of this package.
 */
import { dirname, join, relative, resolve } from 'node:path';
import type { Plugin } from 'esbuild';

const namespace = 'rxjs-class';
const classFile =
  /^\..*\/(?:Observable|Subject|BehaviorSubject|ReplaySubject|AsyncSubject|Subscriber|Subscription|[A-Z]\w+Error)$/;

/** `folder` is that of the package RxJS. */
export function sharedRxjs(folder: string): Plugin {
  const modules = join(folder, 'dist/esm');
  return {
    name: 'shared-rxjs',
    setup: (build) => {
      build.onResolve({ filter: /^rxjs$/ }, () => ({ path: join(modules, 'index.js'), sideEffects: false }));
      build.onResolve({ filter: classFile }, ({ path, importer }) =>
        importer.startsWith(modules)
          ? {
              path: relative(modules, resolve(dirname(importer), path)).replaceAll('\\', '/'),
              namespace,
              sideEffects: false,
            }
          : null,
      );
      build.onLoad({ filter: /.*/, namespace }, ({ path }) => ({
        contents: `module.exports = require('rxjs/${path}');`,
      }));
    },
  };
}
