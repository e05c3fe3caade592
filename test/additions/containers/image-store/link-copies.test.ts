/** Without symbolic links, the links of an image become copies. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { copyLinkTargets } from '../../../../src/additions/containers/image-store/link-copies.ts';

test('links to files, folders and links are copied; broken links and circles are left out', () => {
  const root = mkdtempSync(join(tmpdir(), 'threemaster-links-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'lib'));
  writeFileSync(join(root, 'lib', 'main.js'), '');
  const links = { all: 'lib', first: 'lib/second', 'lib/second': 'main.js', 'lib/up': '..', a: 'b', b: 'a', c: 'gone' };
  copyLinkTargets(
    root,
    Object.entries(links).map(([path, target]) => ({ type: 'symlink', path, target, written: target })),
  );
  const found = readdirSync(root, { recursive: true, encoding: 'utf8' }).map((path) => path.replaceAll('\\', '/'));
  expect(found.sort()).toEqual(['all', 'all/main.js', 'all/second', 'first', 'lib', 'lib/main.js', 'lib/second']);
});
