/** Compares the date formats of Kubernetes with the implementation of the platform. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { WallMs } from '../../src/base/brand.ts';
import { isPlainTimestamp, timestampSeconds } from '../../src/base/time.ts';
import { decodeScalar } from '../../src/kubernetes/kinds/decoding/decode-scalar.ts';

const number = (digits: number, max: number): fc.Arbitrary<string> =>
  fc.nat(max).map((value) => String(value).padStart(digits, '0'));

test('a timestamp in whole seconds round-trips', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 253_402_300_799 }), (seconds) => {
      const value = timestampSeconds((seconds * 1_000) as WallMs);
      expect(decodeScalar(value, 'time')).toEqual({ type: 'value', value });
    }),
  );
});

test('valid dates parse as on the platform, and invalid ones are rejected', async () => {
  const parts = fc.tuple(number(4, 9_999), number(2, 13), number(2, 32), number(2, 24), number(2, 60), number(2, 60));
  await fc.assert(
    fc.property(parts, fc.constantFrom('Z', '.5Z', '+02:00', '-11:30'), ([year, ...rest], end) => {
      const [month, day, hour, minute, second] = rest;
      const local = `${year}-${month}-${day}T${hour}:${minute}:${second}`;
      const exists = new Date(`${local}Z`).toJSON()?.startsWith(local) === true;
      const ms = new Date(local + end).getTime() as WallMs;
      const wanted = exists ? { type: 'value', value: timestampSeconds(ms) } : { type: 'malformed' };
      expect(decodeScalar(local + end, 'time')).toMatchObject(wanted);
    }),
    { numRuns: 2_000 },
  );
});

test('isPlainTimestamp accepts exactly the dates of a non-leap year', () => {
  const twoDigits = Array.from({ length: 40 }, (_, value) => String(value).padStart(2, '0'));
  const texts = twoDigits.flatMap((month) => twoDigits.map((day) => `2026-${month}-${day}T00:00:00Z`));
  const days = Array.from({ length: 365 }, (_, index) => timestampSeconds(Date.UTC(2026, 0, index + 1) as WallMs));
  expect(texts.filter(isPlainTimestamp)).toEqual(days);
});
