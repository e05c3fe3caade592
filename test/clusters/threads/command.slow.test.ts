/**
 * The command from the view of its users: clusters in the background, faults from another terminal, processes that die.
 */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import type { ClusterStatus } from '../../../src/cluster/reports/core/cluster-status.ts';
import { CommandLine, type Started } from '../../support/command.ts';

interface Summary {
  readonly name: string;
  readonly state: string;
  readonly pid: number | null;
}

/** Its exit code says whether all masters are ready, so it is no failure here. */
async function statusOf(command: CommandLine): Promise<ClusterStatus> {
  return JSON.parse((await command.run('status --name lab --output json')).stdout) as ClusterStatus;
}

/** No other test file may give this name to a cluster with a temporary folder. */
const folders = (): readonly string[] => readdirSync(tmpdir()).filter((name) => name.startsWith('threemaster-lab-'));

test('a detached cluster can be controlled from anywhere, and leaves nothing behind when deleted', async () => {
  await using command = new CommandLine();
  const before = folders();
  const started = await command.json<Started>('start --detach --name lab --masters 3 --nodes 1');
  expect(started).toMatchObject({ name: 'lab', ready: true, masters: 3, nodes: 1 });
  expect(statSync(started.kubeconfig).mode & 0o077).toBe(0);
  const twice = await command.run('start --detach --name lab');
  expect([twice.code, twice.stderr]).toEqual([
    1,
    expect.stringContaining(`is already running in process ${started.pid}`),
  ]);

  const status = (await command.json('status --name lab')) as ClusterStatus & Summary;
  expect(status).toMatchObject({ state: 'running', ready: true, leaders: { store: status.leader } });
  expect(status.masters.map(({ name, ready }) => [name, ready])).toEqual([
    ['master-0', true],
    ['master-1', true],
    ['master-2', true],
  ]);
  expect(status.commitIndex).toBeGreaterThan(0);

  const leader = status.leader ?? '';
  expect((await command.run(`kill ${leader} --name lab`)).stdout).toBe(`killed ${leader}\n`);
  await expect.poll(async () => (await statusOf(command)).leader).not.toBe(leader);
  expect((await command.run(`restart ${leader} --name lab`)).code).toBe(0);
  expect((await command.run('partition master-0 master-1,master-2 --name lab')).code).toBe(0);
  expect((await command.run('disturb master-0 master-1 --delay 5ms --drop 1% --name lab')).code).toBe(0);
  expect((await command.run('heal --name lab')).code).toBe(0);
  expect((await command.run('add-node --name lab')).stdout).toBe('node-1 has joined\n');
  expect((await command.run('remove-node node-1 --name lab')).stdout).toBe('node-1 has left\n');
  expect((await command.run('pause node-0/kubelet --for 50ms --name lab')).code).toBe(0);
  const controller = 'master-0/controllers/job-controller';
  expect((await command.run(`kill ${controller} --name lab`)).stdout).toBe(`killed ${controller}\n`);
  expect((await command.run('status --name lab')).stdout).toContain(`${controller} is down. Restart it`);
  expect((await command.run(`restart ${controller} --name lab`)).code).toBe(0);
  expect((await command.run('slow node-0/proxy --run 5ms --name lab')).stdout).toContain('5 ms of every 100 ms');
  expect((await command.run('actors --name lab')).stdout).toMatch(/^ {2}master-\d\/controllers\/job-controller /m);
  expect(await command.json('actors node-0/proxy --name lab')).toMatchObject({
    actors: [{ path: 'node-0/proxy', state: 'slowed', restarts: 0, deadLetters: 0, children: [] }],
  });
  expect((await command.run('actors node-9 --name lab')).code).toBe(1);
  const wrong = await command.run('kill master-9 --name lab');
  expect([wrong.code, wrong.stderr]).toEqual([
    1,
    expect.stringContaining('no member master-9; the members are master-0'),
  ]);

  // The log can grow between the two commands.
  await vi.waitFor(async () => {
    const { stdout: log } = await command.run('logs --name lab');
    expect(log).toContain('elected to run the scheduler');
    const { stdout: ofMaster } = await command.run('logs master-0 --name lab');
    expect(ofMaster.trimEnd().split('\n')).toEqual(log.split('\n').filter((line) => line.includes(' from master-0/')));
  }, 60_000);
  expect(JSON.parse((await command.run('logs --name lab --tail 1 --output json')).stdout)).toHaveProperty('actor');
  const members = 'master-0\t\nmaster-1\t\nmaster-2\t\n:4\n';
  expect((await command.run('complete -- kill --name lab m')).stdout).toBe(members);

  expect((await command.run('stop --name lab')).stdout).toMatch(/^cluster lab is stopped\b/);
  expect(await command.json('list')).toMatchObject({ clusters: [{ name: 'lab', state: 'stopped', pid: null }] });
  expect((await command.run('status --name lab')).code).toBe(1);
  expect((await command.run('delete --name lab')).stdout).toBe('cluster lab is deleted\n');
  expect(await command.json('list')).toEqual({ clusters: [] });
  expect(folders()).toEqual(before);
});

test('a start that is ended before the cluster is ready leaves nothing, whether by a signal or by a command', async () => {
  await using command = new CommandLine();
  const home = join(command.folder, 'home');
  const hasBegun = async (name: string): Promise<boolean> =>
    (await command.run('list')).stdout.split('\n').some((line) => /starting/.test(line) && line.startsWith(name));
  // So many nodes that no machine has them ready before the start is ended.
  const interrupted = command.begin('start --name interrupted --masters 3 --nodes 2000');
  await expect.poll(() => hasBegun('interrupted'), { timeout: 30_000, interval: 10 }).toBe(true);
  interrupted.kill('SIGINT');
  expect(await once(interrupted, 'exit')).toEqual([130, null]);
  expect(existsSync(home) ? readdirSync(home) : []).toEqual([]);
  const stopped = command.begin('start --name stopped --masters 1 --nodes 2000');
  const exited = once(stopped, 'exit');
  await expect.poll(() => hasBegun('stopped'), { timeout: 30_000, interval: 10 }).toBe(true);
  expect(await command.run('stop --name stopped')).toMatchObject({ code: 0 });
  await exited;
  expect(readdirSync(home)).toEqual([]);
});

test('messages name the option that helps, and a dead master shows in the exit code', async () => {
  await using command = new CommandLine();
  const { url } = await command.start('--name first --masters 3 --nodes 0');
  const { port } = new URL(url);
  expect(await command.run(`start --name second --masters 1 --nodes 0 --port ${port}`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(`127.0.0.1:${port} is already in use: choose another port with --port`),
  });
  expect((await command.run('status --name first')).code).toBe(0);
  await command.run('kill master-1 --name first');
  expect((await command.run('status --name first')).code).toBe(1);
  expect((await command.run('stop --name first')).stderr).toContain('its objects are lost');
});

test('the CLI exits silently when its output pipe is closed', async () => {
  await using command = new CommandLine();
  const { stderr } = await command.type(`${process.execPath} dist/command.js faults list | true`);
  expect(stderr).toBe('');
});

/** Runs a command as a user without permissions, who still owns the files of the test. */
const asNobody = ['unshare', '--user'];
const canLosePermissions = spawnSync(asNobody[0] ?? '', [...asNobody.slice(1), 'true']).status === 0;

test.skipIf(!canLosePermissions)('without root, Linux containers are refused with the reason', async () => {
  await using command = new CommandLine(asNobody);
  const reason = 'Linux containers need root: run this command as root';
  const demo = await command.run('demo --runtime containers');
  expect([demo.code, demo.stderr]).toEqual([1, expect.stringMatching(`^threemaster: ${reason}.*\n$`)]);
  const started = await command.run('start --detach --masters 1 --nodes 1 --runtime containers');
  expect([started.code, started.stderr]).toEqual([0, expect.stringContaining(`the pods will not start: ${reason}`)]);
});

test('a folder is pushed to the registry of a cluster', async () => {
  await using command = new CommandLine();
  const shop = mkdtempSync(join(tmpdir(), 'threemaster-shop-'));
  writeFileSync(join(shop, 'main.mjs'), 'console.log(1)');
  const nowhere = await command.run(`push shop:v1 ${shop} --name lab`);
  expect([nowhere.code, nowhere.stderr]).toEqual([1, expect.stringContaining('"shop:v1" names no registry')]);
  await command.json<Started>('start --detach --name lab --masters 1 --nodes 0 --registry');
  const pushed = await command.json<{ image: string }>(`push shop:v1 ${shop} --cmd /main.mjs --name lab`);
  expect(pushed.image).toMatch(/^127\.0\.0\.1:\d+\/shop:v1$/);
  const [registry = ''] = pushed.image.split('/');
  const tags = await fetch(`http://${registry}/v2/shop/tags/list`);
  expect(await tags.json()).toEqual({ name: 'shop', tags: ['v1'] });
  const missing = await command.run('push shop:v1 ./not-there --name lab');
  expect([missing.code, missing.stderr]).toEqual([1, expect.stringContaining('is not a folder')]);
  await command.run('delete --name lab');
  const gone = await command.run('delete --name lab');
  expect([gone.code, gone.stderr]).toEqual([
    1,
    expect.stringMatching(/^threemaster: cluster lab not found; start one with: .+ start --detach\n$/),
  ]);
  rmSync(shop, { recursive: true });
});

test('a cluster whose process was killed is found dead, and cleared by delete', async () => {
  await using command = new CommandLine();
  const before = folders();
  const { pid } = await command.json<Started>('start --detach --name lab --masters 1 --nodes 0');
  process.kill(pid, 'SIGKILL');
  await expect
    .poll(async () => (await command.json<{ clusters: Summary[] }>('list')).clusters[0]?.state)
    .toBe('crashed');
  const status = await command.run('status --name lab');
  expect([status.code, status.stdout]).toEqual([1, expect.stringContaining('cluster lab has crashed')]);
  const kill = await command.run('kill master-0 --name lab');
  expect([kill.code, kill.stderr]).toEqual([1, expect.stringContaining('cluster lab has crashed')]);
  expect((await command.run('delete --name lab')).code).toBe(0);
  expect(folders()).toEqual(before);
});

test('two clusters can share a kubeconfig file, but not a data directory', async () => {
  await using command = new CommandLine();
  const file = join(command.folder, 'config');
  const data = join(command.folder, 'data');
  const options = `--masters 1 --nodes 0 --kubeconfig ${file}`;
  await command.json(`start --detach --name one ${options} --data-dir ${data} --token first-token`);
  const refused = await command.run(`start --detach --name two --masters 1 --data-dir ${data}`);
  expect([refused.code, refused.stderr]).toEqual([
    1,
    expect.stringMatching(/the data directory .* is in use by process \d+/),
  ]);
  await command.json(`start --detach --name two ${options}`);
  const shared = parse(readFileSync(file, 'utf8'));
  expect(shared.contexts.map(({ name }: { name: string }) => name)).toEqual(['threemaster-one', 'threemaster-two']);
  expect(shared.users[0].user.token).toBe('first-token');

  await command.run('stop --name one');
  const masters = await command.run('start --detach --name one --masters 3');
  expect([masters.code, masters.stderr]).toEqual([1, expect.stringContaining('holds a cluster of 1 masters, not 3')]);
  const again = await command.json<Started & { dataDirectory: string }>('start --detach --name one');
  expect(again.dataDirectory).toBe(data);
  expect(parse(readFileSync(again.kubeconfig, 'utf8')).users[0].user.token).toBe('first-token');
  await command.run('delete --name one');
  expect(existsSync(data)).toBe(false);
  expect(parse(readFileSync(file, 'utf8')).contexts).toHaveLength(1);
});

test('a kubeconfig can be created in a new folder, and an unusable one is rejected before startup', async () => {
  await using command = new CommandLine();
  const file = join(command.folder, 'fresh', '.kube', 'config');
  await command.json(`start --detach --masters 1 --nodes 0 --kubeconfig ${file}`);
  expect(parse(readFileSync(file, 'utf8'))['current-context']).toBe('threemaster-default');
  expect(statSync(join(command.folder, 'fresh', '.kube')).mode & 0o077).toBe(0);
  await command.run('delete');

  const taken = join(command.folder, 'notes.txt');
  writeFileSync(taken, 'buy milk\n');
  for (const [wrong, reason] of [
    [taken, 'it is no kubeconfig'],
    [command.folder, 'is a folder, not a file'],
    [join(taken, 'config'), 'ENOTDIR'],
  ]) {
    const refused = await command.run(`start --masters 1 --nodes 0 --kubeconfig ${wrong}`);
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining(reason ?? '')]);
    expect(refused.stderr).not.toContain('starting cluster');
  }
  expect(await command.json('list')).toEqual({ clusters: [] });
});

test('the commands that a demo suggests work as typed, even if its name is already in use', async () => {
  await using commands = new CommandLine();
  await commands.start('--name demo --masters 1 --nodes 0');
  const demo = commands.begin('demo --nodes 1', 'pipe');
  const exited = once(demo, 'exit');
  const suggested: string[] = [];
  for await (const line of createInterface({ input: demo.stdout as Readable })) {
    if (line.startsWith('  ')) suggested.push(line.trim());
    if (line.includes(' kill master')) break;
  }
  for (const line of suggested.filter((text) => text.includes('--name'))) {
    expect([line, (await commands.type(line)).code]).toEqual([line, 0]);
  }
  expect(suggested.map((line) => line.split(' ').slice(0, 3).join(' '))).toContain('node dist/command.js kill');
  expect((await commands.run('pause node-0 --for 100ms --name demo-2')).stdout).toBe('paused node-0 for 100 ms\n');
  expect((await commands.run('stop --name demo-2')).code).toBe(0);
  expect(await exited).toEqual([0, null]);
  await expect.poll(() => commands.json('list')).toMatchObject({ clusters: [{ name: 'demo', state: 'running' }] });
});

test('a cluster starts from its file, and again with the masters that it has gained', async () => {
  await using command = new CommandLine();
  const config = join(command.folder, 'cluster.yaml');
  writeFileSync(join(command.folder, 'map.yaml'), 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: greeting }');
  writeFileSync(config, 'name: lab\nnodes: 4\ncontrolPlane: [{}, { parts: [apiserver] }]\napply: map.yaml\ndataDir: d');
  const refused = await command.run(`start --detach --config ${config}`);
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining(`${config}:5: unknown option dataDir`)]);

  writeFileSync(config, readFileSync(config, 'utf8').replace('dataDir', 'dataDirectory'));
  const { stdout, stderr } = await command.run(`start --detach --config ${config} --nodes 1`);
  expect(stdout).toMatch(/^cluster lab is ready .*: 2 masters, 1 node,.*Pods are fake; .*--runtime worker/s);
  expect(stdout).not.toContain('will not be kept');
  expect(stderr).toContain('applied 1 object of ');
  expect(existsSync(join(command.folder, 'd', 'cluster.json'))).toBe(true);
  expect((await command.run('why configmap/greeting --name lab')).code).toBe(0);
  expect((await command.run('status --name lab')).stdout).toMatch(/pods +fake; .*--runtime worker/);
  await command.json('add-master --name lab');
  await command.json('stop --name lab');
  const again = await command.json('start --detach --name lab --runtime worker');
  expect(again).toMatchObject({ masters: 3, nodes: 1, simulatesPods: false });
});
