/** The mandatory FlowSchemas and priority levels, which cannot be changed. */

import { expect, test } from 'vitest';
import type { Json } from '../../../src/kubernetes/api/json/json.ts';
import { mandatoryObjects } from '../../../src/kubernetes/kinds/flowcontrol/mandatory.ts';
import { suggestedObjects } from '../../../src/kubernetes/kinds/flowcontrol/suggested.ts';
import { Harness } from '../../control-plane/apiserver/harness.ts';
import { KindBench } from './validation-bench.ts';

const group = 'flowcontrol.apiserver.k8s.io';
const schemas = new KindBench(group, 'FlowSchema');
const levels = new KindBench(group, 'PriorityLevelConfiguration');
const schema = (matchingPrecedence: number, name: string, groups: readonly string[], more: object = {}): object => ({
  matchingPrecedence,
  priorityLevelConfiguration: { name },
  rules: [
    {
      subjects: groups.map((each) => ({ kind: 'Group', group: { name: each } })),
      resourceRules: [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'], clusterScope: true, namespaces: ['*'] }],
      nonResourceRules: [{ verbs: ['*'], nonResourceURLs: ['*'] }],
    },
  ],
  ...more,
});
const everybody = ['system:unauthenticated', 'system:authenticated'];
const last = schema(10_000, 'catch-all', everybody, { distinguisherMethod: { type: 'ByUser' } });
const limited = { limitResponse: { type: 'Reject' }, nominalConcurrencyShares: 5 };

test.each<[string, KindBench, string, object, string]>([
  ['the schema of administrators', schemas, 'exempt', schema(1, 'exempt', ['system:masters']), ''],
  [
    'one for others',
    schemas,
    'exempt',
    schema(1, 'exempt', ['friends']),
    "spec of 'exempt' must equal the fixed value",
  ],
  ['the last schema', schemas, 'catch-all', last, ''],
  [
    'another last schema',
    schemas,
    'catch-all',
    { ...last, matchingPrecedence: 9 },
    "spec of 'catch-all' must equal the fixed value",
  ],
  ['a schema of that form', schemas, 'other', { ...last, matchingPrecedence: 9 }, ''],
  ['the last level', levels, 'catch-all', { type: 'Limited', limited }, ''],
  [
    'a wider one',
    levels,
    'catch-all',
    { type: 'Limited', limited: { ...limited, nominalConcurrencyShares: 6 } },
    "spec of 'catch-all' must equal the fixed value",
  ],
  [
    'the level of administrators, which lends',
    levels,
    'exempt',
    { type: 'Exempt', exempt: { lendablePercent: 50 } },
    '',
  ],
])('%s', (_name, bench, name, spec, want) => {
  const found = bench.problems({ metadata: { name }, spec } as Json);
  expect(found).toEqual(want === '' ? [] : [expect.stringMatching(new RegExp(`^spec: Invalid value: .*: ${want}$`))]);
});

test('the default flow control objects are valid', () => {
  const cluster = new Harness();
  for (const [resource, objects] of [mandatoryObjects(), suggestedObjects()].flatMap(Object.entries)) {
    const path = `${group}/v1/-/${resource}`;
    const names = cluster.list(path).body.items.map(({ metadata }) => metadata.name);
    expect(names).toEqual(expect.arrayContaining(['catch-all', 'exempt', 'global-default']));
    const bench = resource === 'flowschemas' ? schemas : levels;
    expect(objects.flatMap((object) => bench.problems(object as Json))).toEqual([]);
    expect(cluster.update(`${path}/exempt`, cluster.get(`${path}/exempt`).body).status).toBe(200);
  }
});
