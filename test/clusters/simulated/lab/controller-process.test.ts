/** A simulated controller meets what the process of an operator meets: its watches end, and it can exit. */
import { createSocket } from 'node:dgram';
import { KubeConfig, Watch } from '@kubernetes/client-node';
import { expect, test } from 'vitest';
import { clientNodeConfig, exploreCrashes } from '../../../../src/lab.ts';

const object = (kind: string) => ({ apiVersion: 'v1', kind, metadata: { name: 'site', labels: { type: 'site' } } });

function explore(onEnd: (watchAgain: () => void) => void) {
  return exploreCrashes({
    cluster: { nodes: 0, controllers: [], scheduler: false },
    scenario: (cluster) => cluster.apply(object('ConfigMap')),
    check: ({ api }) => api.get('secret/site'),
    controller({ api }) {
      const client = new Watch(clientNodeConfig({ api }, KubeConfig));
      const create = () => api.create(object('Secret')).catch(({ code }) => code === 409 || process.exit(1));
      const watch = () =>
        client.watch('/api/v1/configmaps', { labelSelector: 'type=site' }, create, () => onEnd(watch));
      return watch();
    },
  });
}

test('a controller that never watches again fails at the end of its watch, and only there', async () => {
  const { failures } = await explore(() => {});
  expect(failures.map(({ points }) => points)).toEqual([[{ type: 'endedWatch', number: 1 }]]);
});

test.each([
  ['watches again', (watch) => setTimeout(watch, 200), 'ok'],
  ['exits', () => process.exit(0), 'ok'],
  ['opens a socket', (watch) => createSocket('udp4').close() && watch(), 'unknown'],
])('the outcome of a controller that then %s', async (_, onEnd, outcome) => {
  expect(await explore(onEnd)).toMatchObject({ outcome, hit: 6 });
});
