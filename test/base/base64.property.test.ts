/** Compares base64 with the implementation of the platform. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { base64ByteLength, decodeBase64, encodeBase64 } from '../../src/base/base64.ts';
import { decodeBase64UrlBytes, encodeBase64Url } from '../../src/base/base64-url.ts';

test("encoding matches the platform's, and the byte length is derived from the string", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
      expect(encodeBase64(bytes)).toBe(Buffer.from(bytes).toString('base64'));
      expect(base64ByteLength(encodeBase64(bytes))).toBe(bytes.length);
    }),
  );
});

test("decoding matches the platform's, also with line breaks, other characters and unused bits that are set", async () => {
  const digit = fc.constantFrom(...'AQRz09+/');
  await fc.assert(
    fc.property(fc.array(fc.tuple(digit, fc.constantFrom('', '', '\r\n', '*', 'é'))), (pairs) => {
      const digits = pairs.map(([each]) => each).join('');
      expect(decodeBase64(`${pairs.flat().join('')}=`)).toEqual(new Uint8Array(Buffer.from(digits, 'base64')));
    }),
  );
});

test("base64url matches the platform's, and refuses other characters and a single last digit", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
      const text = Buffer.from(bytes).toString('base64url');
      expect(encodeBase64Url(bytes)).toBe(text);
      expect(decodeBase64UrlBytes(text)).toEqual(bytes);
    }),
  );
  for (const text of ['QQ+/', 'QQ\nQ', 'Q=Q=', 'QQQQQ']) expect(decodeBase64UrlBytes(text), text).toBeUndefined();
});
