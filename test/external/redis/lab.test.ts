/** The lab reads the commands of Redis: in triggers, in its search, and in traces. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { fuzz, replay, stress } from '../../../src/lab.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { installedRedis } from '../../support/installed-redis.ts';

const module = 'test/external/redis/payments.mjs';

describe.runIf(installedRedis !== null)('with Redis', () => {
  test('a trigger names a command within MULTI, and the replay shows it without the login', async () => {
    const failureFile = join(temporaryProject({}), 'failure.json');
    const steps = [
      // The kill comes while Redis syncs the transaction, and so before its reply.
      { slowDisk: 'pod/redis-0', by: '100ms', for: '2s' },
      { when: 'any client sends Redis RPUSH payments', skip: 1, at: '50ms', kill: 'pod/redis-0' },
    ] as const;
    const verdict = await stress({ module, simulated: { seed: 1 }, faults: { steps }, failureFile });
    const [, order] = /(order-\d+) was paid twice/.exec(verdict.text) ?? [];
    expect(order, verdict.text).toBeDefined();
    const { redis, valkey } = JSON.parse(readFileSync(failureFile, 'utf8'));
    expect(redis ?? valkey).toBe(installedRedis?.version);

    using run = await replay(failureFile);
    expect(run.isSame).toBe(true);
    const push = `\\[connection \\d+\\] Redis RPUSH payments \\["${order}"\\]`;
    const all = run.about('pod/redis-0').text;
    expect(all).toMatch(new RegExp(`${push}[^]*Redis EXEC[^]*exits[^]*DB loaded[^]*${push}`));
    expect(all + run.toHtml()).not.toMatch(/sesame|Redis AUTH/);
  });

  test.runIf(process.env['SECOND_RUNS'] === 'yes')(
    'a search finds the double payment',
    { timeout: 600_000 },
    async () => {
      const options = { seed: 1, runs: 100, failuresMax: 1, threads: 2, folder: temporaryProject({}) };
      expect((await fuzz(module, options)).text).toContain('was paid twice');
    },
  );
});
