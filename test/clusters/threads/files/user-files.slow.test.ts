/**
 * No command changes a file of the user, unless the user has named that very file. Each command first runs in an empty
 * folder. The names that it has used there, and names that resemble them, are then given to markers in another folder.
 */
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { CommandLine } from '../../../support/command.ts';
import { has } from '../../../support/needs.ts';
import { careless, site } from '../lab-operator/small-operator.ts';
import { readImage } from './images.ts';
import { serversOnly } from './whole-cluster.ts';

const marker = 'a file of the user\n';
const endings = ['.draft', '.bak', '.tmp', '.1.old'];
const alone = '--masters 1 --nodes 0';

function filesIn(folder: string): string[] {
  return readImage(folder).flatMap(([name, content]) => (content === null ? [] : [name]));
}

function plant(folder: string, names: readonly string[]): void {
  for (const name of names) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), marker);
  }
}

function changed(folder: string, names: readonly string[]): string[] {
  return names.filter((name) => !existsSync(join(folder, name)) || readFileSync(join(folder, name), 'utf8') !== marker);
}

function enter(command: CommandLine, name: string): string {
  command.cwd = join(command.folder, name);
  mkdirSync(command.cwd, { recursive: true });
  return command.cwd;
}

/** Resolves with the top-level names of a data directory while a cluster uses all of its features. */
async function namesOfDataDirectory(dataDirectory: string): Promise<string[]> {
  await using cluster = await Cluster.start({
    masters: 1,
    nodes: 1,
    runtime: 'worker',
    serveEtcd: true,
    dataDirectory,
  });
  await cluster.webhooks.install([]);
  const containers = [{ name: 'web', image: 'threemaster/web', volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  await cluster.apply({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: claim });
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec: { containers, volumes } });
  await cluster.waitFor('pod/web', 'Ready');
  return readImage(dataDirectory).flatMap(([name]) => (name.includes('/') ? [] : [name]));
}

test('a first start and a restore refuse a folder in which any name is taken, and change nothing', async () => {
  await using command = new CommandLine();
  const names = await namesOfDataDirectory(join(command.folder, 'sample'));
  expect(names).toEqual(expect.arrayContaining(['nodes', 'volumes', 'etcd', 'webhooks', 'lock', 'kubeconfig']));
  const backup = join(command.folder, 'saved.db');
  await command.start(`${alone} --name source`);
  await command.json(`snapshot save ${backup} --name source`);
  const all = [...names, 'restore-incomplete'];
  const choices = all.flatMap((name) => [[name], [`${name}/mine.yaml`], [name.toUpperCase()]]);
  for (const [index, markers] of [...choices, all].entries()) {
    const dataDirectory = enter(command, `project-${index}`);
    plant(dataDirectory, markers);
    const before = readImage(dataDirectory);
    const starting = Cluster.start({ ...serversOnly, masters: 1, dataDirectory }).then((cluster) => cluster.stop());
    await expect(starting, markers.join()).rejects.toThrow('cannot become a data directory');
    expect(readImage(dataDirectory), markers.join()).toEqual(before);
  }
  for (const line of [`start --detach ${alone} --data-dir .`, `snapshot restore ${backup} --data-dir .`]) {
    expect((await command.run(line)).stderr).toContain('cannot become a data directory');
    await command.run('delete');
    expect(changed(command.cwd, all)).toEqual([]);
    expect(filesIn(command.cwd)).toHaveLength(all.length);
  }
});

test('later starts and delete remove all files of the cluster, and none that the user has added', async () => {
  await using command = new CommandLine();
  const folder = enter(command, 'project');
  const names = await namesOfDataDirectory(folder);
  const inFolders = ['nodes', 'volumes', 'registry', 'etcd', 'webhooks', 'extensions'].flatMap((name) =>
    ['mine.yaml', 'my-worker/notes.txt'].map((file) => `${name}/${file}`),
  );
  const markers = [...inFolders, ...names.flatMap((name) => endings.slice(1).map((ending) => name + ending))];
  plant(folder, markers);
  await command.json('start --detach --registry --data-dir .');
  await command.json('delete');
  expect(changed(folder, markers)).toEqual([]);
  expect(filesIn(folder).toSorted()).toEqual(markers.toSorted());
});

test('delete removes the directory itself only if the cluster has created it', async () => {
  await using command = new CommandLine();
  const folder = enter(command, 'project');
  for (const dataDirectory of ['new', '.']) {
    await command.json(`start --detach ${alone} --data-dir ${dataDirectory}`);
    await command.json('stop');
    await command.json('start --detach');
    await command.json('delete');
    expect(existsSync(folder)).toBe(true);
    expect(readImage(folder)).toEqual([]);
  }
});

test('delete leaves a data directory alone that another cluster uses, or that the user has replaced', async () => {
  await using command = new CommandLine();
  const folder = enter(command, 'project');
  await command.json(`start --detach ${alone} --data-dir . --name first`);
  await command.json('stop --name first');
  await command.json(`start --detach ${alone} --data-dir . --name second`);
  expect((await command.run('delete --name first')).stderr).toContain('is in use by');
  await command.json('status --name second');
  await command.json('delete --name second');
  const markers = ['kubeconfig', 'cluster.json', 'master-0/notes.txt'];
  plant(folder, markers);
  await command.json('delete --name first');
  expect(changed(folder, markers)).toEqual([]);
});

test('the name of a cluster never takes over a folder of the user in THREEMASTER_HOME', async () => {
  await using command = new CommandLine();
  const home = join(command.folder, 'home');
  const markers = ['src/index.js', 'src/log', 'default/notes.txt'];
  await command.json(`start --detach ${alone}`);
  plant(home, markers);
  expect((await command.run(`start --detach ${alone} --name src`)).stderr).toContain('has other files');
  await command.json('delete');
  expect(filesIn(home).toSorted()).toEqual(markers.toSorted());
  expect(changed(home, markers)).toEqual([]);
});

interface Writer {
  readonly line: string;
  /** The files that the line names. */
  readonly named?: readonly string[];
  readonly before?: readonly string[];
  /** The command has no other name for its files, so it stops. */
  readonly refusal?: string;
}

const inputs = {
  'failing.mjs':
    "export default { nodes: 0, seconds: 1, workloads: ['counters'], check() { throw new Error('wrong'); } };",
  'manager.mjs': readFileSync('test/support/fixtures/small-operator/manager.mjs', 'utf8'),
  'rule.mjs': careless,
  'site.json': JSON.stringify(site),
};
const operator = 'lab operator --scenario ../site.json --quiet 300ms --settle 1s --nodes 0';
const manager = `-- ${process.execPath} ../manager.mjs`;
const failing = 'lab stress ../failing.mjs --simulated --save ../saved.json';
const registry = [`start --detach ${alone} --registry`, 'push shop ..'];

const writers: readonly Writer[] = [
  { line: 'playground' },
  { line: 'lab stress ../failing.mjs --simulated' },
  { line: 'lab stress ../failing.mjs --simulated --save run.json --html run.html', named: ['run.json', 'run.html'] },
  { line: 'lab fuzz ../failing.mjs --runs 2 --failures 1' },
  { line: 'lab replay ../saved.json --no-tries --html run.html', named: ['run.html'], before: [failing] },
  { line: `${operator} --runs 4 ${manager}` },
  { line: 'snapshot save saved.db', named: ['saved.db'], before: [`start --detach ${alone}`] },
  { line: 'image save shop shop.tar', named: ['shop.tar'], before: registry },
  { line: `start --detach ${alone} --kubeconfig config`, named: ['config'] },
  ...(has('shell') ? [{ line: 'envtest --bin-dir bin', refusal: 'already contains other binaries' }] : []),
];

test.for(writers)('$line changes no other files', async ({ line, named = [], before = [], refusal }) => {
  await using command = new CommandLine();
  const root = enter(command, 'root');
  for (const [name, text] of Object.entries(inputs)) writeFileSync(join(root, name), text);
  const sample = enter(command, 'root/sample');
  for (const each of before) await command.run(each);
  const first = await command.run(line);
  const written = filesIn(sample);
  expect(written, first.stderr).toEqual(expect.arrayContaining([expect.any(String), ...named]));
  if (before.length === 0) await command.run('delete');
  const again = await command.run(line);
  expect(filesIn(sample), `its own files are replaced: ${again.stderr}`).toEqual(written);
  if (before.length === 0) await command.run('delete');

  const chosen = written.filter((name) => !named.includes(name));
  const lookalikes = written.flatMap((name) => endings.map((ending) => name + ending));
  for (const [index, taken] of (refusal === undefined ? [chosen] : chosen.map((name) => [name])).entries()) {
    const folder = enter(command, `root/project-${index}`);
    const markers = [...taken, ...lookalikes];
    plant(folder, markers);
    const { code, stderr } = await command.run(line);
    await command.run('delete');
    expect(changed(folder, markers)).toEqual([]);
    if (refusal !== undefined) expect(stderr).toContain(refusal);
    else expect([code, filesIn(folder).length], stderr).toEqual([first.code, markers.length + written.length]);
  }
});

test.runIf(has('symbolicLinks'))('an output with a default name does not follow a symbolic link', async () => {
  await using command = new CommandLine();
  const folder = enter(command, 'project');
  symlinkSync('missing.html', join(folder, 'threemaster-playground.html'));
  expect((await command.run('playground')).stdout).toContain('threemaster-playground-2.html');
  expect(existsSync(join(folder, 'missing.html'))).toBe(false);
});

test('the certificate of a webhook server replaces that of an earlier cluster, but no other', async () => {
  await using command = new CommandLine();
  await using cluster = await Cluster.start({ ...serversOnly, masters: 1 });
  const install = (name: string) => cluster.webhooks.install([], { certificateDirectory: join(command.folder, name) });
  await install('own');
  await install('own');
  for (const name of ['tls.crt', 'tls.key']) {
    plant(command.folder, [`${name}/${name}`]);
    await expect(install(name)).rejects.toThrow('which no cluster has written');
    expect(filesIn(join(command.folder, name))).toEqual([name]);
    expect(changed(command.folder, [`${name}/${name}`])).toEqual([]);
  }
});
