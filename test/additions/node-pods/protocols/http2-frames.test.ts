/** The reader of HTTP/2 frames sees the headers that Node.js has sent, however the bytes are split. */
import { once } from 'node:events';
import { connect } from 'node:http2';
import { Duplex } from 'node:stream';
import { expect, test } from 'vitest';
import { connectionPreface, FrameReader } from '../../../../src/additions/node-pods/protocols/http2/frame-reader.ts';
import { Random } from '../../../../src/base/random.ts';

test('headers of all bytes and sizes are decoded, also after the dynamic table has overflowed', async () => {
  const random = new Random(1);
  const written: Buffer[] = [];
  const socket = new Duplex({
    read() {},
    write(bytes, _encoding, done) {
      written.push(bytes);
      done();
    },
  });
  const session = connect('http://server', { createConnection: () => socket, peerMaxConcurrentStreams: 1_000 });
  // Many short codes make the encoder choose the Huffman code for a rare byte, too.
  const sent = Array.from({ length: 0xff - 0x20 }, (_, index) => ({
    ':path': `/call/${index}`,
    'x-rare': `${'e'.repeat(40)}${String.fromCharCode(0x21 + index).replace('\x7f', ' ')}e`,
    'x-repeated': `value ${random.integer(0, 30)}`,
    'x-long': 'z'.repeat(index === 7 ? 40_000 : random.integer(1, 200)),
  }));
  await Promise.all(
    sent.map((headers) => once(session.request({ ':method': 'POST', ...headers }).end('body'), 'finish')),
  );

  const bytes = Buffer.concat(written).subarray(connectionPreface.length);
  const reader = new FrameReader();
  const frames = [];
  for (let at = 0, end = 0; at < bytes.length; at = end) {
    end = at + random.integer(1, 300);
    frames.push(...reader.take(bytes.subarray(at, end)));
  }
  session.destroy();
  expect(frames.flatMap(({ headers }) => (headers ? [Object.fromEntries(headers)] : []))).toMatchObject(sent);
  expect(frames.flatMap(({ bytes: data }) => data?.toString() ?? []).join('')).toBe('body'.repeat(sent.length));
});
