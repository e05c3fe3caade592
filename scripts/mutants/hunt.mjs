// Fuzzes in the built package of the working directory, until the first failure or until the CPU time is used up.
// Prints the outcome as one word, the number of runs, and the violated claim.
import { readFileSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const { fuzz } = await import(pathToFileURL(resolve('dist/lab.js')).href);
const cpuSecondsMax = Number(process.argv[2]);
let runs = 0;

function end(outcome, detail = '') {
  console.log(`${outcome} after ${runs} runs ${detail}`);
  rmSync('hunt-1.json', { force: true });
  process.exit();
}

function onProgress(figures) {
  runs = figures.runs;
  if (figures.failures > 0) end('violation', `(${JSON.parse(readFileSync('hunt-1.json', 'utf8')).violated})`);
  if (figures.endless > 0) end('endless');
}

setInterval(() => {
  const { user, system } = process.cpuUsage();
  if ((user + system) / 1e6 > cpuSecondsMax) end('missed');
}, 200);
await fuzz(null, { minutes: 600, threads: 1, onProgress }).catch(({ message }) =>
  end('error', `(${message.slice(0, 100)})`),
);
