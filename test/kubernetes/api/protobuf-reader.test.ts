/** 64-bit integers from protobuf. They are bigints if a number would round them. */
import { expect, test } from 'vitest';
import { ProtobufReader } from '../../../src/kubernetes/api/protobuf-reader.ts';

const ones = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff];

test.each<[string, readonly number[], number | bigint]>([
  ['a small one', [30], 30],
  ['-1', [...ones, 0xff, 1], -1],
  ['the largest', [...ones, 0x7f], 9223372036854775807n],
  ['the least', [0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 1], -9223372036854775808n],
])('%s', (_, bytes, want) => {
  expect(new ProtobufReader(Uint8Array.from(bytes)).int64()).toBe(want);
});
