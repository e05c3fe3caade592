// A log on disk with group commit. Recovery stops at the first record that is incomplete.
// Bug: recovery leaves the torn bytes in the file, so the next recovery loses all that was appended after them.
import { open } from 'node:fs/promises';
import { hasBug, replay, serve, sync } from './serving.mjs';

const file = await open('/data/log', 'a+');
const records = [];
const validBytes = replay(await file.readFile('utf8'), (record) => records.push(record));
if (!hasBug) await file.truncate(validBytes);
await file.sync();
sync('/data');

let waiting = [];
let isFlushing = false;

async function flush() {
  isFlushing = true;
  while (waiting.length > 0) {
    const batch = waiting;
    waiting = [];
    await file.appendFile(batch.map(({ record }) => `${JSON.stringify(record)}\n`).join(''));
    await file.sync();
    for (const { record, resolve } of batch) {
      records.push(record);
      resolve(true);
    }
  }
  isFlushing = false;
}

serve({
  '/append': (record) =>
    new Promise((resolve) => {
      waiting.push({ record, resolve });
      if (!isFlushing) flush();
    }),
  '/ids': () => records.map(({ id }) => id),
});
