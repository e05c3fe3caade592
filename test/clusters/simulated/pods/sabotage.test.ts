/** A sample of sabotage.slow.test.ts: one sabotage for each kind of evidence. */
import { test } from 'vitest';
import { expectVerdict, sabotagesOfTest, sabotagesOfTraffic } from '../../../support/cases/sabotage.ts';

const blueprint = { protocol: 'http2', isCareless: true } as const;
const sabotages = { ...sabotagesOfTest, ...sabotagesOfTraffic };

test('the test passes without a sabotage', () => expectVerdict(blueprint));

test.each([
  'a misspelt request',
  'a misspelt image',
  'a service that hangs for orders only',
  'errors during a rollout',
  'a misspelt exemption',
  'a failed assertion',
])('%s', (name) => expectVerdict(blueprint, sabotages[name] ?? fail(name)));

function fail(name: string): never {
  throw new Error(`there is no sabotage "${name}"`);
}
