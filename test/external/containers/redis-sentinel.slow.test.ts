/** Runs the example with Debian's Redis. The stage `external` sets the variable. */
import { expect, test } from 'vitest';
import { stress } from '../../../src/lab.ts';

const module = 'examples/services/redis-sentinel.mjs';

test.runIf(process.env['REDIS_SENTINEL'] === 'yes')(
  'Redis Sentinel loses acknowledged writes if its primary is cut off, but not if its replica is',
  async () => {
    expect((await stress({ module })).text).toMatch(/^VIOLATED .* acknowledged writes were lost/);
    const faults = { steps: [{ at: '1s', isolate: 'pod/redis-1', for: '5s' }] };
    expect((await stress({ module, faults, seconds: 8 })).text).toMatch(/^OK/);
  },
  300_000,
);
