/** JSON paths, as in the columns of CustomResourceDefinitions. */
import { expect, test } from 'vitest';
import { findAll, parseJsonPath, plainFields } from '../../../src/kubernetes/api/json/json-path.ts';

const object = {
  metadata: { annotations: { 'example.com/owner': 'me' } },
  spec: {
    replicas: 3,
    ports: [
      { name: 'a', port: 1 },
      { name: 'b', port: 2 },
    ],
  },
  status: {
    conditions: [
      { type: 'Ready', status: 'True' },
      { type: 'Synced', status: 'False' },
    ],
  },
};

test.each([
  ['.spec.replicas', [3]],
  ['.spec.missing', []],
  ['.spec.missing.deeper', []],
  ['.metadata.annotations.example\\.com/owner', ['me']],
  [".metadata.annotations['example.com/owner']", ['me']],
  ['.status.conditions[?(@.type=="Ready")].status', ['True']],
  [".status.conditions[?(@.type=='Synced')].status", ['False']],
  ['.status.conditions[?(@.type!="Ready")].type', ['Synced']],
  ['.spec.ports[0].name', ['a']],
  ['.spec.ports[-1].name', ['b']],
  ['.spec.ports[*].port', [1, 2]],
  ['.spec.ports[1:].port', [2]],
  ['.spec.ports[?(@.port>1)].name', ['b']],
  ['.spec.ports[?(@.name)].port', [1, 2]],
  ['..port', [1, 2]],
  ['.spec.*[0].name', []],
  ['.status.*[0].type', ['Ready']],
  ['.metadata[*]', []],
  ['.spec[?(@[0].name)]', []],
])('%s', (path, want) => {
  const parsed = parseJsonPath(path);
  expect(parsed === undefined ? undefined : findAll(parsed, object)).toEqual(want);
});

test.each(['spec', '.spec[', '.spec[?(x)]', '.a[b]'])('%s is not a valid path', (path) => {
  expect(parseJsonPath(path)).toBeUndefined();
});

test('a path is plain only if it consists of field names', () => {
  expect(plainFields(parseJsonPath('.a.b') ?? [])).toEqual(['a', 'b']);
  expect(plainFields(parseJsonPath('.a[0]') ?? [])).toBeUndefined();
});
