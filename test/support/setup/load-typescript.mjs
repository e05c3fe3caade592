/** Lets this thread import TypeScript. From version 24, Node.js does that by itself. */
import { register } from 'node:module';

// Vitest runs this file again for each test file of a process.
const isRegistered = Symbol.for('threemaster.loadsTypeScript');
if (Number.parseInt(process.versions.node, 10) < 24 && !(isRegistered in process)) {
  Object.assign(process, { [isRegistered]: true });
  process.setSourceMapsEnabled(true);
  register('./typescript-hooks.mjs', import.meta.url);
}
