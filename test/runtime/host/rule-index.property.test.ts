/** With many fault rules, a message reads only those that can apply to it. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { partitionRules } from '../../../src/cluster/fabric/partitions.ts';
import { FaultPlane, isCut } from '../../../src/runtime/host/faults/link-faults.ts';
import { RuleIndex } from '../../../src/runtime/host/faults/rule-index.ts';
import { numbersBelow } from '../../support/work-growth.ts';

const path = fc.constantFrom('a', 'a/x', 'a/y', 'b', 'b/x', 'c', 'guest', 'guest/child', 'constructor');
const end = fc.oneof(path, path, fc.constant('*'));
const homes = fc.constantFrom({ guest: 'a' }, { guest: 'b' });
const rule = fc.record(
  { from: end, to: end, drop: fc.constant(1), except: fc.array(path, { maxLength: 2 }), homes },
  { requiredKeys: ['from', 'to', 'drop'] },
);

test('the candidates have all rules that apply, once and in their order', async () => {
  await fc.assert(
    fc.property(fc.array(rule, { minLength: 17, maxLength: 60 }), path, path, (rules, from, to) => {
      const applying = (all: typeof rules) => all.filter((each) => isCut([each], from, to));
      expect(applying([...new RuleIndex(rules).candidates(from, to)])).toEqual(applying(rules));
    }),
  );
});

test('a message reads as many rules in a partition of 100 members as in one of 10', () => {
  const readsWith = (members: number): number => {
    let reads = 0;
    const get = (target: object, key: PropertyKey): unknown => {
      reads += 1;
      return Reflect.get(target, key);
    };
    const rules = partitionRules(numbersBelow(members).map((index) => [`node-${index}`]));
    const plane = new FaultPlane(new Random(1));
    plane.setRules(rules.map((each) => new Proxy(each, { get })));
    expect(plane.isCut('node-0/proxy', 'node-1/proxy')).toBe(true);
    reads = 0;
    expect(plane.judge('node-9/kubelet', 'master-0/apiserver', false).copies).toBe(1);
    expect(plane.judge('node-9/proxy', 'node-8/proxy', false).copies).toBe(0);
    return reads;
  };
  expect(readsWith(100)).toBe(readsWith(10));
});
