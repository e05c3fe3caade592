/** Sabotages passing tests of a service on threads, with the protocols in turn. */
import { test } from 'vitest';
import { expectVerdict, sabotagesOfTest, sabotagesOfTraffic } from '../../support/cases/sabotage.ts';
import { blueprints } from '../../support/cases/shop-project.ts';

const overHttp = blueprints
  .filter(({ protocol }) => protocol !== 'tcp')
  .map((each) => ({ ...each, isOnThreads: true }));
const sabotages = Object.entries({ ...sabotagesOfTest, ...sabotagesOfTraffic })
  .filter(([name, { needsSimulation }]) => !needsSimulation || name === 'a service that hangs')
  .map((entry, index) => [...entry, overHttp[index % overHttp.length]] as const);

test.each(overHttp)('$protocol passes, careless: $isCareless', (blueprint) => expectVerdict(blueprint));

test.each(sabotages)('%s', (_, sabotage, blueprint) => expectVerdict(blueprint, sabotage), 180_000);
