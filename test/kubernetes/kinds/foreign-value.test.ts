/** Objects as kube-apiserver stores them, read as Threemaster stores them. */
import { expect, test } from 'vitest';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { ProtobufWriter } from '../../../src/kubernetes/api/protobuf-writer.ts';
import { readStoredValue } from '../../../src/kubernetes/kinds/decoding/foreign-value.ts';
import { builtInSchemas } from '../../../src/kubernetes/kinds/decoding/schema.ts';

function read(value: Uint8Array | string): string | null {
  const found = readStoredValue(typeof value === 'string' ? utf8(value) : value, builtInSchemas);
  return found === null ? null : utf8Text(found);
}

/** Returns a ConfigMap in protobuf, with the numbers in the generated.proto files of Kubernetes. */
function stored(apiVersion: string, kind: string): Uint8Array {
  const unknown = new ProtobufWriter()
    .message(1, (type) => type.text(1, apiVersion).text(2, kind))
    .message(2, (object) =>
      object
        .message(1, (metadata) => metadata.text(1, 'c').text(3, 'default').text(5, 'u'))
        .message(2, (data) => data.text(1, 'key').text(2, 'value')),
    );
  return Uint8Array.from([0x6b, 0x38, 0x73, 0, ...unknown.finish()]);
}

test('protobuf becomes JSON', () => {
  expect(read(stored('v1', 'ConfigMap'))).toBe(
    '{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"c","namespace":"default","uid":"u"},"data":{"key":"value"}}',
  );
});

test.each([
  ['an object of Threemaster', '{"kind":"A","apiVersion":"v1","metadata":{"name":"a"},"b":1}', undefined],
  [
    'a line end',
    '{"apiVersion":"v1","kind":"A","metadata":{"name":"a"}}\n',
    '{"apiVersion":"v1","kind":"A","metadata":{"name":"a"}}',
  ],
  [
    'sorted fields of a custom resource',
    '{"apiVersion":"b.c/v1","data":{"metadata":{"x":1}},"kind":"A","metadata":{"name":"a"}}',
    '{"kind":"A","apiVersion":"b.c/v1","metadata":{"name":"a"},"data":{"metadata":{"x":1}}}',
  ],
])('%s can be read', (_name, value, expected) => {
  expect(read(value)).toBe(expected ?? value);
});

test('an undecodable value gives no object', () => {
  expect(read('k8s:enc:aescbc:v1:key:abc')).toBeNull();
  expect(read('{"a":1}')).toBeNull();
  expect(read(stored('example.com/v1', 'Unheard'))).toBeNull();
});
