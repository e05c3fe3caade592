/** Wrong arguments of the lab are refused before anything runs, and found failures are never lost. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { NEVER } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import { asTyped } from '../../../src/cli/typed-command.ts';
import { replayAdvice } from '../../../src/lab/engine/core/failure.ts';
import { writeFailure } from '../../../src/lab/engine/failure-file.ts';
import type { FailedTrial } from '../../../src/lab/engine/reduce.ts';
import * as lab from '../../../src/lab.ts';

const { always, compare, eventually, exploreCrashes, fuzz, measureFailover, replay, score, shrink, stress } =
  lab as unknown as Record<keyof typeof lab, (...args: unknown[]) => unknown>;
const nothing = (): void => {};

test.each<readonly [() => unknown, string]>([
  [() => stress(), 'the options must be an object'],
  [() => stress({ workloads: ['counters'], secnds: 1 }), 'unknown option secnds; the options are workloads, seconds'],
  [() => stress({ workloads: [{ run: 'counters', client: 2 }] }), 'unknown option workloads[0].client'],
  [() => stress({ workloads: ['constructor'] }), 'unknown workload "constructor"'],
  [() => stress({ workloads: ['counters'], seconds: '5' }), 'seconds must be a finite number above 0, not "5"'],
  [() => fuzz(5), 'module must be a path, a URL or null, not 5'],
  [() => fuzz(null, { threads: 0 }), 'threads must be an integer from 1'],
  [() => score({ seed: 3 }), 'unknown option seed'],
  [() => replay(), 'file must be the path of a failure file'],
  [() => exploreCrashes(), 'the options must be an object'],
  [() => exploreCrashes({ controller: nothing, scenario: nothing }), 'check must be a function'],
  [() => exploreCrashes({ program: 'manager', scenario: [] }), 'program must be a list'],
  [() => measureFailover({ faults: ['kil'] }), 'faults[0] must be one of kill, pause, partition'],
  [() => measureFailover({ masters: 3 }), 'masters must be a list'],
  [() => compare(null), 'designs must be designs by name'],
  [() => compare({ three: { masers: 3 } }), 'unknown option designs["three"].masers'],
  [() => compare({ three: {} }, { regions: { roundTrip: {} } }), 'unknown option regions.roundTrip'],
  [() => compare({ name: 'a', cluster: {} }, { name: 'b' }), 'other.cluster must be an object'],
  [() => shrink({ steps: [] }), 'fails must be a function'],
  [() => always([], nothing), 'stream$ must be an Observable'],
  [() => eventually(NEVER, nothing, { witin: 5 }), 'unknown option deadline.witin'],
])('%s', async (call, message) => {
  await expect((async () => call())()).rejects.toMatchObject({
    name: expect.stringMatching(/^(ClusterOptions|Argument)Error$/),
    message: expect.stringContaining(message),
  });
});

test('a failure is written to a new folder, or to a temporary one if its own cannot be made', () => {
  const folder = mkdtempSync(join(tmpdir(), 'lab-calls-'));
  const failure = { trial: { module: null }, violation: {} } as FailedTrial;
  const wanted = join(folder, 'new/failure.json');
  expect(writeFailure(wanted, failure)).toBe(wanted);
  writeFileSync(join(folder, 'taken'), '');
  const spare = writeFailure(join(folder, 'taken/failure.json'), failure);
  onTestFinished(() => {
    for (const path of [folder, dirname(spare)]) rmSync(path, { recursive: true });
  });
  expect([wanted, spare].map(existsSync)).toEqual([true, true]);
});

test('the command that replays a failure works as it is typed', () => {
  expect(asTyped(replayAdvice("-Ann's run.json"), () => 'npx threemaster', 'sh')).toBe(
    "Run it again: npx threemaster lab replay './-Ann'\\''s run.json'",
  );
});
