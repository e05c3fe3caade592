/** The decoder of the Redis stand-in, however its bytes are cut. */
import { expect, test } from 'vitest';
import { Decoder, type Reply } from '../../../../src/additions/shell/stand-ins/redis/resp.ts';
import { growthOfCalls, linear } from '../../../support/work-growth.ts';

function decode(text: string, chunkBytes: number): { readonly messages: readonly Reply[]; readonly waiting: number } {
  const decoder = new Decoder();
  const messages: Reply[] = [];
  for (let at = 0; at < text.length; at += chunkBytes) {
    decoder.push(Buffer.from(text.slice(at, at + chunkBytes)));
    for (let message = decoder.next(); message !== undefined; message = decoder.next()) messages.push(message);
  }
  return { messages, waiting: decoder.waiting };
}

test.for([1, 5, 100])('decodes lists, and counts the bytes of an incomplete one, in chunks of %d bytes', (bytes) => {
  const incomplete = '*2\r\n$1\r\na\r\n$1\r';
  expect(decode(`*3\r\n*0\r\n%1\r\n$1\r\na\r\n*-1\r\n:1\r\nPING now\r\n${incomplete}`, bytes)).toEqual({
    messages: [
      [[], ['a', null], 1],
      ['PING', 'now'],
    ],
    waiting: incomplete.length,
  });
});

test('refuses lists that are nested too deeply', () => {
  expect(decode(`${'*1\r\n'.repeat(9)}:1\r\n`, 3).messages).toHaveLength(1);
  expect(() => decode('*1\r\n'.repeat(10), 3)).toThrow('nested too deeply');
});

test('ten times the items need ten times the searches for the end of a line', () => {
  const read = (size: number): void => void decode(`*${size}\r\n${'$1\r\na\r\n'.repeat(size)}`, 70);
  expect(growthOfCalls(100, String.prototype, 'indexOf', read)).toBeLessThan(linear);
});
