/** All scenarios by name. */
import type { Scenario } from '../scenario.ts';
import { storeScenario } from './store.ts';
import { clusterScenario, mastersScenario, workloadsScenario } from './trials.ts';

export const scenarios: ReadonlyMap<string, Scenario> = new Map(
  [storeScenario, clusterScenario, workloadsScenario, mastersScenario].map((one) => [one.name, one]),
);
