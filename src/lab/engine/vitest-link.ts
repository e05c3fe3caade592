/**
 * Lets `threemaster lab replay` rerun a failure of a `fuzzTest`, whose code only Vitest can load. This is the side that
 * runs in the Vitest worker, and `vitest-runner.ts` is the other side. The worker connects to a loopback port and sends
 * a token first. After that, each line is a trial (one test run) to execute, or the result of the last one.
 */
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { deserialize, serialize } from 'node:v8';
import { holdGlobals } from '../../platform/nodejs/scopes/simulated-globals.ts';
import { attempt } from '../common/attempt.ts';
import { recordTrial, type TrialTask } from './recorded-trial.ts';
import type { TrialObserver } from './run-trial.ts';

export function lineOf(value: unknown): string {
  return `${serialize(value).toString('base64')}\n`;
}

export function parseLine<Value>(line: string): Value {
  return deserialize(Buffer.from(line, 'base64')) as Value;
}

/** Runs the trials that `replay` sends, until it closes the connection. `address` is its port and its token. */
export async function serveTrials(address: string, makeTest: TrialObserver['makeTest']): Promise<void> {
  const [port, token] = address.split(' ');
  const socket = connect(Number(port), '127.0.0.1');
  const release = holdGlobals();
  try {
    socket.write(`${token}\n`);
    for await (const line of createInterface({ input: socket }))
      socket.write(lineOf(await attempt(() => recordTrial(parseLine<TrialTask>(line), makeTest))));
  } finally {
    release();
    socket.destroy();
  }
}
