/** The data sources of PersistentVolumeClaims: the two fields are kept equal. */
import { expect, test } from 'vitest';
import { formatFieldErrors } from '../../../src/kubernetes/api/field-error.ts';
import { defaultFeatures } from '../../../src/kubernetes/kinds/features/features.ts';
import {
  completeDataSources,
  validateDataSources,
} from '../../../src/kubernetes/kinds/persistentvolumeclaim/data-sources.ts';

const snapshot = { apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name: 's' };
const populator = { apiGroup: 'example.com', kind: 'Sample', name: 's' };

test.each<[string, object, object]>([
  ['an older client', { dataSource: snapshot }, { dataSource: snapshot, dataSourceRef: snapshot }],
  ['a newer client', { dataSourceRef: populator }, { dataSource: populator, dataSourceRef: populator }],
  ['a source that the older field cannot name', { dataSource: populator }, {}],
  ['a source in another namespace', { dataSourceRef: { ...snapshot, namespace: 'b' } }, {}],
])('%s', (_name, sent, completed) => {
  const spec = structuredClone(sent);
  completeDataSources(spec, null, defaultFeatures);
  expect(spec).toEqual(completed);
  expect(validateDataSources(spec, 'spec')).toEqual([]);
});

test('a claim keeps the source that it has', () => {
  const foreign = { dataSourceRef: { ...snapshot, namespace: 'b' } };
  const spec = structuredClone(foreign);
  completeDataSources(spec, foreign, defaultFeatures);
  expect(spec).toEqual(foreign);
});

test.each<[object, string]>([
  [{ dataSource: { kind: 'Secret', name: 's' } }, "must be 'PersistentVolumeClaim' when referencing the default"],
  [{ dataSource: { apiGroup: 'a', kind: 'B' } }, 'spec.dataSource.name: Required value'],
  [{ dataSource: snapshot, dataSourceRef: populator }, 'must match dataSourceRef'],
])('%j is refused', (spec, problem) => {
  expect(formatFieldErrors(validateDataSources(spec, 'spec'))).toContain(problem);
});
