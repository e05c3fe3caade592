/** What the entry points of the official images run. */
import { expect, test } from 'vitest';
import { planShellImage } from '../../../../src/additions/node-pods/projects/simulated-images.ts';
import { serverOfTool } from '../../../../src/kubernetes/ports/server-catalog.ts';

test.for([
  ['valkey-server', [], 'valkey-server --port 7 --appendonly yes'],
  ['valkey-server', ['valkey-server'], 'valkey-server --port 7'],
  ['redis-server', [], 'redis-server --port 7'],
] as const)('with VALKEY_EXTRA_FLAGS, the image of %s with the command %j runs "%s"', ([tool, command, line]) => {
  const env = [{ name: 'VALKEY_EXTRA_FLAGS', value: ' --appendonly  yes\n' }];
  const plan = planShellImage(
    { server: serverOfTool(tool) } as never,
    { command, args: ['--port', '7'], env } as never,
  );
  expect(plan).toMatchObject({ argv: line.split(' ') });
});
