/** Config files, fault plans and manifests are read by the same rules. */
import { expect, test } from 'vitest';
import { parseDurationMs } from '../../src/base/duration.ts';
import { parseFaultPlan } from '../../src/cluster/faults/core/parse-plan.ts';
import { readFaultPlan } from '../../src/cluster/faults/plan-text.ts';
import { checkMachines } from '../../src/cluster/options/machines.ts';
import { parseManifest } from '../../src/cluster/options/manifest.ts';
import { checkNodeGroups } from '../../src/cluster/options/node-group-options.ts';
import { documentCharactersMax, manifestCharactersMax } from '../../src/cluster/options/yaml-file.ts';

const plan = 'steps:\n  - { pause: node-0, for: 1m30s }\n';
const read = { steps: [{ pause: 'node-0', for: '1m30s' }] };

test.each([
  plan,
  `\uFEFF${plan.replaceAll('\n', '\r\n')}`,
  `# a comment\n---\n${plan}---\n# nothing\n`,
  `---\n---\n${plan}...\n`,
  `%YAML 1.1\n---\n${plan}`,
  `--- ${JSON.stringify(read)}`,
  JSON.stringify(read, null, '\t'),
  'steps:\n  - <<: { pause: node-0 }\n    for: 1m30s',
])('a plan can be written as %j', (text) => {
  expect(readFaultPlan(text)).toEqual(read);
});

test.each([
  [`${plan}---\n${plan}`, 'several documents'],
  [`${plan}${plan}`, /line \d: key "steps" already set/],
  [`${plan}\t- kill: leader`, 'line 3 is indented with a tab'],
  [`${plan}  - pause: node-0\n    for: soon`, /steps\[1\]\.for.*\(line 4\)$/],
  [`${plan}  - pause: node-0\n    fro: 1s`, /fro \(line 4\)$/],
  ['', 'expected an object with steps, but got nothing'],
])('the plan %j is refused', (text, message) => {
  expect(() => readFaultPlan(text)).toThrow(message);
});

test('a string above the limit is refused before it is parsed', () => {
  expect(() => readFaultPlan('['.repeat(documentCharactersMax + 1))).toThrow('at most 8 MiB, but got 9 MiB');
  expect(() => parseManifest('['.repeat(manifestCharactersMax + 1))).toThrow('at most 32 MiB, but got 33 MiB');
});

test('a duration can have several parts, and a small number gets a warning', () => {
  expect(['1m30s', '1h2m3s4ms', '1m0s', '1m 30s', '1m30', '0m0s'].map(parseDurationMs)).toEqual([
    90_000,
    3_723_004,
    60_000,
    null,
    null,
    null,
  ]);
  expect(parseFaultPlan(read)).toMatchObject({ steps: [{ forMs: 90_000 }], warnings: [] });
  const warningsOf = (duration) => parseFaultPlan({ steps: [{ at: 0, pause: 'node-0', for: duration }] }).warnings;
  expect([3, '3ms', 500].map(warningsOf)).toEqual([['steps[0].for is 3, which means 3 ms. Write 3s or 3ms'], [], []]);
});

test.each([
  [{ zone: 'US East' }, 'machines[0].zone'],
  [{ architecture: 'arm 64' }, 'machines[0].architecture'],
  [{ labels: { team: 'R&D' } }, 'machines[0].labels["team"]'],
  [{ labels: { 'a/b/c': 'x' } }, 'machines[0].labels["a/b/c"]'],
  [{ taints: [{ key: 'no gpu', effect: 'NoSchedule' }] }, 'machines[0].taints[0].key'],
  [{ taints: [{ key: 'gpu', value: '?', effect: 'NoSchedule' }] }, 'machines[0].taints[0].value'],
  [{ taints: ['a', 'b'].map((value) => ({ key: 'gpu', value, effect: 'NoSchedule' })) }, 'machines[0].taints'],
])('the machine %j is refused, because its node could not register', (machine, place) => {
  expect(checkMachines([machine])).toContain(place);
});

test('a node group whose nodes could not register is rejected', () => {
  expect(checkNodeGroups([{ name: 'a', min: 0, max: 1, zone: 'US East' }])).toContain('nodeGroups[0].zone');
});
