/** No reader of manifests loses a value silently. The judge of the texts is the API server, which gets the same body. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readScenario } from '../../../src/additions/operators/process/scenario.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { checkStages } from '../../../src/cluster/options/stage-options.ts';
import { Cluster } from '../../../src/index.ts';
import { objectsIn } from '../../../src/platform/cluster/own-server.ts';

const options = { masters: 1, nodes: 0, controllers: [], simulated: { seed: 1 } };
const configMap = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name} }\n`;
const glued = configMap('first') + configMap('second');
const texts = {
  yaml: glued,
  json: '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "second"}, "data": {"a": "1", "a": "2"}}',
};

function warningsOfProcess(): readonly string[] {
  const warnings: string[] = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((text) => void warnings.push(String(text)));
  onTestFinished(() => spy.mockRestore());
  return warnings;
}

test.for(['yaml', 'json'] as const)('apply treats duplicate keys of %s as the API server does', async (encoding) => {
  const emitted = warningsOfProcess();
  await using cluster = await Cluster.start(options);
  const body = { encoding, patch: null, bytes: utf8(texts[encoding]) };
  const place = { group: '', version: 'v1', resource: 'configmaps', namespace: 'default' };
  const request = (fieldValidation: string) =>
    ({ type: 'resource', verb: 'create', ...place, body, parameters: { fieldValidation, dryRun: 'All' } }) as never;
  const { status } = await cluster.api.request(request('Strict')).catch((error) => error);
  const { warnings } = await cluster.api.send(request('Warn'));
  expect(warnings).not.toEqual([]);

  await expect(cluster.apply(texts[encoding], { validate: 'strict' })).rejects.toMatchObject({ status });
  for (const change of ['created', 'unchanged'])
    expect(await cluster.apply(texts[encoding])).toMatchObject([{ change, warnings }]);
  expect((await cluster.apply(texts[encoding], { validate: 'ignore' }))[0]).not.toHaveProperty('warnings');
  expect(emitted).toEqual([...warnings, ...warnings].map((text) => `ConfigMap second: ${text}`));
});

test('a warning belongs to its object, and has the line in the whole text', async () => {
  warningsOfProcess();
  await using cluster = await Cluster.start(options);
  const applied = await cluster.apply(`${configMap('a')}---\n${configMap('b')}kind: ConfigMap\n`);
  expect(applied.map(({ warnings }) => warnings)).toEqual([undefined, ['line 8: key "kind" already set in map']]);
});

test('to override a merged key is no duplicate', async () => {
  await using cluster = await Cluster.start(options);
  const text =
    'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a, labels: &all { a: x } }\ndata: { <<: *all, a: z }';
  expect(await cluster.apply(text, { validate: 'strict' })).toMatchObject([{ object: { data: { a: 'z' } } }]);
});

test.for<[string, (folder: string) => Promise<unknown>]>([
  ['the option apply', async (folder) => (await Cluster.start({ ...options, apply: [folder] })).stop()],
  ['the scenario of an operator', (folder) => readScenario([join(folder, 'glued.yaml')])],
  ['the installation of webhooks and extensions', (folder) => objectsIn(folder, ['APIService'])],
])('%s warns of duplicate keys', async ([, read]) => {
  const emitted = warningsOfProcess();
  const folder = mkdtempSync(join(tmpdir(), 'threemaster-duplicates-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'glued.yaml'), glued);
  await read(folder);
  expect(emitted).toContain(`${join(folder, 'glued.yaml')}: line 5: key "kind" already set in map`);
});

test('the option stages warns of duplicate keys', () => {
  const stage = `apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: { name: gone }
spec: { resourceRef: { apiGroup: v1, kind: Pod }, selector: {}, next: { delete: true } }
`;
  expect(checkStages(stage + stage)).toMatchObject({
    warnings: expect.arrayContaining(['line 6: key "kind" already set in map']),
  });
});
