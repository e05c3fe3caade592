/** What the comparison of two releases says. */
import { expect, test } from 'vitest';
import { changesBetween } from '../../../scripts/kubernetes/changes.ts';
import type { Row } from '../../../scripts/kubernetes/rows.ts';
import { functionRows } from '../../../scripts/kubernetes/source/rules.ts';
import { readTables, type Tables } from '../../../scripts/kubernetes/tables.ts';

const present = readTables();

/** Returns the groups that are not empty. */
function changes(after: Partial<Tables>, before: Partial<Tables> = {}): Readonly<Record<string, readonly string[]>> {
  const groups = changesBetween({ ...present, ...before }, { ...present, ...after });
  return Object.fromEntries(groups.filter((group) => group.changes.length > 0).map((it) => [it.title, it.changes]));
}

/** Returns the rows with other cells in those that `isChanged` finds. */
function edit(rows: readonly Row[], isChanged: (row: Row) => boolean, cells: Row): readonly Row[] {
  expect(rows.some(isChanged)).toBe(true);
  return rows.map((row) => (isChanged(row) ? { ...row, ...cells } : row));
}

function gate(name: string, value: string, stage = 'Beta'): Row {
  return { name, stage, default: value, locked: '', since: '1.36' };
}

test('a release does not differ from itself', () => {
  expect(changes({})).toEqual({});
});

test('kinds are new, gone or different', () => {
  const map = { group: '(core)', version: 'v1', resource: 'configmaps', kind: 'ConfigMap', verbs: 'get' };
  const lease = { group: 'coordination.k8s.io', version: 'v1', resource: 'leases', kind: 'Lease', verbs: 'get' };
  const resources = [
    { ...map, shortNames: 'cm', verbs: 'get,list' },
    { ...lease, version: 'v2alpha1' },
  ];
  expect(changes({ resources }, { resources: [map, lease] })['Kinds']).toEqual([
    '(core)/v1 configmaps: shortNames none -> cm, verbs get -> get,list',
    '-coordination.k8s.io/v1 leases (Lease)',
    '+coordination.k8s.io/v2alpha1 leases (Lease, off by default)',
  ]);
});

test('the fields of a struct are in one line', () => {
  const isPort = ({ package: name, struct, json }: Row): boolean =>
    name === 'api.core.v1' && struct === 'ServicePort' && json === 'port';
  const port = present.fields.find(isPort) as Row;
  const fields = [
    ...edit(present.fields, isPort, { goType: 'int64', optional: '1' }),
    { ...port, json: 'colour', goType: 'paint.Colour', default: '"red"' },
  ];
  expect(changes({ fields })).toEqual({
    Fields: ['core.v1.ServicePort: +colour paint.Colour = "red", port (type int32 -> int64, required yes -> no)'],
  });
});

test('fields of versions that are off are left out', () => {
  const isAlpha = ({ package: name = '' }: Row): boolean => name.includes('alpha');
  expect(changes({ fields: edit(present.fields, isAlpha, { listType: 'set' }) })).toEqual({});
});

test('feature gates are sorted by what happens to a cluster', () => {
  const before = [gate('A', 'off'), gate('B', 'on'), gate('C', 'on'), gate('D', 'on')];
  const after = [gate('A', 'on'), gate('B', 'off'), gate('D', 'on', 'GA'), gate('E', 'off'), gate('F', 'on')];
  expect(changes({ featureGates: after }, { featureGates: before })['Feature gates']).toEqual([
    'now on: A',
    'now off: B',
    'new and on: F',
    'new and off: E',
    'gone, were on: C',
    'only another stage: D',
  ]);
});

test('functions count as changed if more than comments and white space differs', () => {
  const path = 'pkg/apis/core/validation/validation.go';
  const rules = (text: string): Partial<Tables> => ({ rules: functionRows(path, text) });
  const old = 'func a() {\n\tb("//") // why\n}\n\nfunc (s *store) c() {\n\td()\n}\n';
  expect(changes(rules('func a() {\n\n\tb("//")\n}\n\nfunc (s *store) c() {\n\td()\n}\n'), rules(old))).toEqual({});
  expect(changes(rules('func a() {\n\tb("/")\n}\n\nfunc e() {\n\td()\n}\n'), rules(old))).toEqual({
    'Validation: functions': [`${path}: a, +e, -store.c`],
  });
});

test('changed markers and columns show their previous values', () => {
  const marker = { place: 'api.batch.v1', name: 'CronJobSpec.schedule', rule: 'required' };
  const column = { group: 'batch', version: 'v1', resource: 'jobs', columns: 'Name:string:name | Status:string' };
  const before = { rules: [marker], columns: [column] };
  const after = {
    rules: [{ ...marker, rule: 'required maxLength=9' }],
    columns: [{ ...column, columns: 'Name:string:name | Age:string' }],
  };
  expect(changes(after, before)).toEqual({
    'Validation: markers': ['batch.v1.CronJobSpec.schedule: required -> required maxLength=9'],
    Columns: ['batch/v1 jobs: +Age:string, -Status:string'],
  });
});
