/** Small programs print the same in a pod as on plain Node.js, which is their judge. */
import { execFile } from 'node:child_process';
import { constants } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { podLog } from '../../../pod-log.ts';
import { temporaryProject } from '../loading/projects.ts';
import ends from './ends.mjs';

function onNode([file, ...args]: readonly string[]): Promise<object> {
  const env = { FOLDER: temporaryProject({}) };
  return new Promise((resolve) =>
    execFile(process.execPath, [join(import.meta.dirname, file), ...args], { env }, (error, stdout) =>
      resolve({
        exitCode: error?.signal ? 128 + constants.signals[error.signal] : (error?.code ?? 0),
        lines: linesOf(stdout),
      }),
    ),
  );
}

async function inPod([file, ...args]: readonly string[], options: object) {
  const images = { probes: join(import.meta.dirname, file) };
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', images, ...options });
  const container = {
    name: 'probes',
    image: 'probes',
    args,
    env: [{ name: 'FOLDER', value: '/data' }],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const spec = { restartPolicy: 'Never', containers: [container], volumes: [{ name: 'data', emptyDir: {} }] };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'probes' }, spec });
  const pod = await cluster
    .waitFor('pod/probes', ({ status }) => /Succeeded|Failed/.test(status.phase))
    .catch(() => null);
  const exitCode = pod?.status.containerStatuses[0].state.terminated.exitCode;
  return { exitCode, lines: linesOf(await podLog(cluster, 'probes')), hash: cluster.traceHash() };
}

/** The log of a pod also has the stack traces of its standard error. */
function linesOf(output: string): readonly string[] {
  return output.split('\n').filter((line) => !/^(Error: planted| +at |$)/.test(line));
}

const groups = ['sockets', 'http', 'files', 'process'].map((group) => ['main.mjs', group]);
const programs = [...groups, ...Object.keys(ends).map((name) => ['main.mjs', 'ends', name]), ['main.cjs']];

test.each(programs.map((program) => [program]))('%j does the same in a simulated pod, and repeats', async (program) => {
  const warn = vi.spyOn(process, 'emitWarning');
  onTestFinished(() => warn.mockRestore());
  const expected = await onNode(program);
  expect(JSON.stringify(expected)).not.toContain('FAILED');
  const { hash, ...simulated } = await inPod(program, { simulated: { seed: 1 } });
  expect(simulated).toEqual(expected);
  expect((await inPod(program, { simulated: { seed: 1 } })).hash).toBe(hash);
  expect(warn.mock.calls.filter(([, type]) => type === 'SimulationWarning')).toEqual([]);
});
