/** What the search fields find, and what the form for faults offers and sends. */
import { expect, test } from 'vitest';
import { parseCommand } from '../../../../src/additions/pages/dashboard/core/commands.ts';
import { exampleOf } from '../../../../src/additions/pages/dashboard/core/fault-views.ts';
import { isRowFound, shortPodName } from '../../../../src/additions/pages/dashboard/core/search.ts';
import { describeKinds, planOfEnteredFault } from '../../../../src/cluster/faults/core/entered-fault.ts';

const name = 'web-5967464856-w4tgw';

test.each([
  [name, true],
  [shortPodName(name), true],
  ['web-...-w4tgw', true],
  [`shop/${name}: not ready`, true],
  ['running WEB', true],
  ['', true],
  ['web-…-zzzzz', false],
  [`default/${name}: ready`, false],
])('the search for "%s" finds the pod: %s', (find, expected) => {
  expect(isRowFound({ namespace: 'shop', name, cells: [name, '1/1', 'Running'] }, find)).toBe(expected);
});

test.each(describeKinds())('the examples for $name are a valid fault', ({ name: kind, fields: all }) => {
  for (const masters of [['master-0'], ['master-0', 'master-1', 'master-2']]) {
    const fields = all.flatMap((field) =>
      field.isNeeded ? `${field.name}=${exampleOf(kind, field.name, masters)}` : [],
    );
    expect(planOfEnteredFault({ kind, target: exampleOf(kind, 'target', masters), fields }).steps).toHaveLength(1);
  }
});

test.each(['{', 'null', '{"type":"healFault"}', '{"type":"healFault","fault":"burn","targets":[]}'])(
  'the command %s is malformed',
  (body) => expect(parseCommand(body).type).toBe('malformed'),
);
