/** The lockstep library with a program of our own. Linux is the judge of what it prints. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { sourcesOf } from '../../../src/additions/node-pods/servers/lockstep/build.ts';
import { LockstepProcess, type Outcome } from '../../../src/additions/node-pods/servers/lockstep/lockstep-process.ts';
import { PodFiles } from '../../../src/additions/node-pods/servers/lockstep/pod-files.ts';
import { PrivateNetwork } from '../../../src/additions/node-pods/servers/lockstep/private-network.ts';
import { findPackaged } from '../../support/installed.ts';
import { has } from '../../support/needs.ts';

describe.runIf(has('linux') && findPackaged('cc', 'build-essential') !== null)('a program in lockstep', () => {
  let folder = '';

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'lockstep-'));
    // Under root, the program runs as another user.
    chmodSync(folder, 0o777);
    const sources = sourcesOf(['files.c']).filter((path) => path.endsWith('.c'));
    const compile = (...args: readonly string[]) =>
      spawnSync('cc', ['-O2', '-Wall', '-Wextra', ...args, '-ldl', '-lpthread'], { encoding: 'utf8' });
    const clean = { status: 0, stderr: '' };
    expect(compile('-shared', '-fPIC', '-o', join(folder, 'library'), ...sources)).toMatchObject(clean);
    expect(compile('-o', join(folder, 'probe'), 'test/external/lockstep/probe.c')).toMatchObject(clean);
  }, 120_000);

  afterAll(() => rmSync(folder, { recursive: true }));

  /** Runs the probe until it ends, or waits for something else than a timer. */
  function start(args: readonly string[], files: PodFiles | null = null) {
    const state = { output: '', refused: [] as string[], nowMs: 0, wakeMs: 0, outcome: null as Outcome | null };
    const process = new LockstepProcess({
      program: join(folder, 'probe'),
      library: join(folder, 'library'),
      argv: ['probe', ...args],
      seed: 1,
      hasRealTime: false,
      hasRealChance: false,
      now: () => ({ monotonicMs: state.nowMs, wallMs: state.nowMs }),
      network: new PrivateNetwork(),
      files,
      input: async () => null,
      output: (_, bytes) => (state.output += bytes),
      onRefusal: (what) => state.refused.push(what),
      onIdle: (wakeMs) => (state.wakeMs = wakeMs),
      onEnd: (outcome) => (state.outcome = outcome),
    });
    for (process.start(); state.outcome === null && state.wakeMs < 1_000; process.tick()) state.nowMs = state.wakeMs;
    onTestFinished(() => process.kill());
    return state;
  }

  function run(...args: readonly string[]): { output: string; refused: readonly string[] } {
    const state = start(args);
    expect(state.outcome, state.output).toEqual({ type: 'exited', exitCode: 0 });
    return state;
  }

  test.for(['processes', 'threads'])('has the %s of Linux', (subject) => {
    expect(run(subject).output).toBe(execFileSync(join(folder, 'probe'), [subject], { cwd: folder, encoding: 'utf8' }));
  });

  test('the sync of a killed process keeps its file open, and does not end that of the next process', async () => {
    const syncs: ((error: unknown) => void)[] = [];
    const closed: number[] = [];
    const fs = {
      openSync: () => syncs.length,
      fsync: (_: number, end: (error: unknown) => void) => syncs.push(end),
      closeSync: (fd: number) => closed.push(fd),
    };
    const state = start(['syncs'], new PodFiles({ fs, workingDirectory: '/', simulation: null } as never));
    expect([syncs.length, closed]).toEqual([2, []]);
    syncs[0](null);
    await setImmediate();
    expect([state.output, closed]).toEqual(['', [0]]);
    syncs[1]({ code: 'EIO' });
    await expect.poll(() => state.output).toBe('sync: Input/output error\n');
  });

  test('does not reach the machine with a call that goes past the library', () => {
    writeFileSync(join(folder, 'old'), '');
    const { output, refused } = run('escape', folder);
    const failed = ['create', 'unlink', 'socket', 'execl'].map((what) => `${what}: Function not implemented\n`);
    expect(output).toBe(`${failed.join('')}system: Operation not permitted\n`);
    expect(refused).toEqual(['another program']);
    expect(readdirSync(folder)).toContain('old');
    expect(readdirSync(folder)).not.toContain('new');
  });
});
