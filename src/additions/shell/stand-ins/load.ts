/**
 * `threemaster/load URL`: sends requests to a URL and prints statistics every second. Options: `--rate` requests per
 * second (default: 10), `--duration` in seconds (default: until it is stopped), `--timeout` in ms (default: 1000). The
 * exit code is 1 if any request has failed.
 */
import { performance } from 'node:perf_hooks';
import { finished } from 'node:stream/promises';
import type { Container } from '../../node-pods/container/container.ts';
import { delay } from './delay.ts';
import { send } from './http-asking.ts';
import { option } from './http-serving.ts';

interface Tally {
  good: number;
  bad: number;
  readonly latenciesMs: number[];
}

/** The maximum number of simultaneous requests. Additional ones count as failed. */
const underWayMax = 256;

export async function load(container: Container): Promise<number> {
  const { args, stdout, stderr } = container;
  const target = args.find((arg) => /^https?:\/\//.test(arg)) ?? container.env['TARGET'];
  if (target === undefined) {
    stderr.write('threemaster/load: name a URL as argument or in $TARGET\n');
    return 2;
  }
  const url = new URL(target);
  const rate = Math.max(0.01, Number(option(args, 'rate') ?? 10));
  const endMs = performance.now() + Number(option(args, 'duration') ?? Number.POSITIVE_INFINITY) * 1_000;
  const timeoutMs = Number(option(args, 'timeout') ?? 1_000);
  const state = { isStopped: false, underWay: 0 };
  container.onSignal(() => (state.isStopped = true));
  let tally: Tally = { good: 0, bad: 0, latenciesMs: [] };
  let failures = 0;
  let reportedMs = performance.now();
  const tell = (): void => {
    stdout.write(`${describe(tally)}\n`);
    failures += tally.bad;
    tally = { good: 0, bad: 0, latenciesMs: [] };
  };
  for (let dueMs = performance.now(); !state.isStopped && performance.now() < endMs; dueMs += 1_000 / rate) {
    const waitMs = dueMs - performance.now();
    if (waitMs > 0) await delay(waitMs);
    const beganMs = performance.now();
    const own = tally;
    if (state.underWay >= underWayMax) own.bad += 1;
    else {
      state.underWay += 1;
      void succeeds(container, url, timeoutMs).then((isGood) => {
        state.underWay -= 1;
        own.latenciesMs.push(performance.now() - beganMs);
        if (isGood) own.good += 1;
        else own.bad += 1;
      });
    }
    if (beganMs - reportedMs < 1_000) continue;
    reportedMs = beganMs;
    tell();
  }
  for (const lastMs = performance.now() + timeoutMs; state.underWay > 0 && performance.now() < lastMs;) await delay(5);
  tell();
  return failures > 0 ? 1 : 0;
}

async function succeeds(container: Container, url: URL, timeout: number): Promise<boolean> {
  // Unlike the tools, this program keeps its connections, and lets the system choose their source address.
  const options = { headers: { Host: url.host }, timeout, agent: undefined, localAddress: undefined };
  try {
    const response = await send(container, url, options);
    await finished(response.resume());
    return (response.statusCode ?? 0) < 400;
  } catch {
    return false;
  }
}

function describe({ good, bad, latenciesMs }: Tally): string {
  const sorted = latenciesMs.toSorted((left, right) => left - right);
  const at = (share: number): string => (sorted[Math.floor(sorted.length * share)] ?? 0).toFixed(1);
  return `ok=${good} failed=${bad} p50=${at(0.5)}ms p99=${at(0.99)}ms`;
}
