/** The stream items that watchers with the same frames share. */
import { expect, test } from 'vitest';
import type { TableEnvironment } from '../../../src/control-plane/apiserver/objects/calls/form.ts';
import { SharedChunks } from '../../../src/control-plane/apiserver/requests/watches/shared-chunks.ts';

const frame = (byte: number): Uint8Array => new Uint8Array([byte]);

test('only identical frames share an item', () => {
  const chunks = new SharedChunks({} as TableEnvironment);
  const [first, second, third] = [frame(1), frame(2), frame(3)];
  const item = chunks.of([first, second]);
  expect(item).toEqual({ type: 'chunk', bytes: new Uint8Array([1, 2]) });
  expect(chunks.of([first, second])).toBe(item);
  expect(chunks.of([first, third])).toEqual({ type: 'chunk', bytes: new Uint8Array([1, 3]) });
  expect(chunks.of([first])).toEqual({ type: 'chunk', bytes: first });
  expect(chunks.of([frame(1), second])).not.toBe(item);
});
