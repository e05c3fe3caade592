/** A pod reaches no file or port of the machine. The same cases run in simulation and on threads. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../src/index.ts';
import { writeFiles } from '../../platform/io/user-modules/projects.ts';
import { has } from '../needs.ts';
import { podLog } from '../pod-log.ts';

/** Runs the body of an async function that it gets as a variable, and prints the result. */
export const evaluator = `const outcome = (work) => (async () => work())().then((value) => value ?? 'ok', (error) => error.cause?.code ?? error.code ?? error.message);
  const modules = ['fs', 'os', 'net', 'http', 'http2', 'tls', 'dgram', 'events', 'url', 'util', 'path'];
  const run = new (async () => {}).constructor('outcome', '__dirname', 'require', ...modules, process.env.BODY);
  run(outcome, __dirname, require, ...modules.map((name) => require('node:' + name))).then((result) => {
    console.log(JSON.stringify(result ?? null));
    if (!process.env.STAYS) process.exit(0);
  });`;

export function evaluating(body: string, more: object = {}, variables: readonly object[] = []): object {
  return { name: 'main', image: 'app', env: [{ name: 'BODY', value: body }, ...variables], ...more };
}

let lastPod = 0;

/** Runs a pod until its container `main` has ended, and resolves with the log of that. */
export async function logOf(cluster: Cluster, container: object, spec: object = {}): Promise<string> {
  lastPod += 1;
  const name = `case-${lastPod}`;
  const whole = { restartPolicy: 'Never', terminationGracePeriodSeconds: 0, containers: [container], ...spec };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: whole });
  await cluster.waitFor(`pod/${name}`, ({ status }) => /Succeeded|Failed/.test(status.phase));
  const log = await podLog(cluster, name);
  await cluster.api.delete(`pod/${name}`);
  return log;
}

export async function resultOf(cluster: Cluster, container: object, spec: object = {}): Promise<unknown> {
  const log = await logOf(cluster, container, spec);
  expect(log).toMatch(/^[^\n]*\n$/);
  return JSON.parse(log);
}

/** Returns all that a call could change in a folder. */
function stateOf(folder: string): readonly string[] {
  return ['', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })].map((name) => {
    const stats = statSync(join(folder, name));
    const content = stats.isFile() ? readFileSync(join(folder, name), 'utf8') : '';
    return `${name} ${stats.mode} ${stats.mtimeMs} ${stats.nlink} ${content}`;
  });
}

/** Makes each change in each style, to files of the machine in `folder`, and returns those that have failed. */
const changes = `const failed = new Set();
  const styles = [(name, args) => fs[name + 'Sync'](...args), (name, args) => util.promisify(fs[name])(...args), (name, args) => fs.promises[name](...args)];
  for (const [index, style] of styles.entries()) {
    const at = (name) => [String, Buffer.from, url.pathToFileURL][index](path.join(folder, 'style' + index, name));
    const text = (name) => path.join(folder, 'style' + index, name);
    const calls = [
      ['chmod', at('file'), 0o600], ['utimes', at('file'), 1, 1], ['appendFile', at('file'), 'x'], ['truncate', at('file'), 1],
      ['writeFile', at('new'), 'x'], ['copyFile', at('file'), at('copy')], ['link', at('file'), at('hard')], ['mkdir', at('made')],
      ['mkdtemp', text('t-')], ['cp', text('tree'), text('other'), { recursive: true }], ['rename', at('file'), at('moved')],
      ['unlink', at('tree/leaf')], ['rmdir', at('tree')], ['rm', text('gone'), { recursive: true }],
    ];
    for (const [name, ...args] of calls) await outcome(async () => void (await style(name, args))).then((code) => failed.add(code));
  }
  const file = path.join(folder, 'file');
  const others = [
    async () => { const handle = await fs.promises.open(file); await handle.chmod(0o600); await handle.utimes(1, 1); await handle.close(); },
    () => fs.fchmodSync(fs.openSync(path.join(folder, 'second')), 0o600),
    () => void fs.readFileSync(path.join(folder, 'read'), { flag: 'a+' }),
    () => fs.closeSync(fs.openSync(path.join(folder, 'created'), fs.constants.O_CREAT)),
    async () => { const handle = await fs.promises.open(file, 'r+'); await handle.write('x'); await handle.close(); },
    async () => void (await events.once(fs.createWriteStream(file).end('x'), 'close')),
  ];
  for (const other of others) failed.add(await outcome(other));
  return [...failed];`;

const targets = (folder: string): Record<string, string> =>
  Object.fromEntries(
    [
      'file',
      'second',
      ...[0, 1, 2].flatMap((n) => ['file', 'tree/leaf', 'gone/leaf'].map((name) => `style${n}/${name}`)),
    ].map((name) => [join(folder, name), 'marker']),
  );

const connects = `const connects = (port, host) => outcome(async () => { const socket = net.connect(port, host); await events.once(socket, 'connect'); socket.destroy(); });`;

export function testPodIsolation(mode: ClusterOptions): void {
  let cluster: Cluster;
  let folder: string;
  const run = (body: string, more: object = {}, spec: object = {}) => resultOf(cluster, evaluating(body, more), spec);
  const shell = (line: string, more: object = {}) => ({
    name: 'main',
    image: 'busybox',
    command: ['sh', '-c', line],
    ...more,
  });

  beforeAll(async () => {
    folder = realpathSync(mkdtempSync(join(tmpdir(), 'threemaster-isolation-')));
    writeFiles(folder, {
      'app/package.json': '{}',
      'app/main.cjs': evaluator,
      ...targets('app/own'),
      ...targets('machine'),
      ...targets('node_modules/tool'),
    });
    const images = { app: join(folder, 'app/main.cjs') };
    cluster = await Cluster.start({ masters: 1, nodes: 2, runtime: 'worker', images, ...mode });
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(folder, { recursive: true });
  });

  describe('files', () => {
    const quoted = (name: string): string => JSON.stringify(join(folder, name));
    const readOnly = { securityContext: { readOnlyRootFilesystem: true } };

    test.each([
      ['below __dirname', () => "__dirname + '/own'", {}, ['ok']],
      ['by a relative path', () => "'own'", {}, ['ok']],
      ['below /app', () => "'/app/own'", { workingDir: '/app' }, ['ok']],
      ['in an installed package', () => quoted('node_modules/tool'), {}, ['ok']],
      ['elsewhere on the machine', () => quoted('machine'), {}, ['ENOENT']],
      ['with a read-only root', () => "__dirname + '/own'", readOnly, ['EROFS']],
    ])('no change %s reaches the machine', async (_name, place, container, outcomes) => {
      const before = stateOf(folder);
      expect(await run(`const folder = ${place()}; ${changes}`, container)).toEqual(outcomes);
      expect(stateOf(folder)).toEqual(before);
    });

    test('a container has its own files, which end with it', async () => {
      const before = stateOf(folder);
      const body = `const folders = [os.tmpdir(), os.homedir(), process.env.HOME + '/.config', '/var/lib/notes', __dirname, ${quoted('machine')}];
        return folders.map((each) => {
          const file = each + '/file';
          const existed = fs.existsSync(file);
          fs.mkdirSync(each, { recursive: true });
          fs.writeFileSync(file, 'own');
          return existed + ' ' + fs.readFileSync(file, 'utf8');
        });`;
      for (const pod of ['first', 'second']) expect(await run(body), pod).toEqual(Array(6).fill('false own'));
      expect(stateOf(folder)).toEqual(before);
    });

    test.runIf(has('symbolicLinks'))('a link leads to the files of the container', async () => {
      const before = stateOf(folder);
      const body = `fs.symlinkSync(${quoted('machine')}, '/tmp/absolute');
        fs.symlinkSync('../'.repeat(30) + ${quoted('machine')}, '/tmp/relative');
        fs.symlinkSync(__dirname + '/own', '/tmp/project');
        return Promise.all(['absolute', 'relative', 'project'].map((name) => outcome(() => fs.appendFileSync('/tmp/' + name + '/file', 'x'))));`;
      expect(await run(body)).toEqual(['ENOENT', 'ENOENT', 'ok']);
      expect(stateOf(folder)).toEqual(before);
    });

    test('a read-only root leaves volumes writable, and errors name the path in the container', async () => {
      const body = `const write = (file) => outcome(() => fs.writeFileSync(file, ''));
        const missing = await fs.promises.readFile('/tmp/none').catch((error) => error.message);
        return [await write('/tmp/a'), await write('a'), await write('/data/a'), await outcome(() => fs.mkdtempSync('/tmp/')), missing];`;
      const container = { ...readOnly, volumeMounts: [{ name: 'data', mountPath: '/data' }] };
      expect(await run(body, container, { volumes: [{ name: 'data', emptyDir: {} }] })).toEqual([
        'EROFS',
        'EROFS',
        'ok',
        'EROFS',
        "ENOENT: no such file or directory, open '/tmp/none'",
      ]);
    });

    test('the shell and Node.js have the same files', async () => {
      const body = "fs.writeFileSync('/tmp/b', fs.readFileSync('/tmp/a', 'utf8')); return 1;";
      const command = ['sh', '-c', 'echo shared > /tmp/a; node main.cjs; cat /tmp/b'];
      expect(await logOf(cluster, evaluating(body, { command }))).toBe('1\nshared\n');
    });

    test('a hostPath is a folder of its node, and survives the pod and a restart of the node', async () => {
      const before = stateOf(folder);
      const volumes = [{ name: 'host', hostPath: { path: join(folder, 'machine') } }];
      const container = shell('ls /host; echo x > /host/$NODE', {
        env: [{ name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }],
        volumeMounts: [{ name: 'host', mountPath: '/host' }],
      });
      const on = (nodeName: string) => logOf(cluster, container, { nodeName, volumes });
      expect([await on('node-0'), await on('node-1')]).toEqual(['', '']);
      await cluster.restart('node-0');
      expect([await on('node-0'), await on('node-1')]).toEqual(['node-0\n', 'node-1\n']);
      expect(stateOf(folder)).toEqual(before);
    });
  });

  describe('loopback', () => {
    /** Starts a TCP and a UDP server of the machine at all of its addresses. */
    async function machineServers() {
      const heard: string[] = [];
      const server = createServer((_, reply) => reply.end('machine')).on('connection', () => heard.push('tcp'));
      await once(server.listen(0), 'listening');
      const datagrams = createSocket('udp4').on('message', (bytes) => heard.push(String(bytes)));
      await once(datagrams.bind(0), 'listening');
      onTestFinished(() => void [server.close(), datagrams.close()]);
      return { heard, port: (server.address() as AddressInfo).port, datagrams };
    }

    test.each([false, true])('no client reaches a server of the machine (hostNetwork: %s)', async (hostNetwork) => {
      const { heard, port, datagrams } = await machineServers();
      const body = `${connects} const port = ${port};
        const hosts = [undefined, 'localhost', '127.0.0.1', '127.0.0.2', '127.255.0.1', '0.0.0.0', '::1', '::', '::ffff:127.0.0.1', '::ffff:7f00:1'];
        const results = await Promise.all([
          ...hosts.map((host) => connects(port, host)),
          ${hostNetwork ? '' : 'connects(port, os.hostname()),'}
          outcome(() => fetch('http://localhost:' + port)),
          outcome(() => events.once(http.get('http://127.0.0.1:' + port), 'response')),
          outcome(() => events.once(tls.connect(port, '127.0.0.1'), 'secureConnect')),
          outcome(() => events.once(http2.connect('http://127.0.0.1:' + port), 'connect')),
        ]);
        for (const [type, host] of [['udp4'], ['udp4', 'localhost'], ['udp4', '127.0.0.2'], ['udp4', '0.0.0.0']]) {
          await new Promise((sent) => dgram.createSocket(type).send('sent', ${datagrams.address().port}, host, sent));
          const socket = dgram.createSocket(type).on('error', () => {});
          await new Promise((connected) => socket.connect(${datagrams.address().port}, host, connected));
          await new Promise((sent) => socket.send('connected', sent));
        }
        return [...new Set(results)];`;
      expect(await run(body, {}, { hostNetwork })).toEqual(['ECONNREFUSED']);
      const line = `for host in localhost 127.0.0.1 127.0.0.2 0.0.0.0; do
        curl -s $host:${port}; wget -qO- $host:${port}; nc -z $host ${port} && echo open; done 2> /dev/null; echo done`;
      expect(await logOf(cluster, shell(line), { hostNetwork })).toBe('done\n');
      // Datagrams arrive in order, so none of the pod can follow this one.
      datagrams.send('last', datagrams.address().port, '127.0.0.1');
      await expect.poll(() => heard).toEqual(['last']);
    });

    test('the containers of a pod reach a server at localhost, and other pods do not', async () => {
      const serve = `const servers = [[81, '127.0.0.1'], [8082, 'localhost'], [8083]].map((at) => http.createServer((request, reply) => reply.end(String(request.socket.localPort))).listen(...at));
        const echo = dgram.createSocket('udp4').on('message', (bytes, from) => echo.send(bytes, from.port, from.address)).bind(8084, '127.0.0.1');
        await Promise.all([...servers, echo].map((each) => events.once(each, 'listening')));
        await events.once(net.createServer().listen(8085), 'listening');`;
      const stays = [{ name: 'STAYS', value: 'yes' }];
      const probe = { tcpSocket: { port: 8085 }, periodSeconds: 1 };
      const server = evaluating(serve, { name: 'server', startupProbe: probe }, stays);
      const sidecar = { initContainers: [{ ...server, restartPolicy: 'Always' }] };
      const ask = `const texts = await Promise.all(['127.0.0.1:81', 'localhost:8082', 'localhost:8083'].map(async (at) => (await fetch('http://' + at)).text()));
        const socket = dgram.createSocket('udp4');
        socket.connect(8084, () => socket.send('echo'));
        const [bytes, from] = await events.once(socket, 'message');
        return [...texts, bytes + ' ' + from.port, await outcome(() => events.once(net.createServer().listen(8082, '0.0.0.0'), 'listening'))];`;
      expect(await run(ask, {}, sidecar)).toEqual(['81', '8082', '8083', 'echo 8084', 'EADDRINUSE']);
      expect(await logOf(cluster, shell('curl -s localhost:81; wget -qO- 127.0.0.1:8082'), sidecar)).toBe('818082');

      await cluster.apply({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: 'local' },
        spec: { containers: [server] },
      });
      const { status } = await cluster.waitFor('pod/local', 'Ready');
      const reach = `${connects} return Promise.all([...[81, 8082, 8083].map((port) => connects(port, '${status.podIP}')), connects(8083, 'localhost')]);`;
      expect(await run(reach)).toEqual(['ECONNREFUSED', 'ECONNREFUSED', 'ok', 'ECONNREFUSED']);
    });
  });
}
