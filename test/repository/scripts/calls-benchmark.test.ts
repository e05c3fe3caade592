/** The benchmark `calls` has each public call of a cluster, of an actor's context and of the CLI, or says why not. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { scenes, untimed } from '../../../benchmarks/calls/table.ts';

const types =
  /^(Cluster|ApiClient|StoreClient|FaultPlans|MetricPublisher|ClusterWebhooks|ClusterExtensions|SpawnedActor|ActorContext|CustomActorContext|ActorRef|ActorApi)\./;
/** The list of public names has no static methods. */
const staticCalls = ['Cluster.start', 'Cluster.join'];

function publicCalls(): readonly string[] {
  const surface = readFileSync('test/repository/public-surface.txt', 'utf8');
  const commands = surface.match(/(?<=^command )threemaster( [a-z][a-z-]*)*$/gm) ?? [];
  const members = (surface.match(/(?<=^type threemaster )\S+$/gm) ?? []).filter((name) => types.test(name));
  // An `ActorContext` is a part of a `CustomActorContext`.
  const own = members.filter((name) => !(name.startsWith('Custom') && members.includes(name.slice('Custom'.length))));
  return [...commands, ...own, ...staticCalls].sort();
}

function namesIn(lists: readonly (string | null)[]): readonly string[] {
  return [...new Set(lists.flatMap((calls) => calls?.replace(/ \(.*/, '').split(', ') ?? []))];
}

test('each call is either timed or has a reason not to be', () => {
  const timed = namesIn(scenes.flatMap(({ steps }) => steps.map(([calls]) => calls)));
  expect([...timed, ...namesIn(Object.values(untimed))].sort()).toEqual(publicCalls());
});

test('no scene has two steps with the same name, whose times would be mixed', () => {
  for (const { steps } of scenes) {
    const names = steps.flatMap(([calls]) => calls ?? []);
    expect(names).toEqual([...new Set(names)]);
  }
});
