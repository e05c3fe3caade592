/**
 * A process can be killed at any time during a cluster's first start. No log with an acknowledged write is ever
 * removed.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import type { DataFolder } from '../../src/cluster/topology/data-folder.ts';
import { firstMemberList } from '../../src/cluster/topology/member-list.ts';
import { persistentFolder } from '../../src/platform/data-directory/data-folder.ts';
import { membershipOf } from '../../src/store/raft/membership.ts';
import type { ReplicaId } from '../../src/store/raft/message.ts';
import { replayLog } from '../../src/store/replica/log-replay.ts';
import { unpack } from '../support/fixtures/data-directories/directories.ts';

const folders: string[] = [];
const three = membershipOf([1, 2, 3] as ReplicaId[]);
const firstSegment = 'segment-0000000001.log';

afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

async function opened<Result>(path: string, use: (data: DataFolder) => Result | Promise<Result>): Promise<Result> {
  const data = await persistentFolder(path);
  try {
    return await use(data);
  } finally {
    await data.cleanUp();
  }
}

/** Makes the folder look as earlier versions left it when they were killed before they were ready. */
function takeBackFounding(path: string): void {
  const file = join(path, 'cluster.json');
  const { clusterId } = JSON.parse(readFileSync(file, 'utf8')) as { clusterId: string };
  writeFileSync(file, JSON.stringify({ clusterId, masters: 0, isFounded: false }));
}

function logsOf(path: string): Map<string, Buffer> {
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.log'));
  return new Map(names.toSorted().map((name) => [name.replaceAll('\\', '/'), readFileSync(join(path, name))]));
}

test('a serving cluster is marked as bootstrapped, and each master has a log', async () => {
  const path = mkdtempSync(join(tmpdir(), 'founding-'));
  folders.push(path);
  const clusterId = await opened(path, async (data) => {
    await data.found(firstMemberList(3), three);
    return data.clusterId;
  });
  for (const replica of three.voters) {
    const bytes = readFileSync(join(path, `master-${replica - 1}`, firstSegment));
    const log = replayLog({ clusterId, replica }, [{ sequence: 1, bytes }]);
    expect(log).toMatchObject({ type: 'replayed', entries: [], snapshot: { index: 1, membership: three } });
  }
  expect(await opened(path, ({ isExisting, roster }) => ({ isExisting, roster }))).toEqual({
    isExisting: true,
    roster: firstMemberList(3),
  });
});

test('a first start that was killed before bootstrap completed starts from scratch', async () => {
  const path = mkdtempSync(join(tmpdir(), 'founding-'));
  folders.push(path);
  await opened(path, (data) => data.found(firstMemberList(3), three));
  takeBackFounding(path);
  expect(await opened(path, ({ isExisting, roster }) => ({ isExisting, roster }))).toEqual({
    isExisting: false,
    roster: null,
  });
  expect(logsOf(path).size).toBe(0);
});

test('a cluster that served before it was marked as bootstrapped keeps its logs', async () => {
  const path = await unpack('three');
  folders.push(path);
  takeBackFounding(path);
  rmSync(join(path, 'master-2'), { recursive: true });
  const before = logsOf(path);
  expect(before.size).toBeGreaterThan(1);
  expect(await opened(path, ({ isExisting, roster }) => ({ isExisting, roster }))).toEqual({
    isExisting: true,
    roster: firstMemberList(3),
  });
  const after = logsOf(path);
  expect([...after.keys()].filter((name) => !before.has(name))).toEqual([`master-2/${firstSegment}`]);
  for (const [name, bytes] of before) expect(after.get(name)?.equals(bytes), name).toBe(true);
});
