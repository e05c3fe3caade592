/**
 * Features that only the runtime `process` has: limits that are enforced from outside, and the end of all processes of
 * a program.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { otherAddresses, portFreeEverywhere, reach } from '../../../platform/io/addresses.ts';
import { isAlive } from '../../../platform/io/processes.ts';
import { has } from '../../../support/needs.ts';
import { containerConfig, RuntimeHarness } from './runtime-harness.ts';

/** A machine that is busy gives a program little time. */
const patience = { timeout: 20_000 };

let node: RuntimeHarness;

beforeEach(async () => {
  node = await new RuntimeHarness('process').start();
});
afterEach(() => node[Symbol.asyncDispose]());

/** The numbers that a program has written, one a line. */
async function numbersOf(containerId: string, count: number): Promise<number[]> {
  await expect.poll(async () => (await node.logs(containerId)).split('\n').length - 1).toBe(count);
  return (await node.logs(containerId)).trim().split('\n').map(Number);
}

test('a container without a command cannot be started, since an image is a name only', async () => {
  await expect(node.run({ image: 'nginx' })).rejects.toThrow('name one as command');
});

test('a process gets no variables for Services at addresses that the host lacks', async () => {
  const variables = {
    KUBERNETES_SERVICE_HOST: '10.96.0.1',
    KUBERNETES_PORT: 'tcp://10.96.0.1:443',
    WEB_SERVICE_HOST: '127.200.0.9',
    GREETING_ADDR: 'hi',
  };
  const env = Object.entries(variables).map(([name, value]) => ({ name, value }));
  const { containerId } = await node.run({
    command: [
      'node',
      '-p',
      'Object.entries(process.env).map((each) => each.join("=")).filter((each) => /^\\w*(SERVICE_HOST|PORT|ADDR)/.test(each)).sort().join("\\n")',
    ],
    env,
  });
  await node.exited(containerId);
  expect(await node.logs(containerId)).toBe('GREETING_ADDR=hi\nWEB_SERVICE_HOST=127.200.0.9\n');
});

test.runIf(has('signals'))('a process killed by a signal exits with 128 plus the signal number', async () => {
  const { containerId } = await node.run({ command: ['sh', '-c', 'kill -SEGV $$'] });
  expect(await node.exited(containerId)).toMatchObject({ exitCode: 139, reason: 'Error' });
});

/** Only Linux finds a process that has left its group. */
const leaving = has('linux') ? 'setsid' : '';

test.runIf(has('shell'))('child processes end with their program, even in another session', async () => {
  const script = `sleep 1000 & echo $!; ${leaving} sleep 1000 & echo $!; sleep 0.2`;
  const { containerId } = await node.run({ command: ['sh', '-c', script] });
  const pids = await numbersOf(containerId, 2);
  await node.exited(containerId);
  await expect.poll(() => pids.filter(isAlive)).toEqual([]);
});

test.runIf(has('linux'))('a process that exceeds its memory limit is OOMKilled', async () => {
  const command = ['node', '-e', 'const all = []; setInterval(() => all.push(Buffer.alloc(8 << 20, 1)), 5)'];
  const { containerId } = await node.run({ command, memoryLimitBytes: 96 * 1024 * 1024 });
  expect(await node.exited(containerId)).toMatchObject({ exitCode: 137, reason: 'OOMKilled' });
});

test.runIf(has('linux'))('a container with too many processes is killed', async () => {
  const script = 'i=0; while [ $i -lt 300 ]; do sleep 1000 & i=$((i + 1)); done; wait';
  const { containerId } = await node.run({ command: ['sh', '-c', script] });
  expect(await node.exited(containerId)).toMatchObject({ exitCode: 137, reason: 'Error' });
  expect(await node.logs(containerId)).toContain('killed: too many processes');
});

test('stopping the runtime ends all processes and removes all folders except persistent volumes', async () => {
  const script = `const options = { detached: ${has('linux')} };
    const child = child_process.spawn(process.execPath, ['-e', 'setTimeout(() => {}, 999999)'], options);
    console.log(process.pid + '\\n' + child.pid)`;
  const { containerId } = await node.run({ command: ['node', '-e', script] });
  const pids = await numbersOf(containerId, 2);
  const nodes = join(node.folder, 'nodes');
  expect(readdirSync(nodes)).toHaveLength(1);
  await node.kill();
  await expect.poll(() => pids.filter(isAlive)).toEqual([]);
  await expect.poll(() => existsSync(nodes)).toBe(false);
});

test.runIf(has('linux'))('measures the usage of a busy process and its children', async () => {
  const { containerId } = await node.run({ command: ['sh', '-c', '(while :; do :; done) & sleep 1000'] });
  await expect
    .poll(async () => {
      const usage = await node.ask('stats', null);
      const [only] = usage.type === 'done' ? usage.containers : [];
      return only?.containerId === containerId && only.cpuNanoseconds > 50_000_000 && only.cpuNanocores > 10_000_000;
    }, patience)
    .toBe(true);
});

test.runIf(has('loopbackNetwork')).each([
  ['at its pod’s address is refused at all others, and another pod has the same port', 'pod', 'ECONNREFUSED'],
  ['everywhere is everywhere: nothing confines a process', '0.0.0.0', 'answers'],
])('a process that listens %s', async (_name, host, elsewhere) => {
  const port = await portFreeEverywhere();
  const script =
    'require("net").createServer().listen(+process.argv[1], process.argv[2], () => console.log("listening"))';
  const addresses: string[] = [];
  for (const hostname of host === 'pod' ? ['one', 'two'] : ['one']) {
    const { sandboxId, config } = await node.sandbox({ hostname });
    const address = config.podIp ?? '';
    // What a pod gets from `fieldPath: status.podIP`.
    const command = ['node', '-e', script, `${port}`, host === 'pod' ? address : host];
    const containerId = await node.create(sandboxId, containerConfig({ command }));
    await node.ask('startContainer', { containerId });
    await expect.poll(() => node.logs(containerId), patience).toBe('listening\n');
    addresses.push(address);
  }
  for (const address of addresses) expect(await reach(address, port)).toBe('answers');
  expect(await reach('127.0.0.1', port)).toBe(elsewhere);
  const others = otherAddresses().filter((address) => !address.includes(':'));
  expect(await Promise.all(others.map((address) => reach(address, port)))).toEqual(others.map(() => elsewhere));
});
