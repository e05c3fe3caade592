import { join } from 'node:path';
import { expect, test } from 'vitest';
import { threadEntries } from '../../../scripts/thread-entries.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';

function entriesAmong(...files: string[]) {
  const root = temporaryProject(Object.fromEntries(files.map((file) => [file, ''])));
  const folders = ['first', 'second', 'missing'].map((name) => join(root, name));
  return threadEntries(folders, join(root, 'dist')).map((file) => file.slice(root.length + 1));
}

test('the entries of threads are the TypeScript files of the folders', () => {
  expect(entriesAmong('first/a.ts', 'first/README.md', 'second/b.ts', 'dist/ab.js')).toEqual([
    'first/a.ts',
    'second/b.ts',
  ]);
});

test.each(['dist/store.json', 'dist/store.js', 'dist/store.cjs', 'first/store.ts'])(
  'an entry with the name of %s is refused',
  (other) => {
    expect(() => entriesAmong(other, 'second/store.ts')).toThrow(
      'second/store.ts has the name of another thread: rename it',
    );
  },
);
