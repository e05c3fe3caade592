/**
 * Goal: ordinary scripts behave under `process` as in a Linux container. Method: each script runs under both, and must
 * give the same log and exit code, except for the differences that docs/reference/runtimes.md lists.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { kubectlBinaries } from '../kubectl/binaries.ts';
import { containerBlocker } from './container-blocker.ts';
import { busybox, ImageRoot } from './debian-images.ts';

const binary = kubectlBinaries().at(-1);
const hook = (script: string) => ({ postStart: { exec: { command: ['sh', '-c', script] } } });
const inVolume = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };

/** The script, the fields of its container, and what a container gives. */
const alike: Readonly<Record<string, readonly [string, object, string]>> = {
  stdout: ['echo a > /dev/stdout; echo b >> /dev/stdout; echo c > /proc/self/fd/1', {}, 'a\nb\nc\n0'],
  stderr: ['echo a | tee /dev/stderr > /dev/null', {}, 'a\n0'],
  'log-link': ['ln -s /dev/stdout access.log && echo a >> access.log', { workingDir: '/tmp' }, 'a\n0'],
  'is-pipe': ['test -p /dev/stdout && ! test -t 1', {}, '0'],
  'no-input': ['cat; cat /dev/stdin; echo a', {}, 'a\n0'],
  'exit-code': ['printf a; exit 3', {}, 'a3'],
  'working-directory': ['touch a; ls; basename "$(pwd)"', { workingDir: '/foo/bar' }, 'a\nbar\n0'],
  'working-directory-in-volume': ['touch a; ls ../..', { workingDir: '/data/x/y', ...inVolume }, 'x\n0'],
  'background-child': ['sleep 60 & echo a', {}, 'a\n0'],
  'escaped-child': ['env -i setsid sleep 8 & sleep 0.2; echo a', {}, 'a\n0'],
  'background-of-hook': [
    'until [ -e done ]; do sleep 0.1; done; echo a',
    { workingDir: '/tmp', lifecycle: hook('(sleep 1; touch done) > /dev/null 2>&1 &') },
    'a\n0',
  ],
  'output-of-hook': [
    'until [ -e done ]; do sleep 0.1; done',
    { workingDir: '/tmp', lifecycle: hook('echo a > /dev/stderr && (sleep 1; touch done) > /dev/null 2>&1 &') },
    '0',
  ],
};

/** The script, and its results in a container and under `process`. */
const listed: Readonly<Record<string, readonly [string, string, string]>> = {
  'process-id': ['[ $$ = 1 ]', '0', '1'],
  'absolute-path': ['[ -d /data ] && [ -e /data/. ] && [ ! -e "$HOME/data" ]', '0', '1'],
  'host-name': ['[ "$(hostname)" = "$HOSTNAME" ]', '0', '1'],
  'signal-without-handler': ['kill $$; sleep 1', '0', '143'],
};

describe.runIf(binary !== undefined && busybox !== undefined && containerBlocker() === null)(
  'process and containers',
  () => {
    let cluster: Cluster;
    let image: string;

    beforeAll(async () => {
      cluster = await Cluster.start({ masters: 1, nodes: 1, registry: true });
      using root = new ImageRoot();
      ({ image } = await cluster.pushImage('busybox:v1', { directory: root.folder }));
    });

    afterAll(() => cluster?.stop());

    const kubectl = (...args: string[]) =>
      promisify(execFile)(binary.path, ['--kubeconfig', cluster.kubeconfigPath, ...args], { maxBuffer: 1 << 26 });

    async function create(runtimeClassName: string, title: string, script: string, fields: object): Promise<string> {
      const name = `${runtimeClassName}-${title}`;
      const containers = [
        { name: 'main', image, command: ['sh', '-c', script.replaceAll('$$', '$$$$$$$$')], ...fields },
      ];
      const spec = { runtimeClassName, restartPolicy: 'Never', containers, volumes: [{ name: 'data', emptyDir: {} }] };
      await cluster.api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
      return name;
    }

    /** Resolves with the log and the exit code in a container and under `process`. */
    function results(title: string, script: string, fields: object): Promise<string[]> {
      return Promise.all(
        ['containers', 'process'].map(async (runtime) => {
          const name = await create(runtime, title, script, fields);
          const ended = (pod) => pod.status.containerStatuses?.[0].state.terminated;
          const pod = await cluster.waitFor(`pod/${name}`, (each) => ended(each) !== undefined, { timeoutMs: 90_000 });
          return `${(await kubectl('logs', name)).stdout}${ended(pod).exitCode}`;
        }),
      );
    }

    test.for(Object.entries(alike))('agree on %s', async ([title, [script, fields, result]]) => {
      expect(await results(title, script, fields)).toEqual([result, result]);
    });

    test.for(Object.entries(listed))('differ in %s', async ([title, [script, ...expected]]) => {
      expect(await results(title, script, inVolume)).toEqual(expected);
    });

    test.for(['containers', 'process'])('logs -f gets all lines of a burst under %s', async (runtime) => {
      const script = 'echo ready; until [ -e go ]; do sleep 0.1; done; seq 500000';
      const name = await create(runtime, 'burst', script, { workingDir: '/tmp' });
      await cluster.waitFor(`pod/${name}`, 'Ready', { timeoutMs: 90_000 });
      const following = kubectl('logs', '--follow', name);
      following.child.stdout.once('data', () => kubectl('exec', name, '--', 'touch', 'go').catch(() => {}));
      const lines = (await following).stdout.trimEnd().split('\n').slice(1);
      expect([lines.length, lines.findIndex((line, index) => line !== String(index + 1))]).toEqual([500_000, -1]);
    });
  },
);
