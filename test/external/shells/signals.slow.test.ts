/** The real shells and launchers, as PID 1 of a namespace, are the judge of what a stop signal does in a pod. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import {
  baseImages,
  graceSeconds,
  imagesOf,
  outcomeInPod,
  outcomeOf,
  type SignalCase,
  shellCases,
} from '../../support/cases/signal-cases.ts';
import { findPackaged, findProgram } from '../../support/installed.ts';
import { has } from '../../support/needs.ts';

const unshare = ['--map-root-user', '--pid', '--fork', '--kill-child'];
const hasNamespaces = has('linux') && spawnSync('unshare', [...unshare, 'true']).status === 0;

/** CI does not install the other package managers, so their cases run only where they are. */
function isInstalled({ command: [name] }: SignalCase): boolean {
  if (/^(?:yarn|pnpm)$/.test(name)) return findProgram(name, '', { PATH: process.env['PATH'] }) !== null;
  return /^(?:sh|npm)$/.test(name) || findPackaged(name) !== null;
}

async function outcomeOnLinux(folder: string, tools: string, given: SignalCase): Promise<string> {
  const { command, isDeaf, signal = 'SIGTERM' } = given;
  const PATH = [tools, dirname(process.execPath), process.env['PATH']].join(':');
  const env = {
    PATH,
    HOME: tools,
    DEAF: isDeaf ? 'yes' : '',
    npm_config_script_shell: join(tools, 'sh'),
    npm_config_update_notifier: 'false',
  };
  const child = spawn('unshare', [...unshare, ...command], { cwd: folder, env, stdio: ['ignore', 'pipe', 'ignore'] });
  const exit = once(child, 'exit');
  for await (const chunk of child.stdout.iterator({ destroyOnReturn: false }))
    if (String(chunk).includes('running')) break;
  const first = Number(readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8'));
  expect(first).toBeGreaterThan(1);
  process.kill(first, signal);
  let isKilled = false;
  const grace = setTimeout(() => (isKilled = process.kill(first, 'SIGKILL')), graceSeconds * 1_000);
  const [exitCode] = await exit.finally(() => clearTimeout(grace));
  return isKilled ? 'killed' : outcomeOf(exitCode);
}

async function inBatches<Result>(count: number, run: (index: number) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = [];
  while (results.length < count)
    results.push(
      ...(await Promise.all(
        Array.from({ length: Math.min(6, count - results.length) }, (_, at) => run(results.length + at)),
      )),
    );
  return results;
}

describe.runIf(hasNamespaces).each(Object.entries(baseImages))('with %s as sh', (shell, base) => {
  const real = findPackaged(shell);
  test.runIf(real !== null)(
    'a stop signal has the same effect in simulation and on threads',
    async () => {
      const cases = shellCases.filter(isInstalled);
      const { files, imagesIn } = imagesOf(base, cases);
      const folder = temporaryProject(files);
      const tools = temporaryProject({});
      symlinkSync(real, join(tools, 'sh'));
      const named = (outcomes: readonly string[]) =>
        outcomes.map((outcome, index) => `${JSON.stringify(cases[index])}: ${outcome}`);
      const expected = named(await inBatches(cases.length, (index) => outcomeOnLinux(folder, tools, cases[index])));
      for (const mode of [{ simulated: { seed: 1 } }, { profile: 'kubernetes' as const }]) {
        await using cluster = await Cluster.start({
          masters: 1,
          nodes: 1,
          runtime: 'worker',
          images: imagesIn(folder),
          ...mode,
        });
        const actual = await inBatches(cases.length, (index) => outcomeInPod(cluster, `case-${index}`));
        expect.soft(named(actual), JSON.stringify(mode)).toEqual(expected);
      }
    },
    300_000,
  );
});
