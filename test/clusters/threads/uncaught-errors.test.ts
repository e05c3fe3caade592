/** What a program prints when it does not catch an error of the package: Node.js shows the line that threw it. */
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

const program = `
  const { Cluster } = await import('threemaster');
  const cluster = await Cluster.start({ simulated: { seed: 1 } });
  await cluster.apply('missing.yaml');
`;

test('an uncaught error is readable', () => {
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', program], {
    encoding: 'utf8',
  });
  expect(status).toBe(1);
  expect(stderr).toContain('missing.yaml: there is no such file');
  for (const line of stderr.split('\n')) expect(line.length).toBeLessThan(400);
});
