/** The message when the only master of a cluster cannot start. */
import { expect, test } from 'vitest';
import { Refusals } from '../../src/cluster/membership/refusals.ts';
import { refusalMessage, stopMessage } from '../../src/store/protocol/store.ts';

const refusal = { file: '/data/master-0/segment-0000000002.log', reason: 'the log is damaged at byte 812' };
const remedy = `the store of master-0 does not start: ${refusal.file}: ${refusal.reason}. Nothing was changed. You can restore a backup with \`threemaster snapshot restore\`, or use a copy of the whole data directory. Both lack the later writes`;
const command = 'threemaster start --name lab --cut-damaged-log';

test.each([
  [null, ''],
  [
    { keptIndex: 90, lostEntries: 0 },
    `. Or continue with what can be salvaged (every known entry of the log, up to 90; a missing or truncated file can have had more): ${command}`,
  ],
  [
    { keptIndex: 90, lostEntries: 1 },
    `. Or continue with what can be salvaged (the log up to entry 90; at least 1 later entry is lost): ${command}`,
  ],
  [
    { keptIndex: 90, lostEntries: 7 },
    `. Or continue with what can be salvaged (the log up to entry 90; at least 7 later entries are lost): ${command}`,
  ],
])('a failed start suggests a remedy with %j left of the log', async (remains, choice) => {
  const refusals = new Refusals('lab', { replicas: () => ['master-0'] } as never);
  const started = refusals.failIfUnstartable(() => new Promise(() => {}));
  const fields = { ...refusal, remains };
  refusals.take({ actor: 'master-0/store', message: refusalMessage, fields } as never);
  await expect(started).rejects.toMatchObject({ name: 'ClusterOptionsError', message: `${remedy}${choice}` });
  expect(refusals.advice()).toEqual([`${remedy}${choice}`]);
});

test('a store that has stopped because of its disk says why, until it is started again', () => {
  const refusals = new Refusals('lab', { replicas: () => ['master-0', 'master-1', 'master-2'] } as never);
  const fields = { error: 'ENOENT: no such file or directory' };
  expect(refusals.take({ actor: 'master-1/store', message: stopMessage, fields } as never)).toBe(false);
  expect(refusals.advice()).toEqual([
    `the store of master-1 has stopped, because its disk has failed: ${fields.error}. When the disk works again: threemaster restart master-1 --name lab`,
  ]);
  refusals.forget('master-1');
  expect(refusals.advice()).toEqual([]);
});

const stopOf = (master) => ({ actor: `${master}/store`, message: stopMessage, fields: { error: 'EIO' } }) as never;

test.each(['before', 'during'])('a start fails if the only store stops %s the wait', async (when) => {
  const refusals = new Refusals('lab', { replicas: () => ['master-0'] } as never);
  if (when === 'before') refusals.take(stopOf('master-0'));
  const started = refusals.failIfUnstartable(() => new Promise(() => {}));
  if (when === 'during') refusals.take(stopOf('master-0'));
  await expect(started).rejects.toThrow('the store of master-0 has stopped, because its disk has failed: EIO');
});

test('a start goes on while the stores that have not stopped are a majority', async () => {
  const refusals = new Refusals('lab', { replicas: () => ['master-0', 'master-1', 'master-2'] } as never);
  refusals.take(stopOf('master-1'));
  const start = () => new Promise((resolve) => setImmediate(resolve, 'started'));
  await expect(refusals.failIfUnstartable(start)).resolves.toBe('started');
  refusals.take(stopOf('master-2'));
  await expect(refusals.failIfUnstartable(start)).rejects.toThrow(/master-1 has stopped.*master-2 has stopped/);
});
