/** A module in a `worker` pod sees its volumes through `node:fs`, and the name of its pod through `node:os`. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { utf8 } from '../../../../src/base/bytes.ts';
import { has } from '../../../support/needs.ts';
import { containerConfig, RuntimeHarness } from './runtime-harness.ts';

let node: RuntimeHarness;
let folder: string;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'threemaster-pod-files-'));
  node = await new RuntimeHarness('worker').start();
});
afterEach(async () => {
  await node[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

/** Runs a module with a writable volume at `dataPath` and a read-only one at /etc/app, and returns what it prints. */
async function run(text: string, dataPath = '/data'): Promise<unknown> {
  writeFileSync(join(folder, 'main.mjs'), text);
  const config = node.sandboxConfig({ hostname: 'shop' });
  const files = [{ path: 'token', bytes: utf8('secret'), mode: 0o644 }];
  await node.ask('setVolume', { podUid: config.uid, name: 'app', content: { type: 'files', files } });
  const content = { type: 'empty', isMemory: false, sizeLimitBytes: 0 } as const;
  await node.ask('setVolume', { podUid: config.uid, name: 'data', content });
  const { sandboxId } = (await node.ask('runPodSandbox', { config })) as { sandboxId: string };
  const mounts = [
    { volume: 'app', containerPath: '/etc/app', subPath: '', isReadOnly: true },
    { volume: 'data', containerPath: dataPath, subPath: '', isReadOnly: false },
  ];
  const image = pathToFileURL(join(folder, 'main.mjs')).href;
  const containerId = await node.create(sandboxId, containerConfig({ image, mounts }));
  await node.ask('startContainer', { containerId });
  const { exitCode } = await node.exited(containerId);
  const printed = await node.logs(containerId);
  expect(exitCode, printed).toBe(0);
  return JSON.parse(printed);
}

test('a package reads a volume and the host name in each way that Node.js offers', async () => {
  mkdirSync(join(folder, 'node_modules/client'), { recursive: true });
  const client = `exports.token = require('fs').readFileSync('/etc/app/token', 'utf8'); exports.name = require('os').hostname();`;
  writeFileSync(join(folder, 'node_modules/client/index.js'), client);
  const text = `
    import { createReadStream, exists, readFile, readFileSync } from 'node:fs';
    import * as promises from 'node:fs/promises';
    import { hostname } from 'node:os';
    import { resolve } from 'node:path';
    import { text } from 'node:stream/consumers';
    import { pathToFileURL } from 'node:url';
    import { promisify } from 'node:util';
    import client from 'client';
    const path = '/etc/app/token';
    const read = [
      client.token,
      ...[pathToFileURL(path), Buffer.from(path), resolve('/etc/app/x/../token')].map((each) => readFileSync(each)),
      await promisify(readFile)(path),
      await promises.readFile(path),
      await text(createReadStream(path)),
    ];
    console.log(JSON.stringify([new Set(read.map(String)).size, read[0], await promisify(exists)(path), hostname(), client.name]));`;
  expect(await run(text)).toEqual([1, 'secret', true, 'shop', 'shop']);
});

test('a sequence of calls gives the same results in a volume as in a folder of the machine', async () => {
  const text = `
    import fs from 'node:fs';
    import { finished } from 'node:stream/promises';
    import { promisify } from 'node:util';
    async function use(root, call) {
      const at = (name) => root + '/' + name;
      const steps = [
        ['mkdir', at('a/b'), { recursive: true }], ['writeFile', at('a/one'), '1'], ['appendFile', at('a/one'), '2'],
        ['copyFile', at('a/one'), at('two')], ['rename', at('two'), at('a/b/three')], ['truncate', at('a/one'), 1],
        ['cp', at('a'), at('c'), { recursive: true }], ['readFile', at('c/b/three'), 'utf8'], ['readdir', at('c')],
        ['realpath', at('c/b/../one')], ['unlink', at('c/one')], ['access', at('c/one')], ['rmdir', at('c')],
        ['rm', at('c'), { recursive: true }], ['rm', at('a'), { recursive: true }], ['readdir', root],
      ];
      const results = [];
      for (const [name, ...args] of steps) results.push(await (async () => call(name, args))().catch(({ code }) => code));
      const temporary = await call('mkdtemp', [at('t-')]);
      await finished(fs.createWriteStream(temporary + '/file').end('streamed'));
      results.push(temporary.slice(0, -6), fs.readFileSync(temporary + '/file', 'utf8'));
      fs.rmSync(temporary, { recursive: true });
      return results.map((each) => (typeof each === 'string' ? each.replaceAll('\\\\', '/').replace(/.*\\/(data|plain)/, '') : each));
    }
    const styles = [
      (name, args) => fs[name + 'Sync'](...args),
      (name, args) => promisify(fs[name])(...args),
      (name, args) => fs.promises[name](...args),
    ];
    const both = [[], []];
    for (const style of styles)
      for (const [index, root] of ['/data', ${JSON.stringify(join(folder, 'plain'))}].entries()) both[index].push(await use(root, style));
    console.log(JSON.stringify([...both, fs.realpathSync('/data')]));`;
  mkdirSync(join(folder, 'plain'));
  const [inVolume, onMachine, root] = (await run(text)) as unknown[][];
  expect(inVolume).toEqual(onMachine);
  expect(inVolume?.[0]).toContain('12');
  expect(root).toBe('/data');
});

test('a read-only volume refuses writes with EROFS', async () => {
  const text = `
    import fs from 'node:fs';
    import { finished } from 'node:stream/promises';
    const writes = [
      () => fs.writeFileSync('/etc/app/token', ''),
      () => fs.promises.open('/etc/app/token', 'r+'),
      () => fs.promises.rename('/etc/app/token', '/data/token'),
      () => finished(fs.createWriteStream('/etc/app/new').end()),
    ];
    console.log(JSON.stringify(await Promise.all(writes.map((write) => (async () => write())().catch(({ code }) => code)))));`;
  expect(await run(text)).toEqual(Array(4).fill('EROFS'));
});

test.runIf(has('posixFileNames'))('a volume around the code and the volumes hides neither', async () => {
  writeFileSync(join(folder, 'other.cjs'), 'module.exports = 7;');
  const text = `
    import fs from 'node:fs';
    import other from './other.cjs';
    const root = ${JSON.stringify(tmpdir())};
    fs.writeFileSync(root + '/own', '');
    console.log(JSON.stringify([other, fs.readdirSync(root), fs.readFileSync('/etc/app/token', 'utf8')]));`;
  expect(await run(text, tmpdir())).toEqual([7, ['own'], 'secret']);
});
