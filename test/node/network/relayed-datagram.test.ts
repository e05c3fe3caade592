/** Datagrams between programs and the relay of their node. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { readRelayedDatagram, relayHeader, relayHeaderBytes } from '../../../src/node/network/relayed-datagram.ts';

test('the header has the form of RFC 1928', () => {
  const header = relayHeader({ host: '127.70.3.2', port: 8_080 });
  expect([...header]).toEqual([0, 0, 0, 1, 127, 70, 3, 2, 31, 144]);
  expect(header.length).toBe(relayHeaderBytes);
});

test('a datagram round-trips', () => {
  const random = new Random(1);
  for (let round = 0; round < 200; round += 1) {
    const host = Array.from({ length: 4 }, () => random.integer(0, 255)).join('.');
    const pod = { host, port: random.integer(0, 65_535) };
    const bytes = Uint8Array.from({ length: random.integer(0, 20) }, () => random.integer(0, 255));
    expect(readRelayedDatagram(Uint8Array.of(...relayHeader(pod), ...bytes))).toEqual({ pod, bytes });
  }
});

test.each([
  ['too short', [0, 0, 0, 1, 127, 70, 3, 2, 31]],
  ['a fragment', [0, 0, 1, 1, 127, 70, 3, 2, 31, 144]],
  ['an IPv6 address', [0, 0, 0, 4, 127, 70, 3, 2, 31, 144]],
])('%s is refused', (_what, bytes) => {
  expect(readRelayedDatagram(Uint8Array.from(bytes))).toBeNull();
});
