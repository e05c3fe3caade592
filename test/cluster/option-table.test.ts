/** What follows from the table of options: checks, and the options that the command keeps. */
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { parseCommandLine } from '../../src/cli/core/command-line.ts';
import type { StartRequest } from '../../src/cli/core/start-request.ts';
import { type SavedOptions, savedOptions, transientOptions } from '../../src/cli/saved-options.ts';
import { clusterOptions } from '../../src/cluster/options/core/table.ts';
import { type ClusterOptions, ClusterOptionsError } from '../../src/cluster/options/options.ts';
import { defaultReplicaSettings } from '../../src/store/replica/replica-options.ts';
import { checkOptions } from './on-node.ts';

function refusal(options: unknown): string {
  try {
    checkOptions(options as ClusterOptions);
  } catch (error) {
    if (error instanceof ClusterOptionsError) return error.message;
    throw error;
  }
  return 'accepted';
}

test.each(Object.keys(clusterOptions))('%s refuses values of other types, and unknown fields', (name) => {
  // A list of whole numbers is valid for one option, where they are ports.
  const list = name === 'shareWithPods' ? [7.5] : [7];
  for (const value of [-1.5, list, Symbol('value')]) expect(refusal({ [name]: value })).toContain(name);
  const isMap = name === 'images' || name === 'registryMirrors';
  // The scheduler checks its configuration when its plugins are loaded.
  if (!isMap && name !== 'scheduler') expect(refusal({ [name]: { misspelt: 1 } })).toContain(name);
});

test.each([
  [5, 'the options must be an object, not 5'],
  [{ cutDamagedLog: 'false' }, 'cutDamagedLog must be true or false, not "false"'],
  [{ store: { quotaByts: 5 } }, 'unknown option store.quotaByts; the options are quotaBytes, '],
  [{ profile: 'constructor' }, 'profile must be "fast" or "kubernetes", not "constructor"'],
  [{ machines: [{ taints: [{ key: 'a', efect: 'NoSchedule' }] }] }, 'unknown option machines[0].taints[0].efect'],
  [{ bind: '10.0.0.256' }, 'bind must be an IPv4 address'],
  [{ bind: '10.0.0.1', simulated: { seed: 1 } }, 'bind and simulated are mutually exclusive'],
  [{ bind: '10.0.0.1', log: null, store: defaultReplicaSettings }, 'accepted'],
])('%j: %s', (options, message) => {
  expect(refusal(options)).toContain(message);
});

test.each([
  { adminToken: 'sesame' },
  { apiServer: { key: ['sesame'] } },
  { apiServer: { tokens: ['sesame'] } },
  { registry: { users: { 'a:b': 'sesame' } } },
  { etcd: { endpoints: ['http://127.0.0.1'], key: 'sesame' } },
])('the refusal of %j does not show the secret', (options) => {
  expect(refusal(options)).toContain(' must be ');
  expect(refusal(options)).not.toContain('sesame');
});

function request(line: string): StartRequest {
  const invocation = parseCommandLine(line.split(' '), '1');
  if (invocation.type !== 'start') throw new Error(JSON.stringify(invocation));
  return invocation.request;
}

test('a start keeps its options with absolute paths, until another start changes or removes them', () => {
  const usual: SavedOptions = { masters: 3, nodes: 3, profile: 'fast', dataDirectory: null, kubeconfigFile: null };
  const asked = request(
    'start --nodes 0 --port 6443 --stages s --serve-etcd --registry --cni-conf-dir c --etcd-servers http://a --etcd-cafile ca',
  );
  const first = savedOptions(asked, undefined);
  expect(first).toEqual({
    ...usual,
    nodes: 0,
    stagesFile: resolve('s'),
    serveEtcd: true,
    registry: true,
    cni: { confDir: resolve('c') },
    etcd: { servers: ['http://a'], caFile: resolve('ca') },
  });
  expect(transientOptions(asked)).toEqual({ port: 6443 });
  expect(savedOptions(request('start'), first)).toEqual(first);
  const removing = request('start --nodes 3 --stages= --no-serve-etcd --no-registry --no-cni-conf-dir --etcd-servers=');
  expect(savedOptions(removing, first)).toEqual(usual);
});

test('the flag of a field is refused without the main flag of its option', () => {
  expect(() => request('start --cni-bin-dir b')).toThrow('--cni-bin-dir needs --cni-conf-dir');
});

test('a flag that turns off what is on by default is kept', () => {
  const kept = savedOptions(request('start --no-pre-vote --no-check-quorum'), undefined);
  expect(savedOptions(request('start'), kept)).toMatchObject({ preVote: false, checkQuorum: false });
});

test('a config file replaces the options of earlier starts, except for the place of the data', () => {
  const first = savedOptions(request('start --nodes 7 --serve-etcd --data-dir d --apply a --apply b'), undefined);
  expect(first).toMatchObject({ apply: [resolve('a'), resolve('b')] });
  const written = { controlPlane: [{ count: 2 }], scheduler: false, etcd: { endpoints: ['http://a'] } };
  expect(savedOptions({ ...written, ...request('start --config c') }, first)).toEqual({
    ...written,
    masters: 2,
    nodes: 3,
    profile: 'fast',
    dataDirectory: resolve('d'),
    kubeconfigFile: null,
  });
});

test('a file without its flag is refused with the flag', () => {
  expect(() => request('start cluster.yaml')).toThrow('use --config for a file');
});
