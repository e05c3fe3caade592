// Hunts in the built package of the working directory, until the first failure or until the CPU time is used up.
// Prints what happened as one word, and the number of runs.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const { hunt } = await import(pathToFileURL(resolve('dist/lab.js')).href);
const cpuSecondsMax = Number(process.argv[2]);
let runs = 0;

function end(outcome) {
  console.log(`${outcome} ${runs}`);
  process.exit();
}

function onProgress(figures) {
  runs = figures.runs;
  if (figures.failures > 0) end('violation');
  if (figures.endless > 0) end('endless');
}

setInterval(() => {
  const { user, system } = process.cpuUsage();
  if ((user + system) / 1e6 > cpuSecondsMax) end('missed');
}, 200);
await hunt(null, { minutes: 600, threads: 1, onProgress }).catch((error) => {
  console.error(error.message);
  end('error');
});
