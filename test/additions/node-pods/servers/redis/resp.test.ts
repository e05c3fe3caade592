/** A large array that arrives in many chunks is read once. */
import { expect, test } from 'vitest';
import { RespReader } from '../../../../../src/additions/node-pods/servers/redis/resp.ts';
import { growthOfCalls, linear } from '../../../../support/work-growth.ts';

function messagesOf(text: string, chunkBytes: number): readonly unknown[] {
  const reader = new RespReader();
  const chunks = text.match(new RegExp(`.{1,${chunkBytes}}`, 'gs')) ?? [];
  return chunks.flatMap((chunk) => reader.take(Buffer.from(chunk)));
}

test.for([1, 5, 100])('reads nested and empty aggregates in chunks of %d bytes', (chunkBytes) => {
  expect(messagesOf('*3\r\n*0\r\n%1\r\n+a\r\n*1\r\n_\r\n~1\r\n:1\r\n*0\r\n:2\r\n*2\r\n:3\r\n', chunkBytes)).toEqual([
    { type: '*', value: [[], ['a', [null]], [1]] },
    { type: '*', value: [] },
    { type: ':', value: 2 },
  ]);
});

test('ten times the items need ten times the searches for the end of a line', () => {
  const read = (size: number): void => void messagesOf(`*${size}\r\n${'$1\r\na\r\n'.repeat(size)}`, 70);
  expect(growthOfCalls(100, Buffer.prototype, 'indexOf', read)).toBeLessThan(linear);
});
