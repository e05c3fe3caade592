/**
 * Sends the same gRPC calls to a real etcd, and to masters on threads and in simulation. Each difference must be a row
 * of the manual.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { authMethods } from '../../../actors/etcd/access-control.ts';
import { streamMethods } from '../../../actors/etcd/streams.ts';
import { Cluster } from '../../../src/index.ts';
import '../../../src/lab.ts';
import { TestScope } from '../../../src/lab/user-code/test-scope.ts';
import { callMethods } from '../../../src/store/etcd/calls.ts';
import { memberChangeMethods } from '../../../src/store/etcd/member-changes.ts';
import { Client } from './differential/client.ts';
import { methods } from './differential/methods.ts';
import { lostLeader, scenarios } from './differential/scenarios.ts';
import { EtcdServers, hasEtcd } from './etcd-servers.ts';

/** Returns the step and both outcomes of each row that the manual has for a scenario. */
function listed(scenario: string): string[][] {
  const lines = readFileSync('docs/reference/etcd-api.md', 'utf8').split('\n');
  const rows = lines.map((line) => line.split('|').map((cell) => cell.trim().replaceAll('`', '')));
  return rows.filter((row) => row[1] === scenario).map((row) => row.slice(2, 5));
}

test('every method that is served is compared', () => {
  const served = [...callMethods, ...authMethods, ...streamMethods, ...memberChangeMethods];
  expect(Object.values(methods).map(({ path }) => path)).toEqual(expect.arrayContaining(served));
});

function clientOf(cluster: Cluster): Client {
  const { endpoints, caFile, certFile, keyFile } = cluster.access.etcd;
  const [ca, cert, key] = [caFile, certFile, keyFile].map((file) => readFileSync(file));
  return new Client(endpoints[0], { ca, cert, key });
}

/**
 * The real etcd can drop a change of members that directly follows another one, and then never answers it:
 * https://github.com/etcd-io/etcd/issues/14040. A request that passes through its log in between prevents that.
 */
class RealEtcdClient extends Client {
  override async ask(method: string, request?: object) {
    if (memberChangeMethods.includes(methods[method].path)) await super.ask('LeaseRevoke', { id: 0 });
    return super.ask(method, request);
  }
}

async function startBoth(masters: number) {
  const etcd = await EtcdServers.start(masters, { hasTls: true, flags: ['--bcrypt-cost=4'] });
  // The real etcd compacts only on request, so the masters must not do it by themselves during a slow run.
  const store = { historyMs: 24 * 3_600_000 };
  const options = { kubernetes: false, serveEtcd: true, masters, profile: 'kubernetes', store } as const;
  const cluster = await Cluster.start(options);
  const simulated = await Cluster.start({ ...options, simulated: { seed: 1 } });
  return {
    [Symbol.asyncDispose]: () => Promise.all([etcd[Symbol.asyncDispose](), cluster.stop(), simulated.stop()]),
    async compare(name: string, scenario: typeof lostLeader): Promise<void> {
      const theirs = new RealEtcdClient(etcd.endpoints[0], etcd.tls);
      const ours = clientOf(cluster);
      await Promise.all([
        scenario(theirs, () => etcd.kill(1)).finally(() => theirs.close()),
        scenario(ours, () => cluster.kill('master-1')).finally(() => ours.close()),
      ]);
      const inSimulation = async (): Promise<Client> => {
        const client = new Client(simulated.access.etcd.endpoints[0], {});
        await scenario(client, () => simulated.kill('master-1')).finally(() => client.close());
        return client;
      };
      const virtual = await new TestScope(1).run(simulated, inSimulation, ({ text }) => expect.fail(text));
      for (const [mode, { transcript }] of Object.entries({ threads: ours, simulation: virtual })) {
        const steps = theirs.transcript.map(([step, outcome], index) => [step, outcome, transcript[index]?.[1]]);
        expect(
          steps.filter(([, expected, actual]) => expected !== actual),
          mode,
        ).toEqual(listed(name));
        expect(transcript, mode).toHaveLength(steps.length);
      }
    },
  };
}

describe.runIf(hasEtcd)('the replies are those of etcd', { timeout: 600_000 }, () => {
  // Each scenario has new servers, because a listed difference can leave their stores in different states.
  test.each(Object.entries(scenarios))('%s', async (name, scenario) => {
    await using single = await startBoth(1);
    await single.compare(name, scenario);
  });

  test('lostLeader', async () => {
    await using pair = await startBoth(2);
    await pair.compare('lostLeader', lostLeader);
  });
});

test('a master that is cut off from the others still serves its clients', async () => {
  await using cluster = await Cluster.start({ kubernetes: false, serveEtcd: true, masters: 2 });
  const client = clientOf(cluster);
  onTestFinished(() => client.close());
  client.metadata = { hasleader: 'true' };
  const read = () => client.ask('Range', { key: 'a', serializable: true });
  await cluster.isolate('master-0');
  await expect.poll(read, { timeout: 30_000 }).toBe('14 etcdserver: no leader');
  await cluster.heal();
  await expect.poll(read, { timeout: 30_000 }).toMatchObject({ count: 0 });
});
