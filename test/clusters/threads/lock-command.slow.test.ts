/** `threemaster lock` runs one command at a time, and releases the lock when its process ends. */
import { expect, test } from 'vitest';
import { CommandLine } from '../../support/command.ts';
import { has } from '../../support/needs.ts';

test('commands hold a lock one at a time, and their exit codes are propagated', async () => {
  await using command = new CommandLine();
  await command.json('start --detach --name locks --masters 1 --nodes 0');
  const inTurn = async (line: string): Promise<[number, string]> => {
    const { code, stdout, stderr } = await command.run(`lock --name locks ${line}`);
    return [code, stdout + stderr];
  };
  const script = 'console.log("begins");setTimeout(()=>{console.log("ends");process.exitCode=3},300)';
  const print = `turn -- ${process.execPath} -e ${script}`;
  const both = await Promise.all([inTurn(print), inTurn(print)]);
  expect(both).toEqual([
    [3, 'begins\nends\n'],
    [3, 'begins\nends\n'],
  ]);
  const nested = `turn -- ${process.execPath} dist/command.js lock --name locks --try turn -- echo never`;
  expect(await inTurn(nested)).toEqual([1, 'threemaster: the lock turn is taken\n']);
  expect(await inTurn('--try turn -- echo free')).toEqual([0, 'free\n']);
  const [code, text] = await inTurn('turn -- no-such-program');
  expect([code, text]).toEqual([1, expect.stringContaining('the command cannot be run')]);
  await command.run('stop --name locks');
});

test.runIf(has('signals')).each(['its store', 'its whole process'])(
  'a command is ended when the cluster cannot renew the lock, because %s hangs',
  async (what) => {
    await using command = new CommandLine();
    const { pid } = await command.json('start --detach --name locks --masters 1 --nodes 0');
    const pause =
      'child_process.execFileSync(process.execPath,"dist/command.js,pause,master-0,--name,locks".split(","))';
    const script = `${what === 'its store' ? pause : `process.kill(${pid},"SIGSTOP")`};setInterval(()=>{},1000)`;
    const { code, stderr } = await command
      .run(`lock --name locks --ttl 2 turn -- ${process.execPath} -e ${script}`)
      .finally(() => process.kill(pid, 'SIGCONT'));
    expect([code, stderr]).toEqual([1, expect.stringContaining('the lock turn was lost')]);
    await command.run('stop --name locks');
  },
);
