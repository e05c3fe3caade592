/** The private names of Node.js that the patches rely on. CI runs this on each supported version. */
import { expect, test } from 'vitest';
import { checkedPrototype, internals } from '../../../../src/platform/nodejs/internals.ts';
import { replace, restoreAll } from '../../../../src/platform/nodejs/patch.ts';

test.each(Object.entries(internals))('the %s of this version have their names', (kind, internal) => {
  expect(() => checkedPrototype(kind, internal)).not.toThrow();
  expect(() => checkedPrototype(kind, { ...internal, sample: () => undefined })).toThrow(
    `the ${kind} of Node.js ${process.version} lack ${internal.names.join(', ')}, which Threemaster needs for`,
  );
});

test('stacked patches are undone, and a later patch of somebody else stays', () => {
  const holder = Object.assign(Object.create({ inherited: 0 }), { own: 0, spied: 0 });
  const restores = [1, 2].flatMap((value) => ['own', 'inherited', 'spied'].map((name) => replace(holder, name, value)));
  holder.spied = 3;
  restoreAll(restores);
  expect({ ...holder }).toEqual({ own: 0, spied: 3 });
});
