/** What macOS and Windows do in their own way. Pods must see the same on all systems. */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { utf8 } from '../../../../src/base/bytes.ts';
import { portFreeEverywhere } from '../../../platform/io/addresses.ts';
import { isAlive } from '../../../platform/io/processes.ts';
import { has } from '../../../support/needs.ts';
import { containerConfig, RuntimeHarness } from './runtime-harness.ts';

test('names that are paths, drives, streams or devices on Windows are files in the container', async () => {
  await using node = await new RuntimeHarness('worker').start();
  writeFileSync(join(node.folder, 'secret'), 'of the machine');
  const outside = `${'..\\'.repeat(5)}secret`;
  const names = [outside, 'C:x', 'NUL', 'a', 'a.', 'a:stream', 'con.txt'];
  const script = `cd /tmp; cat "$1"; for name in "$@"; do echo "$name" > "$name"; done; ls -A; cat "$@"`;
  const { containerId } = await node.run({ command: ['sh', '-c', script, 'sh', ...names] });
  await node.exited(containerId);
  const lines = (await node.logs(containerId)).trimEnd().split('\n');
  expect(lines.filter((line) => line.includes('No such file'))).toHaveLength(1);
  expect(lines.filter((line) => !line.includes('No such file')).sort()).toEqual([...names, ...names].sort());
  expect(readdirSync(node.folder).sort()).toEqual(['nodes', 'secret']);
});

test('the files of a volume are replaced, and a file can become a folder', async () => {
  await using node = await new RuntimeHarness('worker').start();
  const { sandboxId, config } = await node.sandbox();
  const set = async (...paths: string[]): Promise<void> => {
    const files = paths.map((path) => ({ path, bytes: utf8(`${path} of ${paths.length}\n`), mode: 0o400 }));
    const reply = await node.ask('setVolume', { podUid: config.uid, name: 'v', content: { type: 'files', files } });
    expect(reply).toEqual({ type: 'done' });
  };
  await set('aux', 'gone', 'sub');
  const mounts = [{ volume: 'v', containerPath: '/v', subPath: '', isReadOnly: true }];
  const containerId = await node.create(sandboxId, containerConfig({ command: ['sleep', '1000'], mounts }));
  await node.ask('startContainer', { containerId });
  await set('aux', 'sub/a:b');
  expect(await node.sh(containerId, 'ls /v; cat /v/aux /v/sub/*')).toBe('aux\nsub\naux of 2\nsub/a:b of 2\n');
});

test('a process gets its arguments as they are, also through the script that npm makes for a command', async () => {
  await using node = await new RuntimeHarness('process').start();
  const folder = join(node.folder, 'my tools');
  mkdirSync(folder);
  writeFileSync(join(folder, 'tell.js'), 'console.log(JSON.stringify(process.argv.slice(2)))');
  writeFileSync(join(folder, 'tell'), `#!/bin/sh\nexec '${process.execPath}' "$0.js" "$@"\n`, { mode: 0o755 });
  writeFileSync(join(folder, 'tell.cmd'), `@"${process.execPath}" "%~dp0tell.js" %*\r\n`);
  const mark = join(node.folder, 'injected');
  const args = ['a b', '', `x & echo > ${mark}`, '$HOME', 'a|b', '(^)', 'ends\\'];
  const { containerId } = await node.run({ command: ['tell'], args, env: [{ name: 'PATH', value: folder }] });
  await node.exited(containerId);
  expect(await node.logs(containerId)).toBe(`${JSON.stringify(args)}\n`);
  expect(existsSync(mark)).toBe(false);
});

test('a process that is stopped ends with its children', async () => {
  await using node = await new RuntimeHarness('process').start();
  const script = `const child = require('child_process').spawn(process.execPath, ['-e', 'setTimeout(() => {}, 99999)']);
    console.log(process.pid + ' ' + child.pid)`;
  const { containerId } = await node.run({ command: ['node', '-e', script] });
  await expect.poll(() => node.logs(containerId)).toMatch(/^\d+ \d+\n$/);
  const pids = (await node.logs(containerId)).split(' ').map(Number);
  await node.ask('stopContainer', { containerId, graceMs: 10_000 });
  expect(await node.exited(containerId)).toMatchObject({ exitCode: 143 });
  await expect.poll(() => pids.filter(isAlive)).toEqual([]);
});

test.runIf(!has('loopbackNetwork'))('a process that cannot listen gets an error with a remedy', async () => {
  await using node = await new RuntimeHarness('process').start();
  const port = await portFreeEverywhere();
  const command = ['node', '-e', `net.createServer().listen(${port}, '127.0.0.1', () => console.log('on'))`];
  const first = await node.run({ command });
  await expect.poll(() => node.logs(first.containerId)).toBe('on\n');
  const action = { type: 'tcp', host: '', port } as const;
  const probed = await node.ask('probe', { containerId: first.containerId, action, timeoutMs: 10_000 });
  expect(probed).toMatchObject({ isSuccessful: true });
  const { containerId } = await node.run({ command });
  await node.exited(containerId);
  expect(await node.logs(containerId)).toContain('Replicas of a server need the runtime "worker"');
});
