/**
 * The rules for creating and changing HorizontalPodAutoscalers. Models kubernetes
 * pkg/registry/autoscaling/horizontalpodautoscaler and pkg/apis/autoscaling/v2/defaults.go.
 */
import { type Mutable, setDefault } from '../../api/json/json.ts';
import type { ObjectMeta } from '../../api/object-meta.ts';
import { checkedCounts } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { noteAnnotations } from './notes.ts';
import type { HorizontalPodAutoscaler, ScalingRules } from './types.ts';
import { validateAutoscaler } from './validate.ts';

const defaultUtilization = 80;
const defaultPeriodSeconds = 15;
const hundredPercent = { type: 'Percent', value: 100, periodSeconds: defaultPeriodSeconds };

export const horizontalPodAutoscalerStrategy: RestStrategy<HorizontalPodAutoscaler> = {
  setDefaults({ metadata, spec, status, apiVersion }) {
    if (spec === undefined) return;
    setDefault(spec, 'minReplicas', 1);
    // autoscaling/v1 does not have the other fields. Their defaults are set when the object is stored.
    if (apiVersion === 'autoscaling/v1') return;
    dropNotes(metadata);
    // Kubernetes shows this null, and decoding drops it.
    if (status !== undefined) (status as Mutable<typeof status>).currentMetrics ??= null;
    if ((spec.metrics ?? []).length === 0) {
      const target = { type: 'Utilization', averageUtilization: defaultUtilization };
      (spec as Mutable<typeof spec>).metrics = [{ type: 'Resource', resource: { name: 'cpu', target } }];
    }
    const { behavior } = spec;
    if (behavior === undefined) return;
    setDefault(behavior, 'scaleUp', {});
    setDefault(behavior, 'scaleDown', {});
    setRules(
      behavior.scaleUp ?? {},
      [{ type: 'Pods', value: 4, periodSeconds: defaultPeriodSeconds }, hundredPercent],
      0,
    );
    setRules(behavior.scaleDown ?? {}, [hundredPercent], undefined);
  },
  prepareForCreate(autoscaler) {
    (autoscaler as Mutable<HorizontalPodAutoscaler>).status = { desiredReplicas: 0, currentMetrics: null };
  },
  validate: ({ spec }, features) => validateAutoscaler(spec ?? {}, features.isEnabled('HPAScaleToZero') ? 0 : 1),
  validateStatusUpdate: ({ status }) => checkedCounts('status', status, ['currentReplicas', 'desiredReplicas']),
};

function dropNotes(metadata: Mutable<ObjectMeta>): void {
  const { annotations = {} } = metadata;
  if (!noteAnnotations.some((name) => Object.hasOwn(annotations, name))) return;
  const others = Object.entries(annotations).filter(([name]) => !noteAnnotations.includes(name));
  if (others.length === 0) delete metadata.annotations;
  else metadata.annotations = Object.fromEntries(others);
}

function setRules(
  rules: ScalingRules,
  policies: NonNullable<ScalingRules['policies']>,
  windowSeconds: number | undefined,
): void {
  setDefault(rules, 'selectPolicy', 'Max');
  setDefault(rules, 'policies', policies);
  if (windowSeconds !== undefined) setDefault(rules, 'stabilizationWindowSeconds', windowSeconds);
}
