/** When replicas that do not run make a start fail, and with which message. */
import { describe, expect, test } from 'vitest';
import { WaitTimeoutError } from '../../src/cluster/api/wait-timeout-error.ts';
import { Refusals } from '../../src/cluster/membership/refusals.ts';
import { firstMemberList, MemberList } from '../../src/cluster/topology/member-list.ts';
import { refusalMessage, stopMessage } from '../../src/store/protocol/store.ts';

const refusal = { file: '/data/master-0/segment-0000000002.log', reason: 'the log is damaged at byte 812' };
const remedy = `the store of master-0 does not start: ${refusal.file}: ${refusal.reason}. Nothing was changed. You can restore a backup with \`threemaster snapshot restore\`, or use a copy of the whole data directory. Both lack the later writes`;
const command = 'threemaster start --name lab --cut-damaged-log';

const rosterOf = (masters, learners = 0) => new MemberList(firstMemberList(masters, 0, learners), async () => {});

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
  const refusals = new Refusals('lab', rosterOf(1));
  const started = refusals.failIfUnstartable(() => new Promise(() => {}));
  const fields = { ...refusal, remains };
  refusals.take({ actor: 'master-0/store', message: refusalMessage, fields } as never);
  await expect(started).rejects.toMatchObject({ name: 'ClusterOptionsError', message: `${remedy}${choice}` });
  expect(refusals.advice()).toEqual([`${remedy}${choice}`]);
});

test('a store that has stopped because of its disk says why, until it is started again', () => {
  const refusals = new Refusals('lab', rosterOf(3));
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
  const refusals = new Refusals('lab', rosterOf(1));
  if (when === 'before') refusals.take(stopOf('master-0'));
  const started = refusals.failIfUnstartable(() => new Promise(() => {}));
  if (when === 'during') refusals.take(stopOf('master-0'));
  await expect(started).rejects.toThrow('the store of master-0 has stopped, because its disk has failed: EIO');
});

test('a start goes on while the stores that have not stopped are a majority', async () => {
  const refusals = new Refusals('lab', rosterOf(3));
  refusals.take(stopOf('master-1'));
  const start = () => new Promise((resolve) => setImmediate(resolve, 'started'));
  await expect(refusals.failIfUnstartable(start)).resolves.toBe('started');
  refusals.take(stopOf('master-2'));
  await expect(refusals.failIfUnstartable(start)).rejects.toThrow(/master-1 has stopped.*master-2 has stopped/);
});

const refusalOf = (master) => ({ actor: `${master}/store`, message: refusalMessage, fields: refusal }) as never;

describe.each([
  ['has a failed disk', stopOf],
  ['has a damaged log', refusalOf],
])('if a replica %s', (_cause, reportOf) => {
  const timeout = new WaitTimeoutError('a leader', 10_000, undefined);
  const succeed = () => new Promise((resolve) => setImmediate(resolve, 'started'));
  const timeOut = () => new Promise((_resolve, reject) => setImmediate(reject, timeout));

  /** Returns the refusals of a cluster whose last master has this role or phase. */
  async function refusalsOf(masters, last, absent) {
    const roster = rosterOf(masters, last === 'learner' ? 1 : 0);
    if (last !== 'learner') await roster.set(`master-${masters - 1}`, last);
    const refusals = new Refusals('lab', roster);
    refusals.take(reportOf(absent));
    return refusals;
  }

  test.each(['learner', 'joining', 'promoting', 'leaving'])('and is %s, the only voter may start', async (last) => {
    const refusals = await refusalsOf(2, last, 'master-1');
    await expect(refusals.failIfUnstartable(succeed)).resolves.toBe('started');
  });

  test('a joining master does not make up for one of two voters', async () => {
    const refusals = await refusalsOf(3, 'joining', 'master-0');
    await expect(refusals.failIfUnstartable(succeed)).rejects.toThrow('the store of master-0');
  });

  test.each(['learner', 'promoting', 'leaving'])('a %s master may make up for one of two voters', async (last) => {
    const refusals = await refusalsOf(3, last, 'master-0');
    await expect(refusals.failIfUnstartable(succeed)).resolves.toBe('started');
  });

  test('a start that times out, because the learner has no vote after all, names the cause', async () => {
    const refusals = await refusalsOf(3, 'learner', 'master-0');
    await expect(refusals.failIfUnstartable(timeOut)).rejects.toThrow('the store of master-0');
  });

  test('a start that times out with a majority keeps its error', async () => {
    const refusals = await refusalsOf(3, 'member', 'master-0');
    await expect(refusals.failIfUnstartable(timeOut)).rejects.toBe(timeout);
  });

  test('a start that fails for another reason keeps its error, even if a vote is in doubt', async () => {
    const refusals = await refusalsOf(3, 'learner', 'master-0');
    const error = new Error('the port is in use');
    await expect(refusals.failIfUnstartable(() => Promise.reject(error))).rejects.toBe(error);
  });

  test('a learner cannot make up for the only voter', async () => {
    const refusals = await refusalsOf(2, 'learner', 'master-0');
    await expect(refusals.failIfUnstartable(succeed)).rejects.toThrow('the store of master-0');
  });
});
