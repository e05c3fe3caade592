/** How long pods stay on a node whose taints evict them. */
import { expect, test } from 'vitest';
import { toleratedMs } from '../../../src/control-plane/controllers/nodelifecycle/taints.ts';
import type { Taint, Toleration } from '../../../src/kubernetes/kinds/pod/scheduling-types.ts';
import { pod } from './builders.ts';

const taint = (key: string, value?: string): Taint => ({
  key,
  effect: 'NoExecute',
  ...(value === undefined ? {} : { value }),
});
const covers = (key: string, tolerationSeconds?: number): Toleration => ({
  key,
  operator: 'Exists',
  ...(tolerationSeconds === undefined ? {} : { tolerationSeconds }),
});

test.each<[string, readonly Toleration[], readonly Taint[], number]>([
  ['without a toleration not at all', [], [taint('a')], 0],
  ['for ever, if nothing limits it', [covers('a')], [taint('a')], Number.POSITIVE_INFINITY],
  ['for the duration of the first matching toleration', [covers('a', 5), covers('a')], [taint('a')], 5_000],
  ['for ever, if the first has no end', [covers('a'), covers('a', 1)], [taint('a')], Number.POSITIVE_INFINITY],
  ['for the shortest time of several taints', [covers('a', 5), covers('b', 3)], [taint('a'), taint('b')], 3_000],
  ['not at all, if one taint is not covered', [covers('a')], [taint('a'), taint('b')], 0],
  ['no time that is negative', [covers('a', -1)], [taint('a')], 0],
  [
    'whatever the effect, if the toleration leaves it open',
    [{ key: 'a', operator: 'Equal', value: 'x', effect: '' as 'NoExecute' }],
    [taint('a', 'x')],
    Number.POSITIVE_INFINITY,
  ],
])('a pod stays %s', (_what, tolerations, taints, wantMs) => {
  expect(toleratedMs(pod('web', { spec: { tolerations } }), taints)).toBe(wantMs);
});
