/**
 * Goal: new versions can read the data directories of earlier ones, and damage is always reported. Method: directories
 * of an earlier version are started. In the logs of clusters with one and with three masters, one byte is changed.
 */
import { createHash, X509Certificate } from 'node:crypto';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import type { ClusterStatus } from '../../../src/cluster/reports/core/cluster-status.ts';
import { Cluster } from '../../../src/index.ts';
import { CommandLine } from '../../support/command.ts';
import { contentsOf, unpack } from '../../support/fixtures/data-directories/directories.ts';

interface Identity {
  readonly certificates: { readonly authority: string };
  readonly adminToken: string;
}

const directories = ['one', 'three', 'quota', 'nodes', 'shop', 'learner', 'ranges', 'reserve'] as const;
const nodesOf = {
  one: [],
  three: ['node-0'],
  quota: ['node-0'],
  nodes: ['node-1', 'node-2'],
  shop: ['node-0'],
  learner: ['node-0'],
  ranges: ['node-0'],
  reserve: ['node-0'],
};

test.for(directories)('a cluster resumes from data directory %s of an earlier version', async (name) => {
  const folder = await unpack(name);
  const identity = JSON.parse(readFileSync(join(folder, 'identity.json'), 'utf8')) as Identity;
  const { revision, keys } = contentsOf(name);
  const cluster = await Cluster.start({ dataDirectory: folder, name, nodes: name === 'one' ? 0 : 1 });
  try {
    expect(cluster.masters()).toHaveLength(name === 'one' ? 1 : 3);
    expect(cluster.nodes()).toEqual(nodesOf[name]);
    expect(cluster.access.token).toBe(identity.adminToken);
    // The certificate has got a key identifier. Its key is the same, so former kubeconfigs keep working.
    const former = new X509Certificate(identity.certificates.authority);
    expect(new X509Certificate(cluster.access.authority).verify(former.publicKey)).toBe(true);
    const { keyValues } = await cluster.store.range({ start: '', end: null });
    const found = new Map(keyValues.map((keyValue) => [keyValue.key, keyValue]));
    const objects = Object.entries(keys).filter(([key]) => key.startsWith('/registry/'));
    expect(objects.length).toBeGreaterThan(50);
    for (const [key, expected] of objects) {
      // The identity Lease of an API server expires an hour after its last renewal.
      if (key.includes('/leases/kube-system/apiserver-')) continue;
      const { createRevision, modRevision, value } = found.get(key) ?? { createRevision: 0, modRevision: 0, value: '' };
      const digest = createHash('sha256').update(value).digest('hex').slice(0, 16);
      // Controllers and kubelets may have gone on with it.
      if (modRevision > revision) expect(`${createRevision} `, key).toBe(expected.slice(0, expected.indexOf(' ') + 1));
      else expect(`${createRevision} ${modRevision} ${digest}`, key).toBe(expected);
    }
    // The quota of that time has refused this write, and the larger one of this start must not bring it back.
    expect(found.has('large-2')).toBe(false);
    const wheels = await cluster.api.list('wheels', { namespace: 'shop' });
    expect(wheels.map(({ metadata }) => metadata.name)).toEqual(['front', 'rear']);
    const more = { apiVersion: 'shop.example.com/v1', kind: 'Wheel', metadata: { name: 'spare', namespace: 'shop' } };
    await cluster.apply(JSON.stringify({ ...more, spec: { name: 'spare' } }));
    expect(await cluster.api.get('wheel/spare', { namespace: 'shop' })).toMatchObject({
      spec: { spokes: 32 },
    });
  } finally {
    await cluster.stop();
    rmSync(folder, { recursive: true });
  }
});

test.for([
  ['learner', { '/a': '1', '/s': '1', leased: '1', z: '1' }],
  ['ranges', { compared: 'equal', kept: '1' }],
] as const)(
  'data directory %s keeps the keys of its pod, and the vote of its promoted learner',
  async ([name, own]) => {
    const folder = await unpack(name);
    const cluster = await Cluster.start({ dataDirectory: folder, name });
    try {
      const { keyValues } = await cluster.store.range({ start: '', end: null });
      const found = keyValues.filter(({ key }) => !/^\/(registry|threemaster)\//.test(key));
      expect(Object.fromEntries(found.map(({ key, value }) => [key, new TextDecoder().decode(value)]))).toEqual(own);
      await expect.poll(() => cluster.inspection.roster.voters()).toEqual(['master-1', 'master-2', 'master-3']);
    } finally {
      await cluster.stop();
      rmSync(folder, { recursive: true });
    }
  },
);

/** Stops the cluster and changes one byte amid the log of each of these masters. Returns the files. */
async function damage(command: CommandLine, data: string, masters: readonly string[]): Promise<string[]> {
  expect((await command.run('stop --name lab')).code).toBe(0);
  const key = '/registry/namespaces/kube-system';
  return masters.map((master) => {
    const segments = readdirSync(join(data, master)).filter((name) => name.endsWith('.log'));
    const files = segments.map((name) => join(data, master, name));
    const file = files.find((name) => readFileSync(name).includes(key)) ?? '';
    const bytes = readFileSync(file);
    const at = bytes.indexOf(key);
    expect(at).toBeGreaterThan(0);
    bytes[at] = 0;
    writeFileSync(file, bytes);
    return file;
  });
}

test("a single master's corrupt log is refused by name, and truncated on request", async () => {
  await using command = new CommandLine();
  const data = join(command.folder, 'data');
  await command.json(`start --detach --name lab --masters 1 --nodes 0 --data-dir ${data}`);
  const [file = ''] = await damage(command, data, ['master-0']);
  const before = readFileSync(file);
  const refused = await command.run('start --detach --name lab');
  expect(refused.code).toBe(1);
  expect(refused.stderr).toContain(`${file}: the log is damaged at byte`);
  expect(refused.stderr).toContain(' start --name lab --cut-damaged-log --data-dir ');
  expect(readFileSync(file).equals(before)).toBe(true);
  const cut = await command.run('start --detach --name lab --cut-damaged-log');
  expect([cut.code, cut.stderr]).toEqual([0, expect.any(String)]);
  expect(readFileSync(`${file}.damaged`).equals(before)).toBe(true);
  await command.run('stop --name lab');
  expect((await command.run('start --detach --name lab')).code).toBe(0);
});

test('a copy taken while a single master writes contains all earlier writes', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'copied-'));
  const [data, copy] = [join(folder, 'data'), join(folder, 'copy')];
  const cluster = await Cluster.start({ dataDirectory: data, masters: 1, nodes: 0 });
  try {
    await cluster.store.put('before', 'the copy');
    cpSync(data, copy, { recursive: true });
    // The lengths of the segments are copied after the segments, as `cp` does by their names.
    for (let count = 0; count < 50; count += 1) await cluster.store.put(`after-${count}`, 'x');
    const lengths = join('master-0', 'segment-lengths');
    const known = readFileSync(join(copy, lengths), 'utf8');
    await expect.poll(() => readFileSync(join(data, lengths), 'utf8')).not.toBe(known);
    cpSync(join(data, lengths), join(copy, lengths));
  } finally {
    await cluster.stop();
  }
  const copied = await Cluster.start({ dataDirectory: copy });
  try {
    expect((await copied.store.get('before'))?.value.toString()).toBe(utf8('the copy').toString());
  } finally {
    await copied.stop();
    rmSync(folder, { recursive: true });
  }
});

test('a cluster runs without a master whose log is damaged, and gets another one by the commands that it names', async () => {
  await using command = new CommandLine();
  const data = join(command.folder, 'data');
  await command.json(`start --detach --name lab --masters 3 --nodes 0 --data-dir ${data}`);
  const [file] = await damage(command, data, ['master-1']);
  const { code, stderr } = await command.run('start --detach --name lab');
  expect([code, stderr]).toEqual([0, expect.stringContaining(`master-1 does not start: ${file}: the log is damaged`)]);
  expect((await command.run('status --name lab')).stdout).toContain(`master-1 does not start: ${file}`);
  const advised = /threemaster (remove-master .*) && threemaster (add-master .*)/.exec(stderr) ?? [];
  for (const line of advised.slice(1)) expect(await command.run(line.trim())).toMatchObject({ code: 0 });
  const status = await command.json<ClusterStatus>('status --name lab');
  expect(status.masters.map(({ name, ready }) => [name, ready])).toEqual([
    ['master-0', true],
    ['master-2', true],
    ['master-3', true],
  ]);
  expect(status.notes).toEqual([]);
  const files = await damage(command, data, ['master-0', 'master-2']);
  const refused = await command.run('start --detach --name lab');
  expect(refused.code).toBe(1);
  for (const each of files) expect(refused.stderr).toContain(each);
});

/** Starts two voters and a learner, and returns their data directory. */
async function startWithLearner(command: CommandLine): Promise<string> {
  const data = join(command.folder, 'data');
  await command.json(`start --detach --name lab --masters 2 --nodes 0 --data-dir ${data}`);
  expect(await command.run('add-master --learner --name lab')).toMatchObject({ code: 0 });
  return data;
}

test('a learner makes up for a damaged voter if the process has ended before it saved the promotion', async () => {
  await using command = new CommandLine();
  const data = await startWithLearner(command);
  const unpromoted = readFileSync(join(data, 'cluster.json'));
  expect(await command.run('promote-master master-2 --name lab')).toMatchObject({ code: 0 });
  await damage(command, data, ['master-0']);
  writeFileSync(join(data, 'cluster.json'), unpromoted);
  const { code, stderr } = await command.run('start --detach --name lab');
  expect([code, stderr]).toEqual([0, expect.stringContaining('The cluster runs without this replica')]);
});

test('the start names the damaged one of two voters, for which a learner without a vote cannot make up', async () => {
  await using command = new CommandLine();
  const data = await startWithLearner(command);
  const [file] = await damage(command, data, ['master-0']);
  const { code, stderr } = await command.run('start --detach --name lab');
  expect([code, stderr]).toEqual([1, expect.stringContaining(`master-0 does not start: ${file}`)]);
});
