/** Changes to the user's kubeconfig file: its mode, its encoding, and links to it. */

import {
  chmodSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { entryNames } from '../../../src/cluster/access.ts';
import { kubeconfig } from '../../../src/kubernetes/http/kubeconfig.ts';
import { addToFile, checkFile, removeFromFile } from '../../../src/platform/data-directory/kubeconfig-file.ts';
import { withLock } from '../../../src/platform/data-directory/kubeconfig-lock.ts';
import { has } from '../../support/needs.ts';

const config = kubeconfig({ name: 'threemaster-a', server: 'https://one', userName: 'admin', token: 't' });
const text = 'kind: Config\nclusters: []\ncontexts: []\ncurrent-context: \u00e9\nusers: []\n';
let folder: string;
let path: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'threemaster-kubeconfig-'));
  path = join(folder, 'config');
});

afterEach(() => rmSync(folder, { recursive: true }));

test('the file keeps its mode, and nothing else is left in the folder', async () => {
  writeFileSync(path, text);
  chmodSync(path, 0o640);
  await addToFile(path, config);
  expect(readFileSync(path, 'utf8')).toContain('https://one');
  if (has('fileModes')) expect(statSync(path).mode & 0o777).toBe(0o640);
  await removeFromFile(path, entryNames('a'));
  expect(readFileSync(path, 'utf8')).toBe(text);
  expect(readdirSync(folder)).toEqual(['config']);
});

test.runIf(has('symbolicLinks'))('links stay links, even if they lead to a file that does not exist yet', async () => {
  const target = join(folder, 'target');
  symlinkSync('target', path);
  await checkFile(path);
  await addToFile(path, config);
  expect(lstatSync(path).isSymbolicLink()).toBe(true);
  expect(readFileSync(target, 'utf8')).toContain('https://one');
  expect(statSync(target).mode & 0o777).toBe(0o600);
  symlinkSync('loop', join(folder, 'loop'));
  await expect(checkFile(join(folder, 'loop'))).rejects.toThrow('loop');
});

test.each<[string, BufferEncoding]>([
  ['UTF-8 with a byte order mark', 'utf8'],
  ['UTF-16', 'utf16le'],
])('a file in %s is written as UTF-8', async (_, encoding) => {
  writeFileSync(path, `\ufeff${text}`, encoding);
  await addToFile(path, config);
  expect(readFileSync(path, 'utf8')).toMatch(/^kind: Config\n/);
  await removeFromFile(path, entryNames('a'));
  expect(readFileSync(path, 'utf8')).toBe(text);
});

test('a file in another encoding is refused with its name, and left as it is', async () => {
  const bytes = Buffer.from(`# café\n${text}`, 'latin1');
  writeFileSync(path, bytes);
  await expect(addToFile(path, config)).rejects.toThrow(`${path} is not UTF-8`);
  expect(readFileSync(path)).toEqual(bytes);
});

test('concurrent changes are all applied, even through a link', async () => {
  const link = has('symbolicLinks') ? join(folder, 'link') : path;
  if (link !== path) symlinkSync(path, link);
  const names = ['a', 'b', 'c', 'd', 'e', 'f'];
  const pathOf = (index: number): string => (index % 2 === 0 ? path : link);
  const configOf = (name: string) =>
    kubeconfig({ name: `threemaster-${name}`, server: `https://${name}`, userName: '' });
  await Promise.all(names.map((name, index) => addToFile(pathOf(index), configOf(name))));
  expect(readFileSync(path, 'utf8').match(/https:/g)).toHaveLength(names.length);
  await Promise.all(names.map((name, index) => removeFromFile(pathOf(index), entryNames(name))));
  expect(readFileSync(path, 'utf8')).not.toContain('https:');
});

test("another program's lock is waited for and left alone, and a stale one has a remedy", async () => {
  writeFileSync(`${path}.lock`, '');
  const adding = addToFile(path, config);
  const refused = withLock(path, async () => writeFileSync(path, text), 100);
  await expect(refused).rejects.toThrow(`remove the stale lock ${path}.lock`);
  expect(readdirSync(folder)).toEqual(['config.lock']);
  rmSync(`${path}.lock`);
  await adding;
  expect(readdirSync(folder)).toEqual(['config']);
});
