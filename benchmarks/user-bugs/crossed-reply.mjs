// The test of services/crossed-reply.mjs, whose bug is modelled on redis/redis-py#2624.
import assert from 'node:assert/strict';
import { call, serviceTest, stateless } from './services/deploying.mjs';

let state;

async function readProfile() {
  const user = `user-${++state.next}`;
  const profile = await call('http://api/profile', { user });
  if (profile) assert(profile.user === user, `${user} got the profile of ${profile.user}`);
  return profile;
}

const roles = { cache: { ...stateless, port: 6379 }, api: stateless };

export const crossedReply = (hasBug) => ({
  ...serviceTest('crossed-reply', hasBug, roles, () => (state = { next: 0 })),
  workloads: [{ run: readProfile, clients: 3, rate: 6 }],
  check: async () => assert(await readProfile(), 'the API serves no profiles'),
});

export default crossedReply(true);

export const seconds = 10;
export const faults = { steps: [{ at: '2s', pause: 'every pod with app=cache', for: '3s' }] };
export const symptom = /got the profile of/;
export const cause = [/POST \/profile/];
