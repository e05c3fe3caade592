/** Small programs print the same in a pod as on plain Node.js, which is their judge. */
import { execFile } from 'node:child_process';
import { constants } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { Cluster } from '../../../../../src/index.ts';
import { temporaryProject } from '../../../../platform/io/user-modules/projects.ts';
import { has } from '../../../../support/needs.ts';
import { podLog } from '../../../../support/pod-log.ts';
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

const options = { masters: 1, nodes: 1, runtime: 'worker' } as const;

async function inSimulation(program: readonly string[]) {
  await using cluster = await Cluster.start({ ...options, simulated: { seed: 1 } });
  return { ...(await inPod(cluster, 'probes', program)), hash: cluster.traceHash() };
}

async function inPod(cluster: Cluster, name: string, [file, ...args]: readonly string[]) {
  const container = {
    name: 'probes',
    image: new URL(file, import.meta.url).href,
    args,
    env: [{ name: 'FOLDER', value: '/data' }],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  // The judge is not PID 1, which would ignore a signal without a handler.
  const spec = {
    restartPolicy: 'Never',
    shareProcessNamespace: true,
    containers: [container],
    volumes: [{ name: 'data', emptyDir: {} }],
  };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
  const pod = await cluster
    .waitFor(`pod/${name}`, ({ status }) => /Succeeded|Failed/.test(status.phase))
    .catch(() => null);
  const exitCode = pod?.status.containerStatuses[0].state.terminated.exitCode;
  return { exitCode, lines: linesOf(await podLog(cluster, name)) };
}

/** The log of a pod also has the stack traces and warnings of its standard error. */
function linesOf(output: string): readonly string[] {
  return output
    .split('\n')
    .filter((line) => !/^(Error: planted| +at |\(node:\d+\) Warning: File descriptor|\(Use `node|$)/.test(line));
}

const groups = ['sockets', 'http', 'files', 'process', 'built-ins'].map((group) => ['main.mjs', group]);
const programs = [
  ...groups,
  ...Object.keys(ends).map((name) => ['main.mjs', 'ends', name]),
  ['main.cjs'],
  ['guard.cjs'],
  ['guard.mjs'],
];

test.each(programs.map((program) => [program]))('%j does the same in simulation, and repeats', async (program) => {
  const warn = vi.spyOn(process, 'emitWarning');
  onTestFinished(() => warn.mockRestore());
  const expected = await onNode(program);
  expect(JSON.stringify(expected)).not.toContain('FAILED');
  if (groups.includes(program)) expect(expected).toMatchObject({ exitCode: 0 });
  const { hash, ...simulated } = await inSimulation(program);
  expect(simulated).toEqual(expected);
  expect((await inSimulation(program)).hash).toBe(hash);
  expect(warn.mock.calls.filter(([, type]) => type === 'SimulationWarning')).toEqual([]);
});

test('a watch ignores what is in an ignored folder, as Node.js does on Linux', async () => {
  const expected = { exitCode: 0, lines: ['z'] };
  if (has('linux')) expect(await onNode(['ignored-folder.mjs'])).toEqual(expected);
  expect(await inSimulation(['ignored-folder.mjs'])).toMatchObject(expected);
});

test('the pings of HTTP/2 carry the simulated time', async () => {
  const [first, second] = [await inSimulation(['pings.mjs']), await inSimulation(['pings.mjs'])];
  expect(first).toMatchObject({ exitCode: 0, lines: [expect.stringMatching(/^[\d.]+ [\da-f]{16}$/)] });
  expect(second).toEqual(first);
});

describe('on threads', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start(options);
    return () => cluster.stop();
  });

  test.each([...programs.entries()])('probe %i, %j, does the same in a pod', async (index, program) => {
    const [expected, actual] = await Promise.all([onNode(program), inPod(cluster, `probe-${index}`, program)]);
    expect(actual).toEqual(expected);
  });
});
