/** The conversion between addresses and their reverse names. */
import { expect, test } from 'vitest';
import { addressOfReverseName, reverseNameOf } from '../../../../src/node/network/dns/reverse-name.ts';

test.each([
  ['10.1.2.3', '3.2.1.10.in-addr.arpa'],
  ['fd00::1:2', `2.0.0.0.1.0.0.0.${'0.'.repeat(20)}0.0.d.f.ip6.arpa`],
  ['::ffff:a01:203', `3.0.2.0.1.0.a.0.f.f.f.f.${'0.'.repeat(20)}ip6.arpa`],
])('%s is %s', (address, name) => {
  expect(reverseNameOf(address)).toBe(name);
  expect(addressOfReverseName(name)).toBe(address);
});

test('an IPv4-mapped address has the same name in both notations, and an invalid address has none', () => {
  expect(reverseNameOf('::ffff:10.1.2.3')).toBe(reverseNameOf('::ffff:a01:203'));
  expect(['web', '', '1.2.3', '1.2.3.400'].map(reverseNameOf)).toEqual([null, null, null, null]);
});
