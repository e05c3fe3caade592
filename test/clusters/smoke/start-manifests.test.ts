/** Folders of manifests, empty manifests, and the manifests that a start applies. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

const folder = mkdtempSync(join(tmpdir(), 'threemaster-manifests-'));
const at = (name: string) => join(folder, name);
const simulated = { seed: 1 };
afterAll(() => rmSync(folder, { recursive: true }));

const object = (kind: string, metadata: string, rest = '') =>
  `apiVersion: v1\nkind: ${kind}\nmetadata: { ${metadata} }\n${rest}`;
for (const [name, text] of Object.entries({
  'cluster.yaml': 'nodes: 5\nmachines: [{ zone: east }]\napply: shop',
  'shop/a-pod.yml': object('Pod', 'name: web, namespace: shop', 'spec: { containers: [{ name: a, image: nginx }] }'),
  'shop/namespace.yaml': object('Namespace', 'name: shop'),
  'shop/unused.yaml': '# nothing yet',
  'shop/._a-pod.yml': '\0',
  'shop/README.md': 'text',
  'shop/old.yaml/map.yaml': object('ConfigMap', 'name: old'),
  'other/notes.txt': 'text',
  'typo.yaml': object('ConfigMap', 'name: typo', 'dta: {}'),
})) {
  mkdirSync(dirname(at(name)), { recursive: true });
  writeFileSync(at(name), text);
}

test('a start applies the folder that its file names, namespaces first, and options override the file', async () => {
  await using cluster = await Cluster.start({ config: at('cluster.yaml'), nodes: 1, simulated });
  const nodes = await cluster.api.list('nodes');
  expect(nodes.map(({ metadata }) => metadata.labels['topology.kubernetes.io/zone'])).toEqual(['east']);
  await cluster.waitFor('pod/web', 'Ready', { namespace: 'shop' });
  const again = await cluster.apply(pathToFileURL(at('shop')));
  expect(again.map(({ object: { kind }, change }) => `${kind} ${change}`)).toEqual([
    'Namespace unchanged',
    'Pod unchanged',
  ]);

  for (const empty of ['', '---\n# nothing\n', new Uint8Array(), 'apiVersion: v1\nkind: List\nitems: []'])
    await expect(cluster.apply(empty)).rejects.toThrow('no objects passed to apply: the manifest is empty');
  await expect(cluster.apply(at('shop/unused.yaml'))).rejects.toThrow(`${at('shop/unused.yaml')} is empty`);
  await expect(cluster.apply(at('other'))).rejects.toThrow(`${at('other')} has no manifests`);
  expect(await cluster.apply([])).toEqual([]);
});

test.each([
  ['missing.yaml', /^apply: .*missing.yaml: there is no such file$/],
  ['typo.yaml', /^cannot apply ConfigMap typo of .*typo.yaml: .*unknown field "dta"/],
])('a start with %s fails, and names the file', async (name, message) => {
  await expect(Cluster.start({ nodes: 0, apply: at(name), simulated })).rejects.toMatchObject({
    name: 'ClusterOptionsError',
    message: expect.stringMatching(message),
  });
});

test.each([
  ['cluster.yaml', 'pass { config: "cluster.yaml" }'],
  [{ configFile: 'cluster.yaml' }, 'Did you mean config?'],
])('a start with %j names the option for a file', async (options, hint) => {
  await expect(Cluster.start(options)).rejects.toThrow(hint);
});
