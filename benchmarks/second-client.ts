/**
 * The second client of the benchmark `loads`, in a process of its own. It reads its target from the first line of its
 * input, prints a line when it is connected, and writes until its input ends. Then it prints its longest write in ms.
 */
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { Clients } from '../test/support/cases/loads/clients.ts';

const pauseMs = 10;
const lines = createInterface(process.stdin)[Symbol.asyncIterator]();
const writers = new Clients(JSON.parse((await lines.next()).value ?? '')).writers();
for (const write of writers) await write();
process.stdout.write('connected\n');
const state = { isOver: false, longestMs: 0 };
void lines.next().then(() => (state.isOver = true));

async function keepWriting(write: () => Promise<void>): Promise<void> {
  while (!state.isOver) {
    const startMs = performance.now();
    await write();
    state.longestMs = Math.max(state.longestMs, performance.now() - startMs);
    await delay(pauseMs);
  }
}

await Promise.all(writers.map(keepWriting));
process.stdout.write(`${state.longestMs.toFixed(0)}\n`, () => process.exit());
