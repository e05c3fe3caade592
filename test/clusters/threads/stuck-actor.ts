/** An actor that blocks its thread in native code for as long as a folder exists. */
import { execFileSync } from 'node:child_process';
import { defineActor } from 'threemaster';

const waiter = `
  const fs = require('node:fs');
  const [folder] = process.argv.slice(1);
  fs.writeFileSync(folder + '/blocked', '');
  setInterval(() => fs.existsSync(folder) || process.exit(), 20);`;

export const stuck = defineActor(import.meta.url, () => ({
  tells: { block: (folder: string) => void execFileSync(process.execPath, ['-e', waiter, folder]) },
  asks: { ping: () => 'pong' },
}));

export const parent = defineActor(import.meta.url, ({ spawn }) => ({
  asks: { spawn: () => spawn('busy', stuck, { thread: 'pool' }) },
}));
