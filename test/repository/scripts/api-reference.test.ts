/** The API reference has the members that an export inherits from types without a section. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { exportsOf } from '../../../scripts/api-reference/exports.ts';
import { withInherited } from '../../../scripts/api-reference/inherited.ts';

test('an export lists what it inherits, unless its base has a section', () => {
  const folder = mkdtempSync(join(tmpdir(), 'api-reference-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(
    join(folder, 'bases.d.ts'),
    `interface Writes { put(): void; api: unknown }
     export interface Hold extends Writes { fence: number }
     export interface Shown { shown: number }`,
  );
  writeFileSync(
    join(folder, 'index.d.ts'),
    `import type { Observable } from 'rxjs';
     import type { Hold, Shown } from './bases.js';
     export type { Shown as Renamed } from './bases.js';
     export interface Handle extends Hold, Shown, Observable<number>, Error { api: string }
     export interface Picked extends Pick<Hold, 'put'> {}
     export interface Rest extends Omit<Hold, 'put' | 'api'> {}`,
  );
  const all = exportsOf(folder, 'index.ts');
  const members = all.map((each) => withInherited(each, all).declarations[0].members.map(({ name }) => name));
  expect(members).toEqual([['shown'], ['api', 'fence', 'put'], ['put'], ['fence']]);
});
