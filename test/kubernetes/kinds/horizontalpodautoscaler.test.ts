/** HorizontalPodAutoscalers from clients: their defaults and validation errors. */

import { expect, test } from 'vitest';
import { formatFieldErrors } from '../../../src/kubernetes/api/field-error.ts';
import { defaultFeatures } from '../../../src/kubernetes/kinds/features/features.ts';
import { horizontalPodAutoscalerStrategy as behaviour } from '../../../src/kubernetes/kinds/horizontalpodautoscaler/strategy.ts';
import type { HorizontalPodAutoscaler } from '../../../src/kubernetes/kinds/horizontalpodautoscaler/types.ts';

const autoscaler = (spec: object): HorizontalPodAutoscaler =>
  ({
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'web' },
    spec: { scaleTargetRef: { kind: 'Deployment', name: 'web', apiVersion: 'apps/v1' }, maxReplicas: 5, ...spec },
  }) as HorizontalPodAutoscaler;

const noGroup = 'spec.scaleTargetRef.apiVersion: Invalid value: "": apiVersion must specify API group';
const metric = { name: 'queue' };
const target = { type: 'Value', value: '1' };
const external = { type: 'External', external: { metric, target } };

test('minReplicas, the metric and the behaviour rules are defaulted', () => {
  const object = autoscaler({ behavior: { scaleDown: { policies: [{ type: 'Pods', value: 1, periodSeconds: 5 }] } } });
  behaviour.setDefaults?.(object);
  expect(object.spec).toMatchObject({
    minReplicas: 1,
    metrics: [{ type: 'Resource', resource: { name: 'cpu', target: { averageUtilization: 80 } } }],
    behavior: {
      scaleUp: {
        stabilizationWindowSeconds: 0,
        selectPolicy: 'Max',
        policies: [{ type: 'Pods' }, { type: 'Percent' }],
      },
      scaleDown: { selectPolicy: 'Max', policies: [{ value: 1 }] },
    },
  });
  expect(object.spec.behavior?.scaleDown).not.toHaveProperty('stabilizationWindowSeconds');
});

test.each<[string, object, string]>([
  ['no most', { maxReplicas: 0 }, 'spec.maxReplicas: Required value: must be set and greater than 0'],
  ['a negative most', { maxReplicas: -1 }, 'spec.maxReplicas: Invalid value: -1: must be greater than or equal to 1'],
  ['more least than most', { minReplicas: 9 }, 'must be greater than or equal to `minReplicas`'],
  ['no target', { scaleTargetRef: { kind: '', name: '' } }, 'spec.scaleTargetRef.kind: Required value'],
  ['no version of the target', { scaleTargetRef: { kind: 'Deployment', name: 'web' } }, noGroup],
  ['a core version', { scaleTargetRef: { kind: 'Pod', name: 'web', apiVersion: 'v1' } }, 'apiVersion must specify API'],
  ['two groups', { scaleTargetRef: { kind: 'A', name: 'b', apiVersion: 'a/b/c' } }, 'unexpected GroupVersion string'],
  ['a path as the target', { scaleTargetRef: { kind: 'A', name: 'b/c', apiVersion: 'a/b' } }, "may not contain '/'"],
  [
    'zero',
    { minReplicas: 0, metrics: [external] },
    'spec.minReplicas: Invalid value: 0: must be greater than or equal to 1',
  ],
  ['zero without a metric for it', { minReplicas: 0 }, 'spec.metrics: Forbidden: must specify at least one Object or'],
  [
    'no type of a target',
    { metrics: [{ ...external, external: { metric, target: { value: '1' } } }] },
    'target.type: Required',
  ],
  ['two sources', { metrics: [{ ...external, pods: { metric, target } }] }, 'pods: Forbidden: must populate the given'],
  ['no source', { metrics: [{ type: 'Pods' }] }, 'spec.metrics[0].pods: Required value'],
  ['an unknown type', { metrics: [{ type: 'Guess' }] }, 'spec.metrics[0].type: Unsupported value: "Guess"'],
  [
    'two targets',
    {
      metrics: [
        {
          type: 'Resource',
          resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 5, averageValue: '1' } },
        },
      ],
    },
    'may not set both a target',
  ],
  ['a rule without policies', { behavior: { scaleUp: { policies: [] } } }, 'must specify at least one Policy'],
  [
    'a period too long',
    { behavior: { scaleUp: { policies: [{ type: 'Pods', value: 1, periodSeconds: 3_600 }] } } },
    'must be less than or equal to 1800',
  ],
])('%s is refused', (_name, spec, problem) => {
  expect(formatFieldErrors(behaviour.validate?.(autoscaler(spec), defaultFeatures) ?? [])).toContain(problem);
});

test('a ReplicationController needs no version, and neither does an object with a metric', () => {
  const object = { type: 'Object', object: { describedObject: { kind: 'Service', name: 'web' }, metric, target } };
  const spec = { scaleTargetRef: { kind: 'ReplicationController', name: 'web' }, metrics: [object] };
  expect(behaviour.validate?.(autoscaler(spec), defaultFeatures)).toEqual([]);
});

test('a valid autoscaler is accepted', () => {
  const object = autoscaler({});
  behaviour.setDefaults?.(object);
  expect(behaviour.validate?.(object, defaultFeatures)).toEqual([]);
});
