/** When replicas that do not run make a start fail, and with which message. */
import { describe, expect, test } from 'vitest';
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
  describe.each(['learner', 'joining'])('and the last master is %s', (role) => {
    async function start(masters, absent) {
      const roster = rosterOf(masters, role === 'learner' ? 1 : 0);
      if (role === 'joining') await roster.set(`master-${masters - 1}`, 'joining');
      const refusals = new Refusals('lab', roster);
      refusals.take(reportOf(absent));
      return refusals.failIfUnstartable(() => new Promise((resolve) => setImmediate(resolve, 'started')));
    }

    test('the only voter starts without that master', async () => {
      await expect(start(2, 'master-1')).resolves.toBe('started');
    });

    test('that master does not make up for one of two voters', async () => {
      await expect(start(3, 'master-0')).rejects.toThrow('the store of master-0');
    });
  });
});
