import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { longestTotalDelayMs } from '../../../src/cluster/fabric/longest-delay.ts';
import { FaultPlane } from '../../../src/runtime/host/faults/link-faults.ts';

const paths = ['a/store', 'a/api', 'b/store', 'c', 'guest'];
const homes = new Map([['guest', 'a']]);
const end = fc.constantFrom('*', 'a', 'b', ...paths);
const rules = fc.array(fc.record({ from: end, to: end, delayMinMs: fc.nat(100) }));

test('no message is delayed beyond the bound', async () => {
  await fc.assert(
    fc.property(rules, fc.constantFrom(...paths), fc.constantFrom(...paths), (all, from, to) => {
      const plane = new FaultPlane(new Random(1));
      plane.setRules(all.map((rule) => ({ ...rule, homes: Object.fromEntries(homes) })));
      expect(plane.judge(from, to, false).delayMs).toBeLessThanOrEqual(longestTotalDelayMs(all, homes));
    }),
  );
});

test('the delays of different links do not add up', () => {
  expect(
    longestTotalDelayMs(
      ['a', 'b', 'c'].map((from) => ({ from, to: 'd', delayMinMs: 70 })),
      homes,
    ),
  ).toBe(70);
});
