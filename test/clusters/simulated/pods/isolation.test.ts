/** A pod in simulation reaches no file or port of the machine. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { testPodIsolation } from '../../../support/cases/pod-isolation.ts';

testPodIsolation({ simulated: { seed: 1 } });

test('a simulation refuses to share a port', async () => {
  await expect(Cluster.start({ simulated: { seed: 1 }, shareWithPods: [5432] })).rejects.toThrow(
    /shareWithPods and simulated are mutually exclusive: .*run on threads/,
  );
});
