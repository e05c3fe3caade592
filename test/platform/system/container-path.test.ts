/** No path of a container leads out of its root, whatever it means to the machine. */
import { join, win32 } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ContainerPath, machinePathOf } from '../../../src/platform/system/container-path.ts';
import { escapedForWindows, unescapedFromWindows } from '../../../src/platform/system/file-names.ts';

test.each([
  ['', '/'],
  ['a//b/./c/', '/a/b/c'],
  ['/../../etc', '/etc'],
  ['a/..\\..\\b', '/a/..\\..\\b'],
])('%j is %s', (text, normal) => {
  expect(ContainerPath.of(text).text).toBe(normal);
});

test('a file belongs to the innermost mount that matches whole path segments', () => {
  const mounts = ['/data', '/data/inner'].map((path, index) => ({
    containerPath: ContainerPath.of(path),
    source: `volume-${index}`,
  }));
  const found = ['/data', '/data/inner/x', '/database'].map((path) =>
    machinePathOf(ContainerPath.of(path), 'root', mounts),
  );
  expect(found).toEqual(['volume-0', join('volume-1', 'x'), join('root', 'database')]);
});

test.each(['index.html', '..data', '.env', 'console', 'nul-device', 'com10', 'Ana María'])(
  'Windows gets the name %s as it is',
  (name) => expect(escapedForWindows(name)).toBe(name),
);

test('each name is one ordinary file on Windows, and can be read back', async () => {
  const pieces = ['..', '.', ' ', '\\', 'C:', ':', '::$DATA', 'CON', 'nul', 'Com1', 'LPT¹', 'a', '*', '?', '"', '\n'];
  const names = fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 5 }).map((all) => all.join(''));
  await fc.assert(
    fc.property(names, (name) => {
      const escaped = escapedForWindows(name);
      expect(win32.dirname(win32.resolve('D:\\root', escaped))).toBe('D:\\root');
      expect(escaped).not.toMatch(/[\\:*?"\n]|[. ]$|^(con|nul|com1|lpt¹) *(\.|$)/i);
      expect(unescapedFromWindows(escaped)).toBe(name);
    }),
    { numRuns: 2_000 },
  );
});
