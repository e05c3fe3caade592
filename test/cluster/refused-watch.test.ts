/** A watch that an API server refuses. The response is a Status, not an event. */
import { expect, test } from 'vitest';
import { Cluster } from '../../src/index.ts';

test('a rejected watch reports the Status and ends', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 1 }, masters: 1, nodes: 0, controllers: [] });
  const events$ = cluster.api.stream({
    type: 'resource',
    verb: 'watch',
    group: '',
    version: 'v1',
    resource: 'configmaps',
    subresource: '',
    namespace: 'default',
    name: '',
    parameters: { watch: 'true', resourceVersion: 'newest' },
    output: 'object',
    body: null,
    credentials: { type: 'component', user: 'kubernetes-admin', groups: ['system:masters'] },
    userAgent: 'test',
    fence: null,
  });
  const told: unknown[] = [];
  const watch = events$.subscribe({ next: (event) => told.push(event) });
  await cluster.sleep(1_000);
  expect(watch.closed).toBe(true);
  expect(told).toMatchObject([{ type: 'ERROR', object: { kind: 'Status', code: 400 } }]);
});
