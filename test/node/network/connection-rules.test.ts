/** Blocks of addresses, and the different notations of a pod's address. */
import { expect, test } from 'vitest';
import { inUsualNotation, isPermitted, isWithin } from '../../../src/kubernetes/ports/connection-rules.ts';

test.each([
  ['10.1.2.3', '10.0.0.0/8', true],
  ['11.1.2.3', '10.0.0.0/8', false],
  ['10.1.2.3', '10.1.2.0/30', true],
  ['10.1.2.4', '10.1.2.0/30', false],
  ['10.1.2.3', '0.0.0.0/0', true],
  ['10.1.2.3', '::/0', false],
  ['2001:db8::1', '0.0.0.0/0', false],
  ['2001:db8::1', '::/0', true],
  ['2001:db8:0:1::1', '2001:db8::/48', true],
  ['2001:db8:1::1', '2001:db8::/48', false],
  ['2001:db8:8000::', '2001:db8:ffff::/33', true],
  ['::1', '0:0:0:0:0:0:0:1', true],
  ['::ffff:10.1.2.3', '10.0.0.0/8', true],
  ['1::2::3', '::/0', false],
  ['10.1.2.300', '10.0.0.0/8', false],
  ['', '0.0.0.0/0', false],
])('%s within %s: %s', (address, block, expected) => {
  expect(isWithin(address, block)).toBe(expected);
});

test.each([
  ['::ffff:127.70.0.3', '127.70.0.3'],
  ['::FFFF:7f46:3', '127.70.0.3'],
  ['0:0:0:0:0:ffff:127.70.0.3', '127.70.0.3'],
  ['::127.70.0.3', null],
  ['::1', null],
  ['127.70.0.3', null],
])('%s stands for %s', (address, expected) => {
  expect(inUsualNotation(address)).toBe(expected);
});

test("rules apply to each of a pod's addresses", () => {
  const rules = { egress: null, guarded: { '127.70.0.3': [] } };
  for (const address of ['127.70.0.3', '240.70.0.3', '::ffff:127.70.0.3', '::ffff:7f46:3', '::ffff:240.70.0.3']) {
    expect(isPermitted(rules, 'TCP', address, 80)).toBe(false);
  }
  expect(isPermitted(rules, 'TCP', '127.70.0.4', 80)).toBe(true);
});
