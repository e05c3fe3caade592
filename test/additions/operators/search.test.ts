/** How the faults of an operator are split into shards, and when the results of a search file stay valid. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { operatorGrammar } from '../../../src/additions/operators/core/operator-fault.ts';
import { isInShard, parseShard } from '../../../src/additions/operators/core/shard.ts';
import { SearchFile } from '../../../src/additions/operators/search/search-file.ts';

test('each fault belongs to one shard, and the faults at one request to different ones', () => {
  const shardsOf = (text: string): readonly number[] =>
    [1, 2, 3, 4].filter((index) => operatorGrammar.parse(text).every((fault) => isInShard(fault, { index, count: 4 })));
  const kinds = ['crash after', 'refusal of', 'lost answer to', 'crash before'];
  expect(kinds.flatMap((kind) => shardsOf(`${kind} create secrets default/a in step 1`)).toSorted()).toEqual([
    1, 2, 3, 4,
  ]);
  for (const text of ['old cache of pods after step 2', 'kill leader before step 1'])
    expect(shardsOf(text)).toHaveLength(1);
  expect(['2/4', '0/4', '5/4', '1', ''].map(parseShard)).toEqual([{ index: 2, count: 4 }, null, null, null, null]);
});

let folder = '';

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true, force: true });
});

/** Writes a search file with one result, makes a change, and reads the file as a later search does. */
function resumed(change: (write: (name: string, text: string) => void) => object | void, result: object = {}) {
  folder = mkdtempSync(join(tmpdir(), 'search-file-'));
  for (const name of ['project/package', 'shared']) mkdirSync(join(folder, name), { recursive: true });
  vi.spyOn(process, 'cwd').mockReturnValue(join(folder, 'project'));
  const write = (name: string, text: string): void => writeFileSync(join(folder, 'project', name), text);
  write('main.mjs', "import '../shared/rule.mjs'; read('rules.yaml'); append('starts.log');");
  for (const name of ['../shared/rule.mjs', 'rules.yaml', 'starts.log', 'package/rule.py', 'step.sh']) write(name, '');
  const scenario = [{ action: { command: 'sh step.sh' }, conditions: [] }];
  const setup = { program: [join(folder, 'project/main.mjs')], programs: {}, manifests: [], scenario };
  const open = (changed: object | void) =>
    new SearchFile(join(folder, 'search.jsonl'), { ...setup, ...changed } as never, {} as never, null);
  open().begin([{ faults: 'a', failed: 0, ...result } as never]);
  return open(change(write)).read();
}

test('results are taken over if only logs have changed', () => {
  expect(resumed((write) => write('starts.log', 'x'))).toMatchObject({ results: [{ isResumed: true }], notes: [] });
});

test.each([{ failed: 1 }, { excuses: ['noise'] }])('a result with %j is not taken over', (result) => {
  expect(resumed(() => {}, result).results).toEqual([]);
});

test.each(['../shared/rule.mjs', 'rules.yaml', 'package/rule.py', 'step.sh'])(
  'a change of %s discards saved results',
  (name) => {
    expect(resumed((write) => write(name, 'x'))).toEqual({ results: [], notes: [expect.stringContaining(join(name))] });
  },
);

test.each([
  ['the options', { isolate: true }],
  ['a Secret', { manifests: [{ kind: 'Secret', stringData: { mode: 'fast' } }] }],
])('a change of %s discards saved results', (name, changed) => {
  expect(resumed(() => changed)).toEqual({ results: [], notes: [expect.stringContaining(name)] });
});

test.each([/(?<=Threemaster":")[^"]*/, /,"inputs".*(?=\}\n)/])('a file of another version starts over: %s', (part) => {
  const { results, notes } = resumed(() => {
    const path = join(folder, 'search.jsonl');
    writeFileSync(path, readFileSync(path, 'utf8').replace(part, ''));
  });
  expect([results, notes]).toEqual([[], [expect.stringContaining('the version of Threemaster')]]);
});
