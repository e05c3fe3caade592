/** Compares the parser of IP addresses with those of Node.js. */
import { isIP } from 'node:net';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatIpAddress, parseIpAddress } from '../../src/base/ip-address.ts';

const piece = fc.constantFrom(':', '::', '.', '0', '00', '1', 'aF', '12345', '255', '256', 'g', '1.2.3.4', '1:2:3:');
const address = fc.oneof(fc.ipV4(), fc.ipV6());
const damaged = fc
  .tuple(address, fc.nat(40), fc.nat(3), piece)
  .map(([text, at, length, inserted]) => text.slice(0, at) + inserted + text.slice(at + length));

test('exactly the strings that Node.js takes for addresses are parsed', async () => {
  const pieces = fc.array(piece, { maxLength: 8 }).map((parts) => parts.join(''));
  await fc.assert(
    fc.property(fc.oneof(address, damaged, pieces), (text) => {
      expect(parseIpAddress(text)?.bits, text).toBe({ 4: 32, 6: 128 }[isIP(text)]);
    }),
    { numRuns: 5_000 },
  );
});

test('an IPv6 address has the canonical form that a URL gives it', async () => {
  await fc.assert(
    fc.property(fc.ipV6(), (text) => {
      expect(`[${formatIpAddress(parseIpAddress(text))}]`).toBe(new URL(`http://[${text}]`).hostname);
    }),
  );
});
