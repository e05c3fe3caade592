/** Interactive commands of kubectl in a real pseudo-terminal, for the runtimes that have no kernel terminal. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { type Binary, kubectlBinaries } from './binaries.ts';
import { Kubectl } from './kubectl.ts';

const binary = kubectlBinaries().at(-1);

describe.skipIf(binary === undefined).each(['simulated', 'worker', 'process'] as const)('the runtime %s', (runtime) => {
  let cluster: Cluster;
  let kubectl: Kubectl;

  beforeAll(async () => {
    cluster = await Cluster.start({ masters: 1, nodes: 1, runtime });
    kubectl = new Kubectl(binary as Binary, cluster.kubeconfigPath);
    await kubectl.ok('run box --image=busybox -- sleep 1000');
    await cluster.waitFor('pod/box', 'Ready');
  });

  afterAll(async () => {
    kubectl[Symbol.dispose]();
    await cluster.stop();
  });

  test('run gives a shell that handles Backspace and Ctrl-C, and returns its exit code', async () => {
    using terminal = kubectl.terminal('run -it --rm shell --image=busybox --restart=Never');
    await terminal.shows('pressing enter');
    await terminal.type('echo $((6*8\x7f7))\r', '42\r\n');
    await terminal.type("sh -c 'echo $((7*7)); exec sleep 100'\r", '49\r\n');
    await terminal.type('\x03', '^C');
    await terminal.type('echo $?\r', '130\r\n');
    expect(await terminal.exitCodeAfter('exit 3\r')).toBe(3);
  });

  test('debug gives a shell that Ctrl-D ends', async () => {
    using terminal = kubectl.terminal('debug -it box --image=busybox --profile=general --target=box --container=probe');
    await terminal.shows('pressing enter');
    await terminal.type('echo $((6*7))\r', '42\r\n');
    expect(await terminal.exitCodeAfter('\x04')).toBe(0);
    expect(await kubectl.ok('logs box --container=probe')).toContain('42\r\n');
  });

  test('run passes on piped input', async () => {
    const { code, stdout } = await kubectl.run(
      'run -i --rm piped --image=busybox --restart=Never',
      'echo hi; exit 4\n',
    );
    expect([code, stdout]).toEqual([4, expect.stringMatching(/^hi\n/)]);
  });

  test.runIf(runtime === 'worker')(
    'run prints the output of a command that ends at once and is restarted',
    async () => {
      expect(await kubectl.ok('run -i --rm once --image=busybox --pod-running-timeout=10s -- echo hi')).toMatch(
        /^hi\n/,
      );
    },
  );

  test.runIf(runtime === 'worker')('Ctrl-D and Ctrl-C end only the command that reads', async () => {
    using terminal = kubectl.terminal('exec -it box -- /bin/bash');
    await terminal.shows('# ');
    await terminal.type('cat\rline\r\x04echo $((6*7))\r', '42\r\n');
    await terminal.type('nc -l -p 9000 & until nc localhost 9000; do :; done\rsent\r', /sent.*sent/s);
    await terminal.type('\x03', '# ');
    expect(await terminal.exitCodeAfter('exit 5\r')).toBe(5);
  });

  test.runIf(runtime === 'simulated')('a program of the image fails with the reason', async () => {
    using terminal = kubectl.terminal('run -it --rm python --image=python --restart=Never -- python');
    await terminal.shows('This container is fake');
    expect(await terminal.exitCodeAfter('')).toBe(127);
  });

  test.runIf(runtime === 'simulated')('a shell keeps its state for the next client', async () => {
    await kubectl.ok('run keep -i --leave-stdin-open --restart=Never --attach=false --image=busybox');
    await cluster.waitFor('pod/keep', 'Ready');
    await kubectl.ok('attach -i keep', 'answer=42\n');
    expect(await kubectl.ok('attach -i keep', 'echo $answer\n')).toBe('42\n');
  });
});
