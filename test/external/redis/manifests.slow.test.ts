/** What the manifest of a Redis server states reaches the verdict. */
import assert from 'node:assert/strict';
import { expect, test } from 'vitest';
import { stress } from '../../../src/lab.ts';
import { deploy } from '../../clusters/simulated/pods/services.ts';
import { installedRedis } from '../../support/installed-redis.ts';
import { oneNode } from './modes.ts';

const redisTest = (container: object) => {
  let redis = async (..._words: string[]): Promise<string> => '';
  return {
    ...oneNode,
    simulated: { seed: 1 },
    seconds: 2,
    async setup(cluster) {
      await deploy(cluster, 'store', { image: 'redis', readinessProbe: { tcpSocket: { port: 6379 } }, ...container });
      redis = async (...words) => (await cluster.exec('pod/store', ['redis-cli', ...words])).stdout;
      await redis('SET', 'key', 'value');
    },
    workloads: [{ rate: 5, run() {} }],
    check: async () => assert.equal(await redis('GET', 'key'), 'value\n'),
  };
};

test.runIf(installedRedis !== null)(
  'an older version than that of the machine is undecided',
  async () => {
    const { text } = await stress(redisTest({ image: 'redis:6.2-alpine' }));
    expect(text).toMatch(/^UNKNOWN.*accept: \["a newer Redis than 6"\]/s);
  },
  120_000,
);

test.runIf(installedRedis !== null)(
  'a failure says that the folder of the data is beside the volume',
  async () => {
    const faults = { steps: [{ at: '1s', kill: 'pod/store' }] };
    const { text, findings } = await stress({
      ...redisTest({ args: ['--appendonly', 'yes', '--dir', '/tmp'] }),
      faults,
    });
    expect(text).toMatch(/^VIOLATED.*Redis of pod\/store has lost its data with its container.* at \/tmp$/ms);
    expect(findings.find(({ outcome }) => outcome === 'violated')?.details[0]).toContain('has lost its data');
  },
  120_000,
);
