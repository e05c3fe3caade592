import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { addressOf, parseAddress, runOfScenario } from '../../../../src/additions/pages/playground/core/address.ts';
import { editableManifest } from '../../../../src/additions/pages/playground/core/editable.ts';
import { scenarios } from '../../../../src/additions/pages/playground/core/scenarios.ts';
import { defaultSetup } from '../../../../src/additions/pages/playground/core/setup.ts';
import { exportedTest } from '../../../../src/additions/pages/playground/exported-test.ts';

const withActions = (...actions: object[]): string => `seed=1&actions=${encodeURIComponent(JSON.stringify(actions))}`;

test('a run round-trips through its address', () => {
  const run = {
    setup: { ...defaultSetup, seed: 7, masters: 5, layout: 'arbiter', preVote: false, emulatedVersion: '1.30' },
    actions: [{ atMs: 5, type: 'apply', manifest: 'a: "&=#% ü"\n' }],
    guide: { scenario: 'split-brain', step: 2 },
    end: { atMs: 9, hash: '0012' },
  };
  expect(parseAddress(new URL(`file:///p.html#${addressOf(run)}`).hash.slice(1))).toEqual({ type: 'run', run });
  expect(addressOf({ setup: defaultSetup, actions: [] })).toBe('seed=1');
});

test.each(Object.keys(scenarios))('the name %s is an address', (name) => {
  expect(parseAddress(`scenario=${name}`).run).toEqual(runOfScenario(name));
  expect(parseAddress(`scenario=${name}&seed=2`).run.setup).toEqual({ ...runOfScenario(name).setup, seed: 2 });
  expect(parseAddress(addressOf(runOfScenario(name))).run).toEqual(runOfScenario(name));
});

test.each([
  ['masters=8', 'masters must be an integer from 1 to 7, not 8'],
  ['master=3', 'Did you mean masters?'],
  ['schedulerPlugins=%22x.js%22', 'unknown option schedulerPlugins'],
  ['scenario=constructor', 'scenario must be'],
  ['seed=1&actions=%5B%7B%22at', 'Copy the whole link'],
  ['seed=1&atMs=5', 'hash must be'],
  ['actions=[null]', 'actions must be a list'],
  [withActions({ atMs: 5, type: 'stop' }), 'actions[0].type must be'],
  [withActions({ atMs: 5, type: 'heal' }, { atMs: 5, type: 'heal' }), 'actions[1].atMs must be an integer from 6'],
  [withActions({ atMs: 5, type: 'apply', manifest: 'secrets.yaml' }), 'actions[0].manifest must be YAML'],
  [withActions({ atMs: 5, type: 'faults', plan: 'plan.yaml' }), 'actions[0].plan must be a fault plan'],
  [withActions({ atMs: 5, type: 'acquireLock', holder: 'x = 1', lock: 'l' }), 'actions[0].holder must be'],
  [`${withActions({ atMs: 5, type: 'heal' })}&atMs=4&hash=a`, 'from 1 to 4'],
  ['x'.repeat(1_000_001), 'more than 1000000 characters'],
])('bad address %# is refused', (address, message) => {
  expect(parseAddress(address)).toEqual({ type: 'malformed', message: expect.stringContaining(message) });
});

test.each(["'", '`', '${1}', '\\', 'a\nb', 'a\r\n`', '\u2028', '"); throw 1; ("'])(
  '%j stays text in a test',
  (text) => {
    const plan = JSON.parse(`{"__proto__": 1, ${JSON.stringify(text)}: ${JSON.stringify(text)}}`);
    const performed = [{ action: { atMs: 1, type: 'faults', plan }, end: { atMs: 1, error: null } }];
    const [, code] = /faults\.run\((.*)\);\n {2}await until/s.exec(
      exportedTest(defaultSetup, performed, { atMs: 2, hash: '' }),
    );
    expect(JSON.stringify(new Function(`return ${code}`)())).toBe(JSON.stringify(plan));
  },
);

test('an editable manifest omits server-set fields', () => {
  const annotations = '{ kubectl.kubernetes.io/last-applied-configuration: x, a: b }';
  const stored = `metadata: { name: web, uid: u, resourceVersion: "4", annotations: ${annotations} }\nspec: 1\nstatus: 2\n`;
  expect(parse(editableManifest(stored))).toEqual({ metadata: { name: 'web', annotations: { a: 'b' } }, spec: 1 });
});
