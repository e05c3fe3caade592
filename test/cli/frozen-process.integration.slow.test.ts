/** The CLI's client and `stop`, with short time limits, against a process that only has a control server. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ControlClient, controlLimits } from '../../src/cli/control-client.ts';
import { ProcessEnder } from '../../src/cli/end-process.ts';
import type { Running } from '../../src/cli/home.ts';
import { isProcessRunning, type ProcessIdentity } from '../../src/platform/data-directory/process-identity.ts';
import { has } from '../support/needs.ts';

const limits = { ...controlLimits, noticeMs: 100, frozenMs: 1_500, responseMs: 1_500, exitMs: 1_500 };
const block = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)';

interface Server {
  readonly child: ChildProcess;
  readonly running: Running;
  readonly notices: string[];
  readonly warn: (line: string) => void;
}

/** `onReady` and `onCommand` are statements. The server replies to pings with `pong`. */
async function serve({ onReady = '', onCommand = '', pong = {} }): Promise<Server> {
  const program = `
    const server = require('node:http').createServer(async (request, response) => {
      const { type } = await require('node:stream/consumers').json(request);
      if (type === 'ping') response.end('${JSON.stringify(pong)}');
      else { ${onCommand} }
    });
    server.listen(0, '127.0.0.1', () => { console.log(server.address().port); ${onReady} });`;
  const child = spawn(process.execPath, ['-e', program], { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const [port] = (await once(createInterface({ input: child.stdout }), 'line')) as [string];
  const place = { controlUrl: `http://127.0.0.1:${port}/control`, controlToken: '', url: '', temporaryFolder: null };
  const notices: string[] = [];
  const running = { ...place, process: identityOf(child) };
  return { child, running, notices, warn: (line) => void notices.push(line) };
}

function identityOf({ pid = 0 }: ChildProcess): ProcessIdentity {
  const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  return { pid, started: `${boot} ${readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ')[19]}` };
}

describe.runIf(has('linux'))('a frozen process', () => {
  test('is reported as suspended, with remedies, and gets no command', async () => {
    const { child, running, notices, warn } = await serve({ onCommand: 'process.exit(7);' });
    child.kill('SIGSTOP');
    const client = new ControlClient('lab', running, warn, limits);
    await expect(client.send({ type: 'heal' })).rejects.toThrow(
      `Resume it with \`kill -CONT ${child.pid}\`, or end it with: threemaster stop --name lab`,
    );
    expect(notices).toEqual([
      `waiting for cluster lab: its process ${child.pid} is suspended, as by SIGSTOP or Ctrl-Z`,
    ]);
    child.kill('SIGCONT');
    await new ControlClient('lab', running, warn).untilResponsive();
    expect(child.exitCode).toBeNull();
  });

  test('is reported if it freezes during a command', async () => {
    const { running, notices, warn } = await serve({ onCommand: block });
    const sent = new ControlClient('lab', running, warn, limits).send({ type: 'heal' });
    await expect(sent).rejects.toThrow(/is not responding after 1.5 s; its process \d+ does not reply/);
    expect(notices).toEqual([expect.stringContaining('blocked or overloaded')]);
  });

  test('is not blamed for a command that waits for paused masters', async () => {
    const { running, notices, warn } = await serve({ pong: { obstacle: 'master-0 is paused' } });
    await expect(new ControlClient('lab', running, warn, limits).send({ type: 'heal' })).rejects.toThrow();
    expect(notices).toContain('waiting for cluster lab: master-0 is paused');
  });

  test.each([
    ['before the command', { onReady: block }, 'did not respond within 1.5 s; killing process'],
    ['while it stops', { onCommand: `response.end('{}', () => ${block});` }, 'did not stop within 1.5 s; killing'],
  ])('is killed by stop if it blocks %s', async (_when, behaviour, reason) => {
    const { running, notices, warn } = await serve(behaviour);
    expect(await new ProcessEnder('lab', warn, limits).stop(running)).toBe('killed');
    expect(notices[0]).toContain('waiting for cluster lab');
    expect(notices.at(-1)).toContain(reason);
    expect(isProcessRunning(running.process)).toBe(false);
  });

  test('is left alone without proof that it is the cluster', async () => {
    const { running, notices, warn } = await serve({ onReady: block });
    const unproven = { ...running, process: { ...running.process, started: null } };
    expect(await new ProcessEnder('lab', warn, limits).stop(unproven)).toBe('unproven');
    expect(notices.at(-1)).toContain('its PID may have been reused');
    expect(isProcessRunning(running.process)).toBe(true);
  });
});
