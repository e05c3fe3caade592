/** Compares base64 with the implementation of the platform. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { base64ByteLength, encodeBase64 } from '../../src/base/base64.ts';

test("encoding matches the platform's, and the byte length is derived from the string", () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
      expect(encodeBase64(bytes)).toBe(Buffer.from(bytes).toString('base64'));
      expect(base64ByteLength(encodeBase64(bytes))).toBe(bytes.length);
    }),
  );
});
