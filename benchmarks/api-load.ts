/**
 * Runs the load generator for the Kubernetes API. It is not a part of this repository; the variable KUBE_API_BENCH
 * contains its path.
 */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';

export interface ApiAddress {
  readonly url: string;
  readonly token: string;
}

/** The result of one operation with one number of connections. */
export interface LoadResult {
  readonly op?: string;
  readonly conc?: number;
  readonly rps?: number;
  readonly p50_ms?: number;
  readonly p99_ms?: number;
  readonly errors?: number;
  readonly watchers?: number;
}

const program = process.env['KUBE_API_BENCH'] ?? resolve('../shared/bench/kube-api-bench.mjs');

/** Returns whether the load generator exists. Prints a message if it does not. */
export function hasLoadGenerator(): boolean {
  if (existsSync(program)) return true;
  process.stdout.write(`skipped: no load generator at ${program}; set KUBE_API_BENCH\n`);
  return false;
}

/** Runs the scenarios, each operation for `seconds`. */
export async function generateLoad(
  { url, token }: ApiAddress,
  scenarios: readonly string[],
  seconds: number,
): Promise<LoadResult[]> {
  const options = [...scenarios, '--server', url, '--token', token, '--insecure', '--secs', String(seconds)];
  const generator = spawn(process.execPath, [program, ...options], { stdio: ['ignore', 'pipe', 'inherit'] });
  const results: LoadResult[] = [];
  for await (const text of createInterface({ input: generator.stdout })) results.push(JSON.parse(text) as LoadResult);
  return results;
}
