/** Random calls on a volume, each followed by a crash. The judge is the list of states that the calls went through. */
import { expect, test } from 'vitest';
import { Random } from '../../../../src/base/random.ts';
import { holds, type Inode, pageBytes, sectorBytes } from '../../../../src/runtime/sim/disk/inode.ts';
import { Bench } from './transcripts/bench.ts';

const firstSeed = 1_000 * Number(process.env['PROPERTY_SEED'] ?? 1);
const seeds = Array.from({ length: 300 }, (_, index) => firstSeed + index);

/** Returns a call that is valid in the current tree. */
function drawCall(bench: Bench, random: Random): string {
  const tree = bench.tree();
  const files = tree.filter(([, { type }]) => type === 'file').map(([path]) => path);
  const folders = [['.', bench.volume.root] as const, ...tree.filter(([, { type }]) => type === 'folder')];
  const [parent, folder] = random.pick(folders);
  const to = `${parent}/${random.pick(['a', 'b', 'c'])}`.replace('./', '');
  const taken = tree.find(([path]) => path === to)?.[1];
  const calls = [`fsync ${parent}`, ...(taken ? [] : [`create ${to}`, `create ${to}`, `mkdir ${to}`])];
  if (taken?.type === 'folder' && taken.children.size === 0) calls.push(`unlink ${to}`);
  const [movedPath, moved] = random.pick(folders);
  if (!taken && folder.type === 'folder' && !holds(moved, folder)) calls.push(`rename ${movedPath} ${to}`);
  if (files.length === 0) return random.pick(calls);
  const file = random.pick(files);
  const write = `write ${file} ${random.pick(['end', random.integer(0, 1_500)])} ${random.text(1, 'uvwxyz')}*${random.integer(1, 700)}`;
  calls.push(write, write, write, `${write} O_SYNC`, `truncate ${file} ${random.pick([0, 700])}`);
  calls.push(`unlink ${file}`, `${random.pick(['fsync', 'fdatasync'])} ${file}`, `chmod ${file} 600`);
  if (!taken) calls.push(`link ${file} ${to}`);
  const isOther = taken !== tree.find(([path]) => path === file)?.[1];
  if (taken?.type !== 'folder' && isOther) calls.push(`rename ${file} ${to}`, `rename ${file} ${to}`);
  return random.pick(calls);
}

function run(seed: number, afterEach: (bench: Bench, call: string) => void): Bench {
  const bench = new Bench(seed);
  const random = new Random(seed, 'calls');
  afterEach(bench, '');
  for (let count = random.integer(1, 25); count > 0; count -= 1) {
    const call = drawCall(bench, random);
    bench.call(call);
    afterEach(bench, call);
  }
  return bench;
}

const namesOf = (bench: Bench): string =>
  bench
    .tree()
    .map(([path, { number }]) => `${path}=${number}`)
    .join();
const contentOf = (inode: Inode): Buffer =>
  Buffer.from(inode.type === 'file' ? inode.bytes.subarray(0, inode.size) : []);

test('a kill leaves the state after some of the calls', () => {
  for (const seed of seeds) {
    const states: string[] = [];
    let hasSecondPage = false;
    const bench = run(seed, (each) => {
      states.push(each.describe());
      hasSecondPage ||= each.tree().some(([, inode]) => contentOf(inode).length > pageBytes);
    });
    // A write across pages can be cut short.
    if (hasSecondPage) continue;
    bench.advance(new Random(seed).integer(0, states.length));
    bench.kill();
    expect(states, `seed ${seed}`).toContain(bench.describe());
  }
});

test('a power failure leaves a consistent tree, whose names on ext4 are those after some of the calls', () => {
  let reordered = 0;
  for (const seed of seeds) {
    const states: string[] = [];
    const bench = run(seed, (each) => states.push(namesOf(each)));
    bench.advance();
    const before = bench.describe();
    const losses = bench.losePower();
    const inodes = bench.tree().map(([, inode]) => inode);
    for (const inode of inodes) expect(inode.nameCount).toBe(inodes.filter((each) => each === inode).length);
    if (losses.length === 0) expect(bench.describe(), `seed ${seed}`).toBe(before);
    if (losses.every(({ isPossibleOnExt4 }) => isPossibleOnExt4))
      expect(states, `seed ${seed}`).toContain(namesOf(bench));
    reordered += Number(!states.includes(namesOf(bench)));
    expect(bench.losePower()).toEqual([]);
  }
  expect(reordered).toBeGreaterThan(0);
});

test('each sector keeps a state that it has had since the last sync of its file', () => {
  for (const seed of seeds) {
    const versions = new Map<Inode, Buffer[]>();
    const bench = run(seed, (each, call) => {
      for (const [path, inode] of each.tree()) {
        const earlier = [`fsync ${path}`, `fdatasync ${path}`].includes(call) ? [] : (versions.get(inode) ?? []);
        versions.set(inode, [...earlier, contentOf(inode)]);
      }
    });
    bench.advance();
    bench.losePower();
    for (const [path, inode] of bench.tree()) {
      const content = contentOf(inode);
      for (let at = 0; at < content.length; at += sectorBytes) {
        const sector = content.subarray(at, at + sectorBytes);
        const isIn = (version: Buffer): boolean => sector.every((byte, index) => byte === (version[at + index] ?? 0));
        expect(versions.get(inode)?.some(isIn), `seed ${seed}, ${path} at ${at}`).toBe(true);
      }
    }
  }
});

test('nothing is lost after a sync of every file and folder', () => {
  for (const seed of seeds) {
    const bench = run(seed, () => {});
    for (const [path] of [['.'], ...bench.tree()]) bench.call(`fsync ${path}`);
    bench.advance();
    const before = bench.describe();
    bench.losePower();
    expect(bench.describe(), `seed ${seed}`).toBe(before);
  }
});

test('threads, processes, machines and disk faults together leave a consistent tree', () => {
  for (const seed of seeds) {
    const bench = new Bench(seed);
    const random = new Random(seed, 'calls');
    for (let count = 0; count < 40; count += 1) {
      bench.call(random.pick(['', '', '', 'async ', '@b ', '@c/c ']) + drawCall(bench, random));
      if (random.chance(0.1)) bench.call(random.pick(['disk failing', 'disk full', 'disk healthy', 'wait 31']));
      if (random.chance(0.4)) bench.advance(random.integer(1, 6));
      if (random.chance(0.1)) bench.kill();
      if (random.chance(0.05)) bench.losePower();
    }
    bench.losePower();
    const inodes = bench.tree().map(([, inode]) => inode);
    for (const inode of inodes)
      expect(inode.nameCount, `seed ${seed}`).toBe(inodes.filter((each) => each === inode).length);
  }
});
