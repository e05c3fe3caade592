/** The command of a mapped image does the same in a pod as in its project on plain Node.js, which is the judge. */
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { Cluster } from '../../../../../src/index.ts';
import { linkPackages } from '../../../../platform/io/user-modules/projects.ts';
import { has } from '../../../../support/needs.ts';
import { podLog } from '../../../../support/pod-log.ts';
import { settings, writeWorkspace } from './projects.ts';

interface Case {
  readonly container: { readonly command?: string[]; readonly args?: string[]; readonly workingDir?: string };
  readonly env?: Record<string, string>;
  /** The arguments with which plain Node.js does the same, if they are not those of `command`. */
  readonly node?: readonly string[];
}

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'my (workspace) ')));
afterAll(() => rmSync(folder, { recursive: true }));
const project = writeWorkspace(folder, {
  'relative.cjs': `console.log(require('node:fs').existsSync('vitest.config.ts'), process.cwd() === __dirname);`,
  'test/fixtures/in.txt': 'in',
  'uploads/mine.txt': 'mine',
  'archive/old.txt': 'old',
  'template/index.html': 'new',
  'public/index.html': 'old',
  'public/sub/deep.txt': 'deep',
  'entries.cjs': `const fs = require('node:fs');
    const [upload] = fs.readdirSync('/app/uploads', { withFileTypes: true });
    fs.unlinkSync(upload.parentPath + '/' + upload.name);
    const folder = fs.opendirSync('/app/archive');
    const old = folder.readSync();
    folder.closeSync();
    fs.unlinkSync(old.parentPath + '/' + old.name);
    fs.cpSync('template', 'public', { recursive: true });
    const all = fs.readdirSync('public', { recursive: true }).sort().join().replace('\\\\', '/');
    console.log(upload.parentPath, fs.readFileSync('public/index.html', 'utf8'), all, fs.readFileSync('public/sub/deep.txt', 'utf8'));`,
  'wipe.cjs': `const fs = require('node:fs'); const read = (path) => fs.readFileSync(path, 'utf8');
    fs.appendFileSync('config/default.json', ' ');
    fs.renameSync('/work/test', 'moved');
    fs.writeFileSync('made.js', 'module.exports = require("inner")');
    console.log(read('config/default.json').length, read('moved/fixtures/in.txt'), read(__dirname + '/made.js').length);
    console.log(require('/work/made'), require('./made.js'), require('/work/node_modules/inner'), read('loud.up').length);
    for (const name of fs.readdirSync('/work')) fs.rmSync(fs.realpathSync('/work') + '/' + name, { recursive: true });
    fs.mkdirSync('config');
    console.log(fs.readdirSync('.'), fs.readdirSync('config'), fs.existsSync('.env'));`,
  'outside.cjs': `const fs = require('node:fs');
    console.log(fs.existsSync(require.resolve(${JSON.stringify(join(folder, 'settings/port.js'))})), require('../.kube/a.cjs'));`,
  '../.kube/a.cjs': "module.exports = require('node:fs').existsSync(__filename);",
  'where.cjs': "console.log(require('node:fs').existsSync('default.json'), typeof gc);",
  'mounted.cjs': `const fs = require('node:fs');
    console.log(process.cwd(), require('./config/more/settings').port, fs.readdirSync(__dirname + '/config'));
    console.log(require('/app/config/more/port'), fs.readFileSync('config/more/name.json', 'utf8'));`,
  'static.mjs': "import plugin from '/settings/plugin.mjs'; console.log(plugin);",
  'links.cjs': `const fs = require('node:fs');
    console.log(fs.readlinkSync('/settings/port.js'), fs.lstatSync('/settings/..data').isSymbolicLink());`,
  'watch.cjs': `const fs = require('node:fs'); const read = () => fs.readFileSync('/settings/port.js', 'utf8');
    fs.watch('/settings/port.js', (type) => type === 'rename' && console.log('file', read()));
    fs.watch('/settings', (_, name) => name === '..data' && console.log('folder', read()));`,
  'tool.cjs': "require('node:child_process').execFile('npm', ['-v'], ({ code }) => console.log(code));",
  'native.mjs': `import { hash } from 'needs-native'; import pack from 'likes-native';
    console.log(pack());
    try { hash(); } catch ({ code, message }) { console.log(code, /hash\\.node/.test(message)); }`,
  'node_modules/needs-native/index.js': `let binding;
    try { binding = require('./hash.node'); } catch { throw new Error('no binding for this platform'); }
    class Hasher extends binding.Base {}
    exports.hash = binding.hash;`,
  'node_modules/needs-native/hash.node': '',
  'node_modules/likes-native/index.js': `try { module.exports = require('./pack.node').pack; }
    catch { module.exports = () => 'fallback'; }`,
  'node_modules/likes-native/pack.node': '',
});
linkPackages(project, 'pino');

const data = { ...settings, 'task.js': "console.log(require('inner'));" };
const node = (...words: string[]): Case['container'] => ({ command: ['node', ...words] });
const cases: Readonly<Record<string, Case>> = {
  'the mapped file gets the arguments': { container: { args: ['a', '-b'] }, node: ['src/main.cjs', 'a', '-b'] },
  'options and NODE_OPTIONS': {
    container: node('--import', './second.mjs', '--env-file=.env', '--no-warnings', 'line.cjs', '--port=80'),
    env: { NODE_OPTIONS: '--max-old-space-size=512 --require ./first.cjs', GREETING: 'hi' },
  },
  'npm start': {
    container: { command: ['npm', 'start'], args: ['--', '-v'], workingDir: '/usr/src/app' },
    env: { GREETING: 'hello' },
    node: ['--env-file=.env', '-r', './first.cjs', 'line.cjs', '--port', '80', '-v'],
  },
  'a bin': { container: { command: ['migrate', 'up'] }, node: ['node_modules/@acme/tools/bin/run', 'up'] },
  'the files of the project': { container: node('files.cjs') },
  'the project at /app': { container: { ...node('/app/files.cjs'), workingDir: '/app' }, node: ['files.cjs'] },
  'an absolute path without workingDir': { container: node('/app/files.cjs'), node: ['files.cjs'] },
  '--expose-gc': { container: node('--expose-gc', 'where.cjs') },
  'modules in volumes': { container: node('volume.cjs') },
  'hooks of Module': { container: node('hooks.cjs') },
  'a compiler in a preload': { container: node('-r', './compiler.cjs', 'compiled.js') },
  'require of ES modules': { container: node('interop.cjs') },
  TZ: { container: node('zone.cjs'), env: { TZ: 'America/New_York' } },
};

async function onNode({ container, env, node: args = container.command?.slice(1) }: Case): Promise<string> {
  const all = { SETTINGS: join(folder, 'settings'), DATA: join(folder, 'data'), ...env };
  return (await promisify(execFile)(process.execPath, args, { cwd: project, env: all })).stdout;
}

describe.each([
  ['on threads', {}],
  ['in simulation', { simulated: { seed: 1 } }],
])('%s', (_, mode) => {
  const isSimulated = 'simulated' in mode;
  let cluster: Cluster;
  let pods = 0;
  beforeAll(async () => {
    const images = { app: join(project, 'src/main.cjs') };
    cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', images, ...mode });
    await cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' }, data });
    return () => cluster.stop();
  });

  async function start({ container, env }: Case): Promise<string> {
    const name = `pod-${++pods}`;
    const variables = Object.entries({ SETTINGS: '/settings', DATA: '/data', ...env });
    const volumeMounts = [
      ...['/settings', '/app/config/more'].map((mountPath) => ({ name: 'settings', mountPath })),
      ...['/data', '/tmp'].map((mountPath) => ({ name: 'data', mountPath })),
    ];
    const volumes = [
      { name: 'settings', configMap: { name: 'settings' } },
      { name: 'data', emptyDir: {} },
    ];
    const own = { name, image: 'app', volumeMounts, env: variables.map(([key, value]) => ({ name: key, value })) };
    const spec = { restartPolicy: 'Never', containers: [{ ...own, ...container }], volumes };
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
    return name;
  }

  /** Resolves with the log, followed by the message of a failure. */
  async function run(given: Case): Promise<string> {
    const name = await start(given);
    const pod = await cluster.waitFor(`pod/${name}`, ({ status }) => /Succeeded|Failed/.test(status.phase));
    const { exitCode, message } = pod.status.containerStatuses[0].state.terminated;
    const log = (await podLog(cluster, name)).replace(/^\((node:\d+\) Experimental|Use `node|Support for).*\n/gm, '');
    return exitCode === 0 ? log : `${log}failed: ${message}`;
  }

  test.each(Object.entries(cases))('%s', async (_name, given) => {
    const [expected, actual] = await Promise.all([onNode(given), run(given)]);
    expect(expected).not.toBe('');
    expect(actual).toBe(expected);
  });

  test.runIf(has('posixFileNames'))('a volume around the installation of Threemaster does not hide it', async () => {
    const given = cases['options and NODE_OPTIONS'];
    const volumeMounts = [{ name: 'data', mountPath: join(process.cwd(), 'dist') }];
    expect(await run({ ...given, container: { ...given.container, volumeMounts } })).toBe(await onNode(given));
  });

  test.runIf(isSimulated).each(['one', 'several'])('pino logs through %s of its transports', async (count) => {
    const given = { container: node('logs.cjs', count) };
    expect(await run(given)).toBe(await onNode(given));
  });

  test('what cannot be run is refused by name', async () => {
    expect(await run({ container: { command: ['python3', 'job.py'] } })).toMatch(/failed: .*"python3" is no bin/);
    expect(await run({ container: { command: ['psql', '$(KEY)'] }, env: { KEY: 'hunter2' } })).not.toMatch('hunter2');
    expect(await run({ container: node('--fly', 'line.cjs') })).toMatch(/failed: .*--fly/);
  });

  test('a volume below the working directory is part of the project', async () => {
    const log = await run({ container: { ...node('mounted.cjs'), workingDir: '/app' } });
    expect(log).toMatch(/app 80 \[ 'default.json'.*\]\n80 "shop"\n$/);
  });

  test('a relative path starts in the project, and not in the folder of the test', async () => {
    expect(await run({ container: node('relative.cjs') })).toBe('false true\n');
  });

  test('a container that empties its workingDir leaves the project alone', async () => {
    const log = await run({ container: { ...node('wipe.cjs'), workingDir: '/work' } });
    expect(log).toBe("14 in 33\n1 1 1 24\n[ 'config' ] [] false\n");
    expect(readFileSync(join(project, 'config/default.json'), 'utf8')).toBe('{ "size": 3 }');
    const names = ['test/fixtures/in.txt', 'node_modules/linked/index.js', 'made.js'];
    expect(names.map((name) => existsSync(join(project, name)))).toEqual([true, true, false]);
  });

  test('the entries of a folder lead to the files of the container, also after a copy', async () => {
    const log = await run({ container: { ...node('entries.cjs'), workingDir: '/app' } });
    expect(log).toBe('/app/uploads new index.html,sub,sub/deep.txt deep\n');
    expect(['uploads/mine.txt', 'archive/old.txt'].map((name) => existsSync(join(project, name)))).toEqual([
      true,
      true,
    ]);
  });

  test('workingDir can be below the folder that the command names', async () => {
    expect(await run({ container: { ...node('/app/where.cjs'), workingDir: '/app/config' } })).toBe('true undefined\n');
  });

  test('a module in a volume finds the packages of the project', async () => {
    expect(await run({ container: { ...node('config/more/task.js'), workingDir: '/app' } })).toBe('1\n');
  });

  test('the mapped file runs for its build, for a plain word, and with options that it cannot have', async () => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const env = { NODE_OPTIONS: '--openssl-legacy-provider --max-http-header-size=65536' };
    expect(await run({ container: node('dist/main.js', 'a'), env })).toBe('["main",["a"],true]\n');
    expect(await run({ container: { command: ['serve'] } })).toBe('["main",["serve"],true]\n');
    // A node on a thread prints its own warnings.
    if (isSimulated) expect(warn.mock.calls.join()).toMatch(/dist\/main.js.*--openssl.*--max-http.*"serve"/);
  });

  test.runIf(isSimulated)('the loader shows no file that it has only resolved, and none of .kube', async () => {
    expect(await run({ container: node('outside.cjs') })).toBe('false false\n');
  });

  test('the main module can be in a volume', async () => {
    expect(await run({ container: { ...node('settings.js'), workingDir: '/settings' } })).toBe('');
  });

  test('an import statement finds a volume', async () => {
    expect(await run({ container: node('static.mjs') })).toBe('81\n');
  });

  test.runIf(isSimulated || has('symbolicLinks'))('the files of a ConfigMap are links', async () => {
    expect(await run({ container: node('links.cjs') })).toBe('..data/port.js true\n');
  });

  test.runIf(isSimulated)('an add-on fails at its first call, unless its package has a fallback', async () => {
    expect(await run({ container: node('native.mjs') })).toBe('fallback\nERR_NOT_SIMULATED true\n');
  });

  test.runIf(isSimulated)('the callback of a child process gets the refusal', async () => {
    expect(await run({ container: node('tool.cjs') })).toBe('ERR_NOT_SIMULATED\n');
  });

  test.runIf(isSimulated)('the watch of a file of a ConfigMap sees only its first update', async () => {
    const name = await start({ container: node('watch.cjs') });
    await cluster.waitFor(`pod/${name}`, 'Ready');
    for (const port of ['1', '2']) {
      await cluster.api.patch('configmap/settings', { data: { 'port.js': port } });
      await cluster.sleep(5_000);
    }
    expect(await podLog(cluster, name)).toBe('file 1\nfolder 1\nfolder 2\n');
  });
});
