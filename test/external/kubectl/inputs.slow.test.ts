/**
 * Goal: manifests as other projects publish them run without changes. Method: each is applied twice, in its own
 * namespace. The second time nothing changes, all pods run, and all CRDs can be explained.
 *
 * test/support/fixtures/manifests has the forms that such manifests use. The variable MANIFESTS can name a folder with more.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { Cluster } from '../../../src/index.ts';
import { kubectlBinaries } from './binaries.ts';
import { Kubectl } from './kubectl.ts';

const fixtures = 'test/support/fixtures/manifests';
const { MANIFESTS: published } = process.env;
const binary = kubectlBinaries().at(-1);

function manifestsIn(folder: string): string[] {
  const names = readdirSync(folder).filter((name) => name.endsWith('.yaml'));
  if (names.length === 0) throw new Error(`expected files with the ending .yaml in ${folder}`);
  return names.map((name) => join(folder, name));
}

describe.skipIf(binary === undefined)('published manifests', () => {
  let cluster: Cluster;
  let kubectl: Kubectl;

  beforeAll(async () => {
    cluster = await Cluster.start({ masters: 3, nodes: 5 });
    kubectl = new Kubectl(binary ?? { path: '', version: '' }, cluster.kubeconfigPath);
  });

  afterAll(async () => {
    kubectl?.[Symbol.dispose]();
    await cluster?.stop();
  });

  test.each([fixtures, ...(published === undefined ? [] : [published])].flatMap(manifestsIn))('%s', async (file) => {
    const [text, namespace] = [readFileSync(file, 'utf8'), basename(file, '.yaml')];
    const objects = parseAllDocuments(text).flatMap((document) => document.toJS() ?? []);
    const run = (line: string, input?: string): Promise<string> => kubectl.ok(`-n ${namespace} ${line}`, input);
    await run(`create namespace ${namespace}`);
    expect((await run('apply -f -', text)).match(/ created$/gm)).toHaveLength(objects.length);
    const again = (await run('apply -f -', text)).trim().split('\n');
    // Claim templates are atomic and have defaults, so kubectl sends them each time, as to any cluster.
    expect(again.filter((line) => !line.endsWith(' unchanged') && !line.startsWith('statefulset'))).toEqual([]);
    let [pods, claims] = [0, 0];
    for (const { kind, metadata, spec } of objects) {
      if (kind === 'Deployment' || kind === 'StatefulSet') {
        await run(`rollout status ${kind}/${metadata.name} --timeout=90s`);
        pods += spec.replicas ?? 1;
        claims += (spec.replicas ?? 1) * (spec.volumeClaimTemplates?.length ?? 0);
      } else if (kind === 'CustomResourceDefinition') {
        await run(`wait crd/${metadata.name} --for=condition=Established --timeout=30s`);
        const explained = await run(
          `explain ${spec.names.plural}.spec --api-version=${spec.group}/${spec.versions[0].name}`,
        );
        const { properties } = spec.versions[0].schema.openAPIV3Schema.properties.spec;
        for (const field of Object.keys(properties)) expect(explained).toMatch(new RegExp(`^ +${field}\\t`, 'm'));
      }
    }
    const phases = await run('get pvc,pods -o jsonpath={.items[*].status.phase}');
    expect(phases).toBe([...Array(claims).fill('Bound'), ...Array(pods).fill('Running')].join(' '));
  });

  test('the CRD of the fixtures has its descriptions and columns', async () => {
    await kubectl.ok('apply -f -', readFileSync(join(fixtures, 'loan-crds.yaml'), 'utf8'));
    await kubectl.ok('wait crd/loans.library.example.com --for=condition=Established --timeout=30s');
    expect(await kubectl.ok('explain loan.spec.book')).toContain('The number of the book on its shelf.');
    const loan = { apiVersion: 'library.example.com/v1', kind: 'Loan', metadata: { name: 'a' }, spec: { book: 'b-7' } };
    await kubectl.ok('create -f -', JSON.stringify(loan));
    expect(await kubectl.ok('get loans')).toMatch(/^NAME +READY +BOOK +AGE\na +b-7 +\d+s\n$/);
  });
});
