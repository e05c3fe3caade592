import { expect, test } from 'vitest';
import { formatIpAddress, networkOf, parseIpAddress } from '../../src/base/ip-address.ts';

test.each([
  ['10.0.0.1', '10.0.0.1'],
  ['0:0:0:0:0:0:0:0', '::'],
  ['0::1', '::1'],
  ['2001:DB8:0:0:1:0:0:1', '2001:db8::1:0:0:1'],
  ['2001:db8:0:1:1:1:1:1', '2001:db8:0:1:1:1:1:1'],
  ['fe80:0:0:0:0:0:0:0', 'fe80::'],
  ['::ffff:1.2.3.4', '::ffff:102:304'],
  ['1:0:0:2:0:0:0:3', '1:0:0:2::3'],
])('%s is %s', (text, want) => {
  const address = parseIpAddress(text);
  expect(address && formatIpAddress(address)).toBe(want);
});

test('the network of an address is its first one', () => {
  const network = (text: string, length: number) => {
    const address = parseIpAddress(text);
    return address && formatIpAddress(networkOf(address, length));
  };
  expect(network('10.1.2.3', 8)).toBe('10.0.0.0');
  expect(network('10.1.2.3', 32)).toBe('10.1.2.3');
  expect(network('2001:db8::1', 32)).toBe('2001:db8::');
  expect(parseIpAddress('10.0.0')).toBeUndefined();
});
