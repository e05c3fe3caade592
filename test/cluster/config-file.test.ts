/** Config files: what they give, where their errors point, and their schema. */
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { repositoryText } from '../../scripts/repository-text.ts';
import { nearestName } from '../../src/base/nearest-name.ts';
import { readConfig } from '../../src/cluster/options/config-file.ts';
import { configSchemaText } from '../../src/cluster/options/config-schema.ts';
import { nodeEnvironment } from '../../src/platform/cluster/node-system.ts';
import { fits } from './faults/json-schema.ts';

const folder = mkdtempSync(join(tmpdir(), 'threemaster-config-'));
const path = join(folder, 'cluster.yaml');
const schema = JSON.parse(configSchemaText());
afterAll(() => rmSync(folder, { recursive: true }));

function read(content: string | Uint8Array, overrides = {}) {
  writeFileSync(path, content);
  return readConfig(path, nodeEnvironment, (written) => ({ ...written, ...overrides }));
}

const refusal = (content: string, overrides = {}) =>
  read(content, overrides).then(
    () => 'accepted',
    ({ name, message }) => `${name}: ${message.replace(path, 'FILE')}`,
  );

const whole = `# a cluster in Zürich
controlPlane:
  - { count: 3, parts: [store] }
  - { count: 2, parts: [apiserver, controllers, scheduler], emulatedVersion: 1.35 }
nodes: 4
timing:
dataDirectory: data
machines:
  - zone: zurich
    capacity: { cpu: 8, memory: 1.50 }
    taints: [{ key: gpu, effect: NoSchedule }]
scheduler:
  profiles:
    - plugins: { score: { disabled: [{ name: ImageLocality }] } }
apply:
  - ../manifests
  - { apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { path: data } }
`;

test('a file has the options of the library, with paths from its folder and numbers as they are written', async () => {
  const written = parse(whole.replace('timing:\n', ''));
  written.controlPlane[1].emulatedVersion = '1.35';
  written.machines[0].capacity = { cpu: '8', memory: '1.50' };
  written.apply[0] = join(folder, '..', 'manifests');
  expect(await read(whole)).toEqual({ ...written, dataDirectory: join(folder, 'data') });
});

test.each(
  Object.entries({
    'Windows line ends': whole.replaceAll('\n', '\r\n'),
    'a byte order mark': `\uFEFF${whole}`,
    'UTF-16': Buffer.from(`\uFEFF${whole}`, 'utf16le'),
    'document markers': `---\n${whole}...\n`,
    'an empty document first': `---\n# nothing\n---\n${whole.replace('cpu: 8', 'cpu: "8"')}---\n`,
    'no last line end': whole.trimEnd(),
    'an indented whole': whole.replaceAll(/^/gm, '  '),
  }),
)('a file with %s gives the same options', async (_, content) => {
  expect(await read(content)).toEqual(await read(whole));
});

test('a file can be JSON that names its schema, and names files of stages and plugins', async () => {
  writeFileSync(join(folder, 'stages.yaml'), '# none\n');
  writeFileSync(join(folder, 'plugins.mjs'), 'export const plugins = {};');
  const json = { $schema: 'x', stages: 'stages.yaml', scheduler: { modules: ['plugins.mjs'] } };
  expect(await read(JSON.stringify(json, null, '\t'))).toEqual({
    stages: '# none\n',
    scheduler: { modules: [join(folder, 'plugins.mjs')] },
  });
});

/** The schema refuses these, too. */
const malformed = [
  ['nodes: 1\nmaster: 3', /^FILE:2: unknown option master; .*Did you mean masters\?$/],
  ['data-dir:', /^FILE:1: unknown option data-dir; .*Did you mean dataDirectory\?$/],
  ['nodes: 1\nsimulated: { seed: 1 }', /^FILE:2: unknown option simulated; /],
  ['\nnodes: "3"', /^FILE:2: nodes must be an integer from 0 to 5000, not "3"$/],
  ['machines:\n- {}\n- zone: a\n  lables: {}', /^FILE:4: unknown option machines\[1\]\.lables; .*mean labels\?$/],
  [
    'machines:\n- labels:\n    a.b/c: x\n    a.b/d: true',
    /^FILE:4: machines\[0\]\.labels\["a.b\/d"\] must be a label value/,
  ],
  ['machines:\n- taints:\n  - effect: NoSchedule', /^FILE:3: machines\[0\]\.taints\[0\]\.key must be /],
  ['scheduler:\n  profiles:\n  - schedulerName: a\n    plugin: {}', /^FILE:4: unknown option .*mean plugins\?$/],
  ['scheduler:\n  profiles:\n  - pluginConfig: 5', /^FILE:3: scheduler.profiles\[0\].pluginConfig must be a list/],
  ['timing:\n  heartbeatMs: 100\n  electionTimeout: 5', /^FILE:3: .*Did you mean electionTimeoutMs\?$/],
  ['publish:\n- 8080:web', /^FILE:2: publish\[0\] must be an object such as /],
  ['etcd:\n  servers: [http://127.0.0.1]', /^FILE:2: unknown option etcd.servers; the options are endpoints/],
];

test.each([
  ...malformed,
  ['nodes: 1\nfeatureGates: { Nope: true }', /^FILE:2: unrecognized feature gate: Nope$/],
  ['nodes: 1\nemulatedVersion: 1.30', /^FILE:2: emulation version 1.30 is not between /],
  ['masters: 2\nnodes: 1\nlearners: 2', /^FILE:3: learners must be an integer from 0 to 1, not 2$/],
  ['---\n---\nnodes: 1\nnode: 1', /^FILE:4: unknown option node; /],
  ['nodes: 1\nnodes: 2', /^FILE: line 2: key "nodes" already set/],
  ['machines:\n\t- {}', /^FILE: line 2 is indented with a tab/],
  ['timing:\n\u00A0 heartbeatMs: 100', /^FILE: line 2 is indented with a character /],
  ['# nothing', /^FILE: the file is empty; expected options /],
  ['- masters: 3', /^FILE: the file is a list; /],
  ['kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4', /^FILE: this is a Cluster of kind.x-k8s.io\/v1alpha4; /],
  ['nodes: 1\n---\nnodes: 2', /^FILE: the file has several documents/],
  ['nodes: 1\nstages: missing.yaml', /^FILE:2: cannot read the stages file: .*missing.yaml: there is no such file$/],
])('%j is refused with its location', async (content, message) => {
  const [name, text] = (await refusal(content)).split(/: (.*)/s);
  expect([name, text]).toEqual(['ClusterOptionsError', expect.stringMatching(message)]);
});

test('the options are checked together with the overrides, and the file is not blamed for those', async () => {
  expect(await refusal('learners: 2', { masters: 3 })).toBe('accepted');
  expect(await refusal('nodes: 2', { nodes: -1 })).toMatch(/^ClusterOptionsError: nodes must be /);
});

test('the schema in the package is that of the checks; otherwise run npm run docs', () => {
  expect(repositoryText('docs/cluster.schema.json')).toBe(configSchemaText());
  expect(fits(parse(whole.replace('timing:\n', '')), schema)).toBe(true);
  expect(malformed.filter(([content]) => fits(parse(content), schema))).toEqual([]);
});

test.each([
  ['mastres', 'masters'],
  ['Node_Groups', 'nodeGroups'],
  ['dataDir', 'dataDirectory'],
  ['workerNodes', 'nodes'],
  ['networking', undefined],
  ['x', undefined],
])('the nearest name to %s is %s', (given, nearest) => {
  expect(nearestName(given, ['masters', 'nodes', 'nodeGroups', 'name', 'dataDirectory'])).toBe(nearest);
});

test('a map overrides the keys that it has merged, but repeats none of its own', async () => {
  const base = 'machines:\n  - &a { zone: east, labels: { version: 1.10 } }\n  - &b { <<: *a, zone: west }\n  - ';
  const { machines } = await read(`${base}{ <<: [*b, *a] }`);
  expect(machines).toEqual(['east', 'west', 'west'].map((zone) => ({ zone, labels: { version: '1.10' } })));
  expect(await refusal(`${base}{ <<: *a, zone: b, zone: c }`)).toContain('line 4: key "zone" already set');
  expect(await refusal(`${base}{ zone: b, <<: *a }`)).toContain('line 4: the merge replaces the key "zone"');
});

test('a large file is refused by its size, whatever it contains', async () => {
  writeFileSync(path, '');
  truncateSync(path, 9 * 2 ** 20);
  await expect(readConfig(path, nodeEnvironment, (written) => written)).rejects.toThrow('at most 8 MiB, but got 9 MiB');
});
