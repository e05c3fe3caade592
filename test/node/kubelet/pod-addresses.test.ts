/** Only one pod at a time has an address of a node. The address is released when the pod has ended. */
import { expect, test } from 'vitest';
import { AddressPool } from '../../../src/node/kubelet/node/address-pool.ts';
import { NodeBench } from './node-bench.ts';

test('a pod that has ended keeps no address, however often the containers are listed', () => {
  const bench = new NodeBench();
  bench.add('job', { restartPolicy: 'Never' }, { runMs: 1_000 });
  bench.runFor(5_000);
  const [job] = bench.kubelet.pods();
  expect(job?.status).toMatchObject({ phase: 'Succeeded', podIP: '10.244.0.2' });
  // The kubelet has the containers listed again after an error of the runtime, for example.
  bench.kubelet.listed([], [], { monotonicMs: 5_000 as never, wallMs: 1_700_000_005_000 as never });
  const addresses = Array.from({ length: 253 }, () => bench.kubelet.addresses?.allocate('other'));
  expect(addresses).toContain('10.244.0.2');
});

test('only the pod that holds an address can release it', () => {
  const pool = new AddressPool('10.1.0.0/30');
  expect(pool.allocate('a')).toBe('10.1.0.2');
  pool.reserve('10.1.0.2', 'b');
  pool.release('10.1.0.2', 'b');
  expect(pool.allocate('b')).toBeNull();
  pool.release('10.1.0.2', 'a');
  expect(pool.allocate('b')).toBe('10.1.0.2');
});
