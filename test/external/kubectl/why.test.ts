/** The chain of causes of an object, as users of an unmodified kubectl get it. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { type Binary, kubectlBinaries } from './binaries.ts';
import { Kubectl } from './kubectl.ts';

const binary = kubectlBinaries().at(-1);
const none: Binary = { path: '', version: '(skipped: there is no kubectl 1.29 or newer on this machine)' };
const path = '/api/v1/namespaces/default/pods/web/why';

describe.skipIf(binary === undefined)(`kubectl ${(binary ?? none).version}`, () => {
  let cluster: Cluster;
  let kubectl: Kubectl;

  beforeAll(async () => {
    cluster = await Cluster.start({ masters: 2, nodes: 1 });
    kubectl = new Kubectl(binary ?? none, cluster.kubeconfigPath);
    await kubectl.ok('run web --image=web');
    await cluster.waitFor('pod/web', 'Ready');
  });

  afterAll(async () => {
    kubectl?.[Symbol.dispose]();
    await cluster?.stop();
  });

  test('get --raw prints the chain as text, and as JSON on request', async () => {
    const text = await kubectl.ok(`get --raw ${path}`);
    expect(text).toMatch(/^pod\/web is Running\.\n/);
    expect(text).toMatch(/ you +created pod\/web +revision \d+\n/);
    expect(text).toMatch(/ scheduler +chose node-0 +revision \d+, caused by \d+\n/);
    const why = JSON.parse(await kubectl.ok(`get --raw ${path}?output=json`));
    expect(why).toMatchObject({ object: 'pod/web', cause: null });
  });

  test('why requires permissions to read the object and list the events of its namespace', async () => {
    await kubectl.ok('create role pods --verb=get --resource=pods');
    await kubectl.ok('create rolebinding pods --role=pods --user=ann');
    expect((await kubectl.run(`get --raw ${path} --as=ann`)).stderr).toContain('cannot list resource "events"');
    expect((await kubectl.run(`get --raw ${path} --as=bob`)).stderr).toContain('cannot get resource "pods"');
    await kubectl.ok('create role events --verb=list --resource=events');
    await kubectl.ok('create rolebinding events --role=events --user=ann');
    // For another user, the writes of the administrator are not "you".
    expect(await kubectl.ok(`get --raw ${path} --as=ann`)).toMatch(/ kubernetes-admin +created pod\/web/);
  });

  test('wrong parameters and missing objects are errors', async () => {
    expect((await kubectl.run(`get --raw ${path}?output=xml`)).stderr).toContain('supported values: "text", "json"');
    expect((await kubectl.run(`get --raw ${path}?sinceSeconds=0`)).stderr).toContain('must be greater than 0');
    expect((await kubectl.run('get --raw /api/v1/namespaces/default/pods/none/why')).stderr).toContain(
      '"none" not found',
    );
  });
});
