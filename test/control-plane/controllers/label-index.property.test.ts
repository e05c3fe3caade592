/** The label indexes find what a scan of the namespace finds, and read little else. */
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import {
  byLabels,
  bySelector,
  labelIndex,
  maySelect,
  selectedBy,
  selectorIndex,
} from '../../../src/control-plane/controllers/label-index.ts';
import { type KubeObject, labelsOf, namespaceOf } from '../../../src/kubernetes/api/object-meta.ts';
import {
  compileLabelSelector,
  type LabelSelectorSpec,
  matchesLabels,
} from '../../../src/kubernetes/api/selectors/label-selector.ts';
import { Indexer } from '../../../src/kubernetes/informers/indexer.ts';

interface Selecting extends KubeObject {
  readonly selector: LabelSelectorSpec;
}

function cacheOf(objects: readonly Selecting[]): Indexer<Selecting> {
  const required = bySelector<Selecting>(({ selector }) => selector.matchLabels);
  const cache = new Indexer<Selecting>({ [labelIndex]: byLabels, [selectorIndex]: required });
  for (const object of objects) cache.set(object);
  return cache;
}

const key = fc.constantFrom('app', 'tier', 'constructor');
const value = fc.constantFrom('', 'a', 'b');
const labels = fc.dictionary(key, value);
const expression = fc.record({
  key,
  operator: fc.constantFrom('In' as const, 'NotIn' as const),
  values: fc.uniqueArray(value, { minLength: 1 }),
});
const selector = fc.record({ matchLabels: labels, matchExpressions: fc.array(expression, { maxLength: 2 }) });
const objects = fc
  .array(fc.record({ namespace: fc.constantFrom('one', 'two'), labels, selector }))
  .map((all) => all.map(({ selector, ...own }, index) => ({ metadata: { name: `o${index}`, ...own }, selector })));

test('both directions agree with a scan', async () => {
  await fc.assert(
    fc.property(objects, (all) => {
      const cache = cacheOf(all);
      for (const owner of all) {
        const compiled = compileLabelSelector(owner.selector);
        const scanned = all.filter(
          (pod) => namespaceOf(pod) === namespaceOf(owner) && matchesLabels(compiled, labelsOf(pod)),
        );
        expect(selectedBy(cache, namespaceOf(owner), compiled)).toEqual(scanned);
        for (const pod of scanned) expect(maySelect(cache, pod)).toContain(owner);
      }
    }),
  );
});

test('one of a thousand applications reads only its own objects', () => {
  const all = Array.from({ length: 1_000 }, (_, index): Selecting => {
    const own = { app: `app-${index}`, tier: 'web' };
    return { metadata: { name: own.app, namespace: 'one', labels: own }, selector: { matchLabels: own } };
  });
  const cache = cacheOf(all);
  const by = vi.spyOn(cache, 'by');
  expect(selectedBy(cache, 'one', compileLabelSelector(all[7].selector))).toEqual([all[7]]);
  expect(by.mock.results.flatMap(({ value }) => value)).toEqual([all[7]]);
});
