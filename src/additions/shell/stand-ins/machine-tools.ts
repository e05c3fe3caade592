/**
 * The built-in shell's `md5sum`, `sha1sum`, `sha256sum`, `sha512sum`, `free`, `df` and `uptime`. They are separate from
 * its standard tools because they need modules of Node.js.
 */
import { createHash } from 'node:crypto';
import { statfsSync } from 'node:fs';
import { freemem, loadavg, totalmem, uptime as uptimeOf } from 'node:os';
import { optionTable, readOptions } from '../interpreter/options.ts';
import type { AsyncCall, AsyncTool } from './async-tool.ts';

const sumOptions = optionTable('c,check b,binary t,text s,status w,warn q,quiet');

/** Returns a tool such as `md5sum` for one digest algorithm. */
function sums(algorithm: string): AsyncTool {
  return async (call) => {
    const options = readOptions(call.args, sumOptions);
    const paths = options.operands.length === 0 ? ['-'] : options.operands;
    let code = 0;
    for (const path of paths) {
      try {
        if (!options.has('c')) await call.stdout.write(`${await digestOf(call, algorithm, path)}  ${path}\n`);
        else if (!(await check(call, algorithm, path, options.has('s')))) code = 1;
      } catch (error) {
        await call.stderr.write(
          `${call.name}: can't open '${path}': ${(error as Error).message.replace(/^.*: /, '')}\n`,
        );
        code = 1;
      }
    }
    return code;
  };
}

async function digestOf(call: AsyncCall, algorithm: string, path: string): Promise<string> {
  const hash = createHash(algorithm);
  if (path === '-') for (let bytes = await call.read(); bytes !== null; bytes = await call.read()) hash.update(bytes);
  else hash.update(await call.fs.readFile(path));
  return hash.digest('hex');
}

/** Compares files with the digests in a list. */
async function check(call: AsyncCall, algorithm: string, list: string, isSilent: boolean): Promise<boolean> {
  const text = list === '-' ? Buffer.from(await call.input()).toString('utf8') : await call.fs.readText(list);
  let areRight = true;
  for (const [, wanted = '', path = ''] of text.matchAll(/^([0-9a-fA-F]+) [ *](.+)$/gm)) {
    const digest = await digestOf(call, algorithm, path).catch(() => '');
    const isRight = digest === wanted.toLowerCase();
    areRight &&= isRight;
    if (!isSilent) await call.stdout.write(`${path}: ${isRight ? 'OK' : 'FAILED'}\n`);
  }
  return areRight;
}

const units: Readonly<Record<string, number>> = { b: 0, k: 1, m: 2, g: 3 };

/** Prints the memory of the machine. A container sees all of it. */
const free: AsyncTool = async ({ args, stdout }) => {
  const letter = args.map((arg) => arg.replace(/^-+/, '').charAt(0)).find((each) => each in units);
  const size = (bytes: number): string => String(Math.floor(bytes / 1024 ** (units[letter ?? 'k'] ?? 1))).padStart(12);
  const total = totalmem();
  const unused = freemem();
  const columns = ['total', 'used', 'free', 'shared', 'buff/cache', 'available']
    .map((name) => name.padStart(12))
    .join('');
  await stdout.write(
    `       ${columns}\nMem:   ${[total, total - unused, unused, 0, 0, unused].map(size).join('')}\nSwap:  ${[0, 0, 0].map(size).join('')}\n`,
  );
  return 0;
};

/** Prints the usage of the file system that contains the container's folder. */
const df: AsyncTool = async ({ args, stdout }) => {
  const { bsize, blocks, bfree, bavail } = statfsSync('/');
  const isHuman = args.some((arg) => /^-\w*h/.test(arg));
  const shown = (count: number): string =>
    isHuman ? `${((count * bsize) / 1024 ** 3).toFixed(1)}G` : String(Math.floor((count * bsize) / 1024));
  const used = blocks - bfree;
  const percent = `${Math.ceil((100 * used) / Math.max(1, used + bavail))}%`;
  const line = (cells: readonly string[]): string =>
    `${(cells[0] ?? '').padEnd(20)}${cells
      .slice(1, 5)
      .map((cell) => cell.padStart(11))
      .join('')} ${cells[5] ?? ''}\n`;
  await stdout.write(line(['Filesystem', isHuman ? 'Size' : '1K-blocks', 'Used', 'Available', 'Use%', 'Mounted on']));
  await stdout.write(line(['overlay', shown(blocks), shown(used), shown(bavail), percent, '/']));
  return 0;
};

const uptime: AsyncTool = async ({ stdout }) => {
  const minutes = Math.floor(uptimeOf() / 60);
  const days = Math.floor(minutes / 1_440);
  const hours = Math.floor(minutes / 60) % 24;
  const since = `${days > 0 ? `${days} days, ` : ''}${hours}:${String(minutes % 60).padStart(2, '0')}`;
  const load = loadavg()
    .map((each) => each.toFixed(2))
    .join(', ');
  await stdout.write(` ${new Date().toISOString().slice(11, 19)} up ${since},  load average: ${load}\n`);
  return 0;
};

export const machineTools: Readonly<Record<string, AsyncTool>> = {
  md5sum: sums('md5'),
  sha1sum: sums('sha1'),
  sha256sum: sums('sha256'),
  sha512sum: sums('sha512'),
  free,
  df,
  uptime,
};
