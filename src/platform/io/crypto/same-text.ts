import { timingSafeEqual } from 'node:crypto';

/** Compares a secret in constant time, so that the duration does not reveal how many characters are equal. */
export function isSameText(given: string, expected: string): boolean {
  const left = Buffer.from(given);
  const right = Buffer.from(expected);
  return left.length === right.length && timingSafeEqual(left, right);
}
