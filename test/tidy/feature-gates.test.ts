/** Users are told that a gate has no effect unless it is in the list of effective gates. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { effectiveGates } from '../../src/kubernetes/kinds/features/effective-gates.ts';

test('every gate that a rule asks for is listed in effective-gates.ts', () => {
  const files = ['src', 'actors'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`),
  );
  const asked = files
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) =>
      [...readFileSync(file, 'utf8').matchAll(/isEnabled\('([A-Z]\w+)'\)/g)].map(([, gate = '']) => gate),
    );
  const effective = effectiveGates();
  expect(asked.length).toBeGreaterThan(10);
  expect(asked.filter((gate) => !effective.has(gate))).toEqual([]);
});
