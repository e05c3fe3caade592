/** The votes of the store and the elections of the masters, as a program sees them in simulation. */
import { firstValueFrom } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { Cluster, type RoleLeader } from '../../../src/index.ts';
import { testWatchedElections } from '../../support/cases/watched-elections.ts';

const simulated = { seed: 1 };

describe.each(['fast', 'kubernetes'] as const)('with the profile %s', (profile) =>
  testWatchedElections({ profile, simulated }),
);

test('a master that leads again has a new token, and a role without a leader is null', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, simulated });
  const seen: (RoleLeader | null)[] = [];
  cluster.roleLeader$('scheduler').subscribe((held) => seen.push(held));
  await cluster.sleep(5_000);
  await cluster.kill('master-0/scheduler');
  await cluster.sleep(5_000);
  await cluster.restart('master-0/scheduler');
  await cluster.sleep(5_000);
  expect(seen.map((held) => held && held.leader)).toEqual(['master-0', null, 'master-0']);
  expect(seen[2]?.fence.createRevision).toBeGreaterThan(seen[0]?.fence.createRevision ?? Infinity);
  await expect(firstValueFrom(cluster.roleLeader$('store' as never))).rejects.toThrow('"controllers" or "scheduler"');
});
