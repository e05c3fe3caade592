/**
 * Goal: every damaged byte in a file with the identity of a cluster is detected and gives a clear error. Method: each
 * byte is changed, in files of the current format and of earlier ones.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Home } from '../../src/cli/home.ts';
import { ClusterOptionsError } from '../../src/cluster/options/options.ts';
import { firstMemberList } from '../../src/cluster/topology/member-list.ts';
import { seedOf } from '../../src/platform/cluster/thread-backend.ts';
import { persistentFolder } from '../../src/platform/data-directory/data-folder.ts';
import { loadIdentity, makeIdentity, saveIdentity } from '../../src/platform/data-directory/identity.ts';
import { checkOptions } from './on-node.ts';

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'threemaster-kept-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** Reads the file with every `step`th of its bytes changed in turn; returns how often it was believed. */
async function believed(path: string, whole: Buffer, step: number, read: () => Promise<unknown>): Promise<number> {
  const expected = await read();
  let count = 0;
  for (let at = 0; at < whole.length; at += step) {
    const bytes = Buffer.from(whole);
    bytes[at] = (bytes[at] as number) ^ (1 << (at % 7));
    writeFileSync(path, bytes);
    const outcome = await read().catch((error: unknown) => error);
    if (outcome instanceof Error) {
      expect(outcome, `byte ${at}`).toBeInstanceOf(ClusterOptionsError);
      expect(outcome.message).toContain(`${path} is damaged`);
      expect(readFileSync(path).equals(bytes)).toBe(true);
      continue;
    }
    // White space may change without harm, and so may the name of the checksum.
    expect(outcome, `byte ${at}`).toMatchObject(expected as object);
    count += 1;
  }
  return count;
}

test('an identity with a changed byte is refused, and left as it is', async () => {
  await saveIdentity(folder, await makeIdentity());
  const path = join(folder, 'identity.json');
  const whole = readFileSync(path);
  expect(await believed(path, whole, 5, () => loadIdentity(folder))).toBeLessThan(whole.length / 20);
});

test('the certificates of an identity without a checksum are checked by themselves', async () => {
  const identity = await makeIdentity();
  const path = join(folder, 'identity.json');
  writeFileSync(path, JSON.stringify(identity));
  expect(await loadIdentity(folder)).toEqual(identity);
  const { authority, ...others } = identity.certificates;
  const middle = Math.floor(authority.length / 2);
  const changed = authority.slice(0, middle) + (authority[middle] === 'A' ? 'B' : 'A') + authority.slice(middle + 1);
  writeFileSync(path, JSON.stringify({ ...identity, certificates: { ...others, authority: changed } }));
  await expect(loadIdentity(folder)).rejects.toThrow(`${path} is damaged: its certificates and keys do not match`);
});

test('a cluster file with a changed byte is refused, and no log is removed', async () => {
  const founded = await persistentFolder(folder);
  await founded.saveRoster(firstMemberList(3));
  await founded.cleanUp();
  mkdirSync(join(folder, 'master-0'));
  const log = join(folder, 'master-0', 'log');
  writeFileSync(log, 'entries');
  const path = join(folder, 'cluster.json');
  const read = async (): Promise<unknown> => {
    const { clusterId, roster, isExisting, cleanUp } = await persistentFolder(folder);
    await cleanUp();
    return { clusterId, roster, isExisting };
  };
  const whole = readFileSync(path);
  // Each look at the directory takes and frees its lock.
  expect(await believed(path, whole, 11, read)).toBeLessThan(whole.length / 22);
  expect(readFileSync(log, 'utf8')).toBe('entries');
});

test('a truncated cluster record is reported with a remedy', async () => {
  const home = new Home({ THREEMASTER_HOME: folder });
  const options = { masters: 1, nodes: 1, profile: 'fast', dataDirectory: null, kubeconfigFile: null } as const;
  await home.write('lab', { options, running: null });
  expect(await home.read('lab')).toEqual({ options, running: null });
  const path = join(folder, 'lab', 'record.json');
  writeFileSync(path, readFileSync(path).subarray(0, 30));
  await expect(home.read('lab')).rejects.toThrow(
    `${path} is damaged: expected a JSON object. Nothing was changed. Remove it`,
  );
});

test('each restart of a seeded cluster generates different names, and the first start follows the seed', async () => {
  const options = checkOptions({ seed: 5 });
  const seeds: number[] = [];
  for (let start = 1; start <= 3; start += 1) {
    const data = await persistentFolder(folder);
    if (start === 1) await data.saveRoster(firstMemberList(1));
    seeds.push(seedOf(options, data));
    await data.cleanUp();
  }
  expect(seeds[0]).toBe(5);
  expect(new Set(seeds).size).toBe(3);
});
