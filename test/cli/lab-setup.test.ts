/** The configurations for a comparison, as users write them. */
import { expect, test } from 'vitest';
import { labSetups } from '../../src/cli/core/lab-setup.ts';

test('a set-up has timings, learners and regions', () => {
  const text = 'masters=5,learners=2,heartbeat=20,election=100,lease=1,regions=eu/us-east,rtt=eu:us-east:80';
  expect(labSetups(text)[0]).toEqual({
    name: text,
    masters: 5,
    learners: 2,
    profile: 'fast',
    timing: { heartbeatMs: 20, electionTimeoutMs: 100, roleLeaseSeconds: 1 },
    delayMs: 0,
    regions: ['eu', 'us-east'],
    roundTripMs: { eu: { 'us-east': 80 } },
  });
});

test.each([
  ['masters=3,region=eu', 'Must be one or more settings'],
  ['masters=3,learners=3', 'Must be an integer from 0 to 2'],
  ['regions=eu/US', 'lower-case letters'],
  ['regions=eu/us,rtt=eu:us', 'two regions and the milliseconds'],
  ['regions=eu/us,rtt=eu:us:far', 'Must be an integer from 0 to 60000'],
])('%s is refused', (text, message) => {
  expect(() => labSetups(text)).toThrow(message);
});
