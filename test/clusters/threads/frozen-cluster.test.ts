/** The CLI with a cluster whose members are paused or killed, and whose process is suspended. */
import { expect, test } from 'vitest';
import { CommandLine, type Started } from '../../support/command.ts';
import { has } from '../../support/needs.ts';

test.runIf(has('signals'))('stop ends a suspended cluster, and logs shows what happened to its members', async () => {
  await using command = new CommandLine();
  const { pid } = await command.json<Started>('start --detach --masters 1 --nodes 1');
  await command.json('kill node-0');
  await command.json('pause master-0');
  process.kill(pid, 'SIGSTOP');
  expect(await command.run('stop')).toMatchObject({
    code: 0,
    stdout: 'cluster default is stopped\n',
    stderr: expect.stringContaining(`process ${pid} of cluster default was suspended`),
  });
  expect(await command.json('list')).toMatchObject({ clusters: [{ state: 'stopped' }] });
  expect((await command.run('logs node-0')).stdout).toMatch(/node-0\/lifecycle: started.*node-0\/lifecycle: killed/s);
  expect(await command.run('logs node-1')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/no member node-1; the members are .*master-0, node-0/),
  });
});
