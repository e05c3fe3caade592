/** The record of the benchmark `user-bugs`: how it is merged, compared and shown. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { differenceText, readRecord, record, type SearchResult } from '../../../benchmarks/user-bugs-record.ts';
import { userBugRows } from '../../../scripts/user-bugs-table.ts';

function search(program: string, seed: number, runs: number, more = {}): SearchResult {
  return { program, seed, runs, isFound: true, ...more };
}

test('a result replaces its own row, and waits for a process that is recording', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'record-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'record.tsv');
  writeFileSync(path, 'header\nb\t1\t5\tfound\n');
  mkdirSync(`${path}.lock`);
  const missed = search('b', 1, 100, { isFound: false });
  const waiting = record(missed, path);
  expect(readRecord(path)).toEqual([search('b', 1, 5)]);
  writeFileSync(path, 'header\nb\t1\t5\tfound\nb\t2\t6\tfound\n');
  rmSync(`${path}.lock`, { recursive: true });
  await waiting;
  await record(search('a', 1, 7), path);
  expect(readRecord(path)).toEqual([search('a', 1, 7), missed, search('b', 2, 6)]);
});

test('a miss, another run and a search without a row differ from the record', () => {
  const recorded = [search('a', 1, 100), search('a', 2, 5), search('b', 1, 5)];
  const same = search('b', 1, 5);
  expect(differenceText([same], recorded)).toBeNull();
  const results = [search('a', 1, 100, { isFound: false }), search('a', 2, 4), same, search('c', 1, 5)];
  const lines = differenceText(results, recorded)?.split('\n') ?? [];
  expect(lines.slice(1, -2)).toEqual([
    '  a, seed 1: missed in 100 runs; recorded: found in run 100',
    '  a, seed 2: found in run 4; recorded: found in run 5',
    '  c, seed 1: found in run 5; recorded: nothing',
  ]);
  expect(lines.at(-1)).toMatch(/USER_BUGS_RECORD=write .* user-bugs a c$/);
});

test('the table has each program once, with its misses', () => {
  const missed = search('a', 2, 100, { isFound: false });
  expect(userBugRows([search('a', 1, 3), missed, search('b', 1, 4), search('c', 1, 5), search('d', 1, 6)])).toEqual([
    ['a', '3, **>100**', 'c', '5', '', ''],
    ['b', '4', 'd', '6', '', ''],
  ]);
});
