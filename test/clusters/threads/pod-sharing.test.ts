/** What a pod on threads has of the machine: only what `shareWithPods` names, and the host paths of earlier versions. */
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { temporaryProject, writeFiles } from '../../platform/io/user-modules/projects.ts';
import { evaluating, evaluator, logOf, resultOf } from '../../support/cases/pod-isolation.ts';
import { unpack } from '../../support/fixtures/data-directories/directories.ts';
import { has } from '../../support/needs.ts';

const options = { masters: 1, nodes: 1, runtime: 'worker' } as const;
const volumeMounts = [{ name: 'host', mountPath: '/host' }];
const app = { 'app/package.json': '{}', 'app/main.cjs': evaluator };
const imagesIn = (folder: string) => ({ app: join(folder, 'app/main.cjs') });

function inHostPath(cluster: Cluster, path: string, line: string, spec: object = {}): Promise<string> {
  const container = { name: 'main', image: 'busybox', command: ['sh', '-c', line], volumeMounts };
  return logOf(cluster, container, { volumes: [{ name: 'host', hostPath: { path } }], ...spec });
}

async function machineServer(at: object): Promise<number> {
  const server = createServer((_, reply) => reply.end('machine')).listen(at);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

test('a config file shares folders and a port, and nothing else', async () => {
  const loopback = { port: 0, host: '127.0.0.1' };
  const [shared, other] = [await machineServer(loopback), await machineServer(loopback)];
  const folder = temporaryProject({
    ...app,
    ...Object.fromEntries(['same/a', 'moved/deep/b', 'private/c'].map((name) => [name, ''])),
    'cluster.yaml': `shareWithPods: [./same, './moved:/data', ${shared}]`,
  });
  const config = join(folder, 'cluster.yaml');
  await using cluster = await Cluster.start({ ...options, config, images: imagesIn(folder) });
  expect(await inHostPath(cluster, join(folder, 'same'), 'ls /host')).toBe('a\n');
  expect(await inHostPath(cluster, '/data/deep', 'ls /host; touch /host/new')).toBe('b\n');
  expect(readdirSync(join(folder, 'moved/deep'))).toEqual(['b', 'new']);
  expect(await inHostPath(cluster, join(folder, 'private'), 'ls /host')).toBe('');
  const body = `return Promise.all(['localhost:${shared}', '127.0.0.1:${shared}', 'localhost:${other}'].map((at) => outcome(async () => (await fetch('http://' + at)).text())));`;
  expect(await resultOf(cluster, evaluating(body))).toEqual(['machine', 'machine', 'ECONNREFUSED']);
});

test('a built-in server that is configured for localhost refuses other clients', async () => {
  await using cluster = await Cluster.start(options);
  const line = `echo 'events {} http { server { listen 127.0.0.1:8001; listen [::1]:8001; listen 8002; } }' > /tmp/nginx.conf
    nginx -c /tmp/nginx.conf > /dev/null 2>&1 &
    httpd -p localhost:8003
    redis-server --bind 127.0.0.1 -::1 --port 8004 > /dev/null &
    for port in 8001 8002 8003 8004; do
      until nc -z localhost $port; do sleep 0.05; done
      nc -z $(hostname -i) $port && echo $port
    done 2> /dev/null
    echo done`;
  expect(await logOf(cluster, { name: 'main', image: 'busybox', command: ['sh', '-c', line] })).toBe('8002\ndone\n');
});

test('the threads that a module starts have the files and the loopback of its pod', async () => {
  const port = await machineServer({ port: 0, host: '127.0.0.1' });
  const thread = `import { fork } from 'node:child_process';
    import { once } from 'node:events';
    import fs from 'node:fs';
    import { createServer } from 'node:http';
    import { parentPort, Worker, workerData } from 'node:worker_threads';
    for (const file of workerData) fs.appendFileSync(file, 'x');
    const machine = await fetch('http://localhost:${port}').then(() => 'reached', (error) => error.cause.code);
    await once(fork('./first.cjs'), 'exit').then(([code]) => fs.appendFileSync('/host/codes', String(code)));
    const nested = "require('fs').appendFileSync('/host/nested', process.env.NODE_OPTIONS)";
    new Worker(nested, { eval: true }).on('exit', () =>
      createServer((_, reply) => reply.end(machine)).listen(81, 'localhost', () => parentPort.postMessage('listens')));`;
  const folder = temporaryProject({ ...app, 'app/thread.mjs': thread, 'app/mine': '', 'app/first.cjs': '' });
  await using cluster = await Cluster.start({ ...options, images: imagesIn(folder) });
  const body = `const files = [__dirname + '/mine', 'new', '/host/file'];
    const replies = [];
    for (const file of ['./thread.mjs', url.pathToFileURL(__dirname + '/thread.mjs')]) {
      const thread = new (require('node:worker_threads').Worker)(file, { workerData: files });
      await events.once(thread, 'message');
      replies.push(await (await fetch('http://localhost:81', { headers: { connection: 'close' } })).text());
      await thread.terminate();
    }
    return [...replies, ...[...files, '/host/nested', '/host/codes'].map((file) => fs.readFileSync(file, 'utf8'))];`;
  const value = '--require ./first.cjs';
  const container = evaluating(body, { volumeMounts, workingDir: '/app' }, [{ name: 'NODE_OPTIONS', value }]);
  const result = await resultOf(cluster, container, { volumes: [{ name: 'host', emptyDir: {} }] });
  expect(result).toEqual(['ECONNREFUSED', 'ECONNREFUSED', 'xx', 'xx', 'xx', value + value, '00']);
  expect(readFileSync(join(folder, 'app/mine'), 'utf8')).toBe('');
  expect(existsSync(join(folder, 'app/new'))).toBe(false);
});

test('the databases of node:sqlite are files of the container', async () => {
  const folder = temporaryProject(app);
  const { DatabaseSync } = createRequire(import.meta.url)('node:sqlite');
  const seed = new DatabaseSync(join(folder, 'app/seed.db'));
  seed.exec('PRAGMA journal_mode = WAL; CREATE TABLE t (k); INSERT INTO t VALUES (1)');
  seed.close();
  const before = readFileSync(join(folder, 'app/seed.db'));
  await using cluster = await Cluster.start({ ...options, images: imagesIn(folder) });
  const body = `const { Database, DatabaseSync } = await import('node:sqlite');
    const rows = (at) => outcome(() => {
      const db = new Database(at);
      db.exec('CREATE TABLE IF NOT EXISTS t (k); INSERT INTO t VALUES (2)');
      return db.prepare('SELECT * FROM t').all().length;
    });
    const places = [__dirname + '/seed.db', 'new.db', '/host/a.db', 'file:/host/a.db?mode=rw', ':memory:', ${JSON.stringify(join(folder, 'out.db'))}];
    const read = new DatabaseSync('seed.db').prepare('SELECT * FROM t').all().length;
    return [read, ...(await Promise.all(places.map(rows))), fs.existsSync('/host/a.db')];`;
  const run = (more: object) =>
    resultOf(cluster, evaluating(body, { volumeMounts, ...more }), { volumes: [{ name: 'host', emptyDir: {} }] });
  expect(await run({})).toEqual([1, 2, 1, 1, 2, 1, 1, true]);
  const refused = 'ERR_SQLITE_ERROR';
  const securityContext = { readOnlyRootFilesystem: true };
  expect(await run({ securityContext })).toEqual([1, refused, refused, 1, 2, 1, refused, true]);
  expect(readdirSync(folder, { recursive: true })).toEqual(
    ['app', 'app/main.cjs', 'app/package.json', 'app/seed.db'].map((name) => join(name)),
  );
  expect(readFileSync(join(folder, 'app/seed.db'))).toEqual(before);
});

test('mkstemp and openAsBlobSync use the files of the container', async () => {
  const folder = temporaryProject(app);
  await using cluster = await Cluster.start({ ...options, images: imagesIn(folder) });
  const body = `const prefix = __dirname + '/made-';
    const made = [
      fs.mkstempSync(prefix),
      await fs.promises.mkstemp(prefix),
      await new Promise((resolve) => fs.mkstemp(prefix, (_, file) => resolve(file))),
    ];
    for (const { fd, handle } of made) fs.writeSync(fd ?? handle.fd, 'abc');
    await made[1].handle.close();
    return made.map(({ path }) => [path.startsWith(prefix), fs.openAsBlobSync(path).size]);`;
  expect(await resultOf(cluster, evaluating(body))).toEqual(Array.from({ length: 3 }, () => [true, 3]));
  expect(readdirSync(join(folder, 'app'))).toEqual(['main.cjs', 'package.json']);
});

test('a container has the usual folders for logs and temporary files', async () => {
  await using cluster = await Cluster.start({ ...options, images: imagesIn(temporaryProject(app)) });
  const body = "return ['/var/log', '/var/tmp', '/dev/shm'].map((folder) => fs.readdirSync(folder));";
  expect(await resultOf(cluster, evaluating(body))).toEqual([[], [], []]);
});

test('a heap snapshot is a file of the container', async () => {
  const folder = temporaryProject(app);
  await using cluster = await Cluster.start({ ...options, images: imagesIn(folder) });
  const body = "return fs.statSync(require('node:v8').writeHeapSnapshot(__dirname + '/heap')).size > 0;";
  expect(await resultOf(cluster, evaluating(body))).toBe(true);
  expect(existsSync(join(folder, 'app/heap'))).toBe(false);
});

test.runIf(existsSync('/etc/os-release'))('a package can tell for which system it must load an add-on', async () => {
  await using cluster = await Cluster.start({ ...options, images: imagesIn(temporaryProject(app)) });
  const release = await resultOf(cluster, evaluating("return fs.readFileSync('/etc/os-release', 'utf8');"));
  expect(release).toBe(readFileSync('/etc/os-release', 'utf8'));
});

test('a path that does not exist cannot be shared', async () => {
  const missing = join(temporaryProject({}), 'missing');
  await expect(Cluster.start({ shareWithPods: [`${missing}:/data`] })).rejects.toThrow(`${missing} does not exist`);
});

test.runIf(has('posixFileNames'))('a Unix socket of the machine is reached only through a shared volume', async () => {
  const folder = temporaryProject({ ...app, 'run/note': '' });
  const [inProject, outside, shared] = ['app/db', 'run/other', 'run/db'].map((name) => join(folder, `${name}.sock`));
  for (const path of [inProject, outside, shared]) await machineServer({ path });
  const shareWithPods = [`${shared}:/run/db.sock`];
  await using cluster = await Cluster.start({ ...options, images: imagesIn(folder), shareWithPods });
  // In its folder on the machine, this path is too long for a socket.
  const own = `/tmp/${'long'.repeat(15)}/own.sock`;
  const body = `const get = (socketPath) => outcome(async () => String((await events.once((await events.once(http.get({ socketPath }), 'response'))[0], 'data'))[0]));
    fs.mkdirSync(path.dirname('${own}'));
    const server = http.createServer((_, reply) => reply.end('own')).listen('${own}');
    const replies = await Promise.all(${JSON.stringify([inProject, outside, '/host', own])}.map(get));
    server.close();
    return [...replies, fs.existsSync('${own}')];`;
  const volumes = [{ name: 'host', hostPath: { path: '/run/db.sock', type: 'Socket' } }];
  const result = await resultOf(cluster, evaluating(body, { volumeMounts }), { volumes });
  expect(result).toEqual(['ENOENT', 'ENOENT', 'machine', 'own', false]);
});

test.runIf(has('symbolicLinks'))('a hostPath follows no link out of its node', async () => {
  const folder = temporaryProject({ mine: '' });
  await using cluster = await Cluster.start(options);
  await inHostPath(cluster, '/data', `ln -s '${folder}' /host/link`);
  expect(await inHostPath(cluster, '/data/link', 'ls /host; touch /host/new')).toBe('');
  expect(readdirSync(folder)).toEqual(['mine']);
});

test.runIf(has('posixFileNames'))(
  'a data directory keeps the host paths of its nodes, also for processes',
  async () => {
    const folder = temporaryProject({ 'machine/mine': '' });
    const given = { ...options, dataDirectory: join(folder, 'data') };
    const path = join(folder, 'machine');
    {
      await using cluster = await Cluster.start(given);
      const line = 'ls "$HOME/host/"; touch "$HOME/host/kept"';
      expect(await inHostPath(cluster, path, line, { runtimeClassName: 'process' })).toBe('');
      const spec = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path } };
      await cluster.apply({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'stays' }, spec });
    }
    await using cluster = await Cluster.start(given);
    expect(await inHostPath(cluster, path, 'ls /host')).toBe('kept\n');
    expect(readdirSync(path)).toEqual(['mine']);
  },
);

test.runIf(has('posixFileNames'))('the pods of a data directory of 0.8.0 still find their files', async () => {
  // The objects of the directory name this path. If somebody else has it, `mkdirSync` fails.
  const machine = '/tmp/threemaster-former-host-paths';
  mkdirSync(machine);
  const dataDirectory = await unpack('host-paths');
  onTestFinished(() => [machine, dataDirectory].forEach((path) => void rmSync(path, { recursive: true })));
  writeFiles(machine, { 'notes/starts': 'started\n', 'reports/old': '', 'disk/old': '', 'other/mine': '' });
  for (const starts of [2, 3]) {
    await using cluster = await Cluster.start({ ...options, name: 'host-paths', dataDirectory });
    await expect.poll(() => readFileSync(join(machine, 'notes/starts'), 'utf8')).toBe('started\n'.repeat(starts));
    for (const name of ['reports', 'disk'])
      expect(await inHostPath(cluster, join(machine, name), 'ls /host')).toBe('old\n');
    await inHostPath(cluster, join(machine, 'other'), 'rm -f /host/mine');
    expect(existsSync(join(machine, 'other/mine'))).toBe(true);
    // The paths stay shared without the objects that named them.
    if (starts === 2) await cluster.api.delete('cronjob/reports', { namespace: 'shop' });
  }
});
