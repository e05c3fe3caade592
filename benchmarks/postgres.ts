/** Measures what the server of the image `postgres` costs in simulated runs, and that they leave nothing behind. */
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { assert } from '../src/base/assert.ts';
import { stress } from '../src/lab.ts';
import { postgresFolder } from '../test/support/installed-postgres.ts';
import { childProcesses, dataFolders, servers } from '../test/support/server-leftovers.ts';
import { needProgram } from './programs.ts';
import { type Figure, medianOf } from './statistics.ts';

const transactionsPerSecond = 5;
/** USER_HZ is 100 on all machines that run Node.js. */
const tickMs = 10;
let lastSeed = 0;

export async function benchPostgres(): Promise<Figure[]> {
  needPostgres();
  const serverMs = async (): Promise<number> => {
    const before = childrenCpuMs();
    await run(40);
    return childrenCpuMs() - before;
  };
  // The first run also creates the data directory.
  await serverMs();
  const name = "the server's processes in a run with 40 transactions, and a probe each second";
  return [{ name, value: await medianOf(9, serverMs), unit: 'ms of CPU time' }];
}

export async function benchPostgresMemory(): Promise<Figure[]> {
  needPostgres();
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const figures: Figure[] = [];
  for (let runs = 1; runs <= 200; runs += 1) {
    await run(2);
    if (runs % 50 !== 0) continue;
    collect();
    const { heapUsed, rss } = process.memoryUsage();
    const counts = {
      'MB of live heap': heapUsed / 1e6,
      'MB resident': rss / 1e6,
      descriptors: readdirSync('/proc/self/fd').length,
      'child processes': childProcesses().length,
      'data directories': dataFolders().length,
    };
    figures.push(...Object.entries(counts).map(([unit, value]) => ({ name: `after ${runs} runs`, value, unit })));
  }
  return figures;
}

export function needPostgres(): void {
  needProgram('postgres', postgresFolder);
  needProgram('cc');
}

async function run(transactions: number): Promise<void> {
  lastSeed += 1;
  const { deploy, session } = await import(pathToFileURL('test/external/postgres/database.mjs').href);
  let query: (sql: string) => Promise<unknown>;
  const pay = async (): Promise<void> => {
    for (const sql of ['BEGIN', 'INSERT INTO payments DEFAULT VALUES', 'COMMIT']) await query(sql);
  };
  const verdict = await stress({
    masters: 1,
    nodes: 1,
    runtime: 'worker',
    simulated: { seed: lastSeed },
    seconds: transactions / transactionsPerSecond,
    async setup(cluster) {
      await deploy(cluster, { scripts: { 'schema.sql': 'CREATE TABLE payments (id serial PRIMARY KEY)' } });
      query = await session();
    },
    workloads: [{ rate: transactionsPerSecond, run: pay }],
  });
  assert(verdict.ok && (verdict.workloads[0]?.outcomes.done?.count ?? 0) >= 0.95 * transactions, verdict.text);
  // The time of a process counts once its parent has waited for it.
  while (servers().length > 0) await sleep(1);
}

/** Reads `cutime` and `cstime` of proc(5). */
export function childrenCpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
  return (Number(fields[13]) + Number(fields[14])) * tickMs;
}
