/**
 * Sends load to an HTTPS server with `h2load`, which needs a fifth of the CPU time of a Node.js client. It uses
 * HTTP/1.1, and each connection sends its next request when it has the response. Linux only, because the CPU time of
 * the server comes from /proc.
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ApiAddress } from './api-client.ts';
import { needProgram } from './programs.ts';
import { quantile } from './statistics.ts';

export interface Server extends ApiAddress {
  /** All processes that work on its requests. */
  readonly pids: readonly number[];
}

export interface Load {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  readonly connections: number;
  /** Either one path that gets all requests, or paths that get one request each. */
  readonly target: { readonly path: string; readonly requests: number } | { readonly paths: readonly string[] };
  readonly body?: object;
}

export interface LoadResult {
  readonly perSecond: number;
  /** The server's CPU time per request. */
  readonly processorUs: number;
  readonly medianMs: number;
  readonly p99Ms: number;
}

/** The work of one h2load process. */
interface Share {
  readonly connections: number;
  readonly requests: number;
  readonly paths: readonly string[];
}

interface LoggedRequest {
  readonly startUs: number;
  readonly status: number;
  readonly durationUs: number;
}

const run = promisify(execFile);
/** The unit of the times in /proc. */
const tickUs = 10_000;

/** Rejects unless every request has succeeded, because failures can be faster than real work. */
export async function sendLoad(server: Server, load: Load): Promise<LoadResult> {
  const shares = sharesOf(load);
  const expected = shares.reduce((sum, { requests }) => sum + requests, 0);
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-load-'));
  try {
    const flags = await commonFlags(server, load, folder);
    const beforeUs = processorUsOf(server);
    const log = await runShares(shares, flags, folder);
    const processorUs = (processorUsOf(server) - beforeUs) / expected;
    const failed = log.filter(({ status }) => status < 200 || status > 299);
    if (failed.length > 0 || log.length !== expected) {
      const statuses = [...new Set(failed.map(({ status }) => status))].join(', ') || 'none';
      const succeeded = log.length - failed.length;
      throw new Error(`${succeeded} of ${expected} ${load.method} requests succeeded; other statuses: ${statuses}`);
    }
    const firstUs = Math.min(...log.map(({ startUs }) => startUs));
    const lastUs = Math.max(...log.map(({ startUs, durationUs }) => startUs + durationUs));
    const durationsMs = log.map(({ durationUs }) => durationUs / 1_000);
    return {
      perSecond: (expected / (lastUs - firstUs)) * 1e6,
      processorUs,
      medianMs: quantile(durationsMs, 0.5),
      p99Ms: quantile(durationsMs, 0.99),
    };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** All connections of one h2load request the same paths, so different paths need a process for each connection. */
function sharesOf({ connections, target }: Load): Share[] {
  if ('path' in target) return [{ connections, requests: target.requests, paths: [target.path] }];
  return Array.from({ length: connections }, (_, connection) => {
    const paths = target.paths.filter((_path, index) => index % connections === connection);
    return { connections: 1, requests: paths.length, paths };
  });
}

async function commonFlags({ url, token }: Server, { method, body }: Load, folder: string): Promise<string[]> {
  const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  const headers = [`:method: ${method}`, `authorization: Bearer ${token}`, 'accept: application/json'];
  // With a choice of groups, Node.js follows the machine's OpenSSL configuration and Go does not.
  const flags = ['--h1', '--groups=X25519', `--base-uri=${url}`, '--connection-inactivity-timeout=60'];
  flags.push(...headers.map((header) => `--header=${header}`));
  if (body === undefined) return flags;
  const file = join(folder, 'body.json');
  await writeFile(file, JSON.stringify(body));
  return [...flags, `--header=content-type: ${type}`, `--data=${file}`];
}

async function runShares(shares: readonly Share[], flags: readonly string[], folder: string): Promise<LoggedRequest[]> {
  const clients = shares.map(({ connections, requests, paths }, index) => {
    const logFile = join(folder, `${index}.log`);
    const own = [`--clients=${connections}`, `--requests=${requests}`, `--log-file=${logFile}`, '--input-file=-'];
    return { paths, logFile, exited: run(needProgram('h2load'), [...flags, ...own]) };
  });
  // The processes wait for their paths, so that they begin together.
  for (const { paths, exited } of clients) exited.child.stdin?.end(`${paths.join('\n')}\n`);
  await Promise.all(clients.map(({ exited }) => exited));
  const logs = await Promise.all(clients.map(({ logFile }) => readFile(logFile, 'utf8')));
  return (logs.join('').match(/.+/g) ?? []).map((line) => {
    const [startUs = 0, status = 0, durationUs = 0] = line.split('\t').map(Number);
    return { startUs, status, durationUs };
  });
}

/** Returns the sum of `utime` and `stime`, the fields 14 and 15 in proc_pid_stat(5), for all processes. */
export function processorUsOf({ pids }: Pick<Server, 'pids'>): number {
  return pids.reduce((sum, pid) => {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fromThirdField = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return sum + (Number(fromThirdField[11]) + Number(fromThirdField[12])) * tickUs;
  }, 0);
}
