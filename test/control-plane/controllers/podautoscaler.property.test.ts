/**
 * An autoscaler whose metrics come from an adapter of the user and whose target is a custom resource. Both can return
 * any number. The autoscaler always sets an integer within its limits.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { podAutoscalerController } from '../../../src/control-plane/controllers/podautoscaler/controller.ts';
import { AutoscalerMemory } from '../../../src/control-plane/controllers/podautoscaler/memory.ts';
import type { KubeObject } from '../../../src/kubernetes/api/object-meta.ts';
import type { ApiOutcome } from '../../../src/kubernetes/client/api-client.ts';
import type {
  HorizontalPodAutoscaler,
  MetricSpec,
} from '../../../src/kubernetes/kinds/horizontalpodautoscaler/types.ts';
import { caches as cachesOf, context, pod } from './builders.ts';

const timing = { syncMs: 15_000, downscaleWindowMs: 60_000, cpuInitializationMs: 0, readinessDelayMs: 0 };
const controller = podAutoscalerController(timing);
const pods = ['a', 'b', 'c'].map((name) => {
  const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: '2025-01-01T00:00:00Z' }] as const;
  const resources = { requests: { cpu: '100m' } };
  const status = { phase: 'Running', startTime: '2025-01-01T00:00:00Z', conditions } as const;
  return pod(name, { spec: { containers: [{ name: 'web', resources }] }, status });
});

const metrics: readonly MetricSpec[] = [
  { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 50 } } },
  { type: 'Pods', pods: { metric: { name: 'hits' }, target: { type: 'AverageValue', averageValue: '10' } } },
  { type: 'External', external: { metric: { name: 'queue' }, target: { type: 'AverageValue', averageValue: '1n' } } },
  { type: 'External', external: { metric: { name: 'queue' }, target: { type: 'Value', value: '30' } } },
];

const done = (object: object): ApiOutcome => ({ type: 'done', object: object as KubeObject, revision: 0 });
const quantity = fc.oneof(
  fc.integer({ min: -50, max: 500 }).map(String),
  fc.constantFrom('', 'none', '1n', '250m', '9E', '1e300', '-1e300', '1e390', '-1e390'),
);
const size = fc.oneof(fc.integer({ min: -2, max: 14 }), fc.constantFrom(2.5, 1e300, 7.9));
const look = fc.record({ spec: size, status: size, value: quantity });

/** Returns the scale, and for each metric the same `value` of each pod, or of all. */
function answersFor({ spec, status, value }: Look, chosen: readonly MetricSpec[]): readonly ApiOutcome[] {
  const items = pods.map(({ metadata }) => {
    const containers = [{ name: 'web', usage: { cpu: value } }];
    return { metadata, describedObject: metadata, window: '1s', containers, value };
  });
  return [
    done({ metadata: { name: 'web' }, spec: { replicas: spec }, status: { replicas: status, selector: 'app=web' } }),
    ...chosen.map(({ type }) => done({ items: type === 'External' ? items.slice(0, 1) : items })),
  ];
}

interface Look {
  readonly spec: number;
  readonly status: number;
  readonly value: string;
}

const looks = fc.array(look, { minLength: 1, maxLength: 6 });
const bounds = fc.integer({ min: 0, max: 3 });

test('any metric values give an integer replica count within the bounds', async () => {
  await fc.assert(
    fc.property(looks, bounds, fc.subarray([...metrics], { minLength: 1 }), (seen, minReplicas, chosen) => {
      const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
      const autoscaler: HorizontalPodAutoscaler = {
        apiVersion: 'autoscaling/v2',
        kind: 'HorizontalPodAutoscaler',
        metadata: { name: 'web', namespace: 'default', uid: 'hpa' },
        spec: { scaleTargetRef, minReplicas, maxReplicas: 10, metrics: chosen },
      };
      const memory = new AutoscalerMemory();
      for (const [index, each] of seen.entries()) {
        const observed = controller.observe(
          'default/web',
          cachesOf(controller, { autoscalers: [autoscaler], pods, definitions: [] }),
        );
        if (observed === null) throw new Error('nothing observed');
        const moment = { memory, responses: answersFor(each, chosen), monotonicMs: index * 15_000 } as never;
        const { groups } = controller.reconcile(observed, context(moment) as never);
        for (const { body, subresource } of groups.flat()) {
          if (subresource !== 'scale') continue;
          const { replicas } = (body as { readonly spec: { readonly replicas: number } }).spec;
          expect(Number.isInteger(replicas) && replicas >= minReplicas && replicas <= 10).toBe(true);
        }
      }
    }),
    { numRuns: 1_000 },
  );
});
