/** What the proxy of a machine watches. */
import { defer, NEVER, of } from 'rxjs';
import { expect, test } from 'vitest';
import { machineProxy } from '../../../actors/proxy/machine-proxy.ts';
import { Random } from '../../../src/base/random.ts';
import { service } from '../../node/network/services.ts';

test('the nodes are watched once, although routes and node ports need them', () => {
  const watched: string[] = [];
  const api = {
    informer: ({ resource }) => ({ name: resource.resource, indexer: new Map() }),
    changes$: ({ name }) =>
      defer(() => {
        watched.push(name);
        return NEVER;
      }),
  };
  const web = service({ type: 'NodePort', ports: [{ port: 80, nodePort: 30_080 }] });
  const services = { states$: of([{ key: 'default/web', service: web, slices: [] }]), routes$: () => NEVER };
  const place = {
    nodeName: '',
    nodeAddress: '127.0.0.1',
    zone: '',
    hasAddresses: true,
    machine: { address: '10.0.0.1', passagePort: 10_249 },
  };
  const context = { args: place, args$: of(place), random: new Random(1), now: () => ({ wallMs: 0 }) };
  machineProxy(NEVER, services, () => api, context).subscribe();
  expect(watched).toEqual(['nodes']);
});
