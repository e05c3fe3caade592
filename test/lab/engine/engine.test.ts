/** The loop of all searches, and the files of failures. */
import { expect, test } from 'vitest';
import { describeKinds, planOfEnteredFault } from '../../../src/cluster/faults/core/entered-fault.ts';
import { faultNames } from '../../../src/cluster/faults/core/kinds.ts';
import { listed } from '../../../src/lab/engine/core/generator.ts';
import { runEach, search } from '../../../src/lab/engine/search.ts';

async function after<T>(turns: number, value: T): Promise<T> {
  for (let turn = 0; turn < turns; turn += 1) await Promise.resolve();
  return value;
}

test('trials run side by side, and their results keep their order', async () => {
  const ended: number[] = [];
  const options = { threads: 2, onResult: (turns: number) => ended.push(turns) };
  expect(await runEach([90, 1, 2], (turns) => after(turns, -turns), options)).toEqual([-90, -1, -2]);
  expect(ended).toEqual([1, 2, 90]);
});

test('a generator without a trial is asked again when a running one has ended', async () => {
  const waiting = [1];
  const ran: number[] = [];
  const generator = {
    next: () => waiting.pop() ?? null,
    learn: (trial: number) => trial < 3 && waiting.push(trial + 1),
  };
  await search(generator, async (trial) => ran.push(trial), { threads: 4 });
  expect(ran).toEqual([1, 2, 3]);
});

test('a search ends at its limits, and at the first error', async () => {
  expect(await runEach([1, 2, 3], async (trial) => trial, { runsMax: 2 })).toEqual([1, 2]);
  const interrupt = new AbortController();
  const run = async (trial: number) => (trial === 2 ? interrupt.abort() : trial);
  expect(await runEach([1, 2, 3], run, { signal: interrupt.signal })).toEqual([1]);
  await expect(
    search(listed([1, 2]), (trial) => Promise.reject(new Error(`${trial}`)), { threads: 2 }),
  ).rejects.toThrow('1');
  const begun: number[] = [];
  const failsSecond = async (trial: number) => {
    if (begun.push(trial) === 2) throw new Error('second');
  };
  await expect(search(listed([1, 2, 3]), failsSecond, { threads: 1 })).rejects.toThrow('second');
  expect(begun).toEqual([1, 2]);
});

test.each([
  ['master-0 master-1,master-2', ['master-0', ['master-1', 'master-2']]],
  ['master-0, node-0 master-1', [['master-0', 'node-0'], 'master-1']],
  ['master-0 | master-1, master-2', ['master-0', ['master-1', 'master-2']]],
  ['leader|random node', ['leader', 'random node']],
  ['[master-0, [master-1, master-2]]', ['master-0', ['master-1', 'master-2']]],
])('a partition can be entered as %s', (target, partition) => {
  expect(planOfEnteredFault({ kind: 'partition', target, fields: ['for=1s'] }).steps).toEqual([
    { partition, for: '1s' },
  ]);
});

test('each kind of fault has a text form', () => {
  expect(describeKinds().map(({ name }) => name)).toEqual(faultNames);
  expect(
    planOfEnteredFault({ kind: 'delay', target: 'random node', fields: ['by=[1ms, 9ms]', 'for=3s', 'oneWay=true'] }),
  ).toEqual({
    steps: [{ delay: 'random node', by: ['1ms', '9ms'], for: '3s', oneWay: true }],
  });
  expect(planOfEnteredFault({ kind: 'addMasters', target: '2', fields: [] }).steps).toEqual([{ addMasters: 2 }]);
  expect(() => planOfEnteredFault({ kind: 'kill', target: 'leader', fields: ['3s'] })).toThrow('fields such as for=3s');
  expect(() => planOfEnteredFault({ kind: 'burn', target: 'leader', fields: [] })).toThrow(
    'exactly one of the faults kill, pause',
  );
});
