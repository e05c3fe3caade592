/** Compares what Events say, and has scenarios in which only some requests of a controller succeed. */
import type { Tree } from '../request.ts';
import { podTemplate, type ScenarioGenerator, step, webLabels } from './scenario.ts';

/** The real controllers report conflicts with their own earlier writes, which depend on timing. */
const ofRaces = /already exists|the object has been modified|not found|is being terminated/;

/**
 * Returns the set of statements that the Events of workloads make. Their counts, the names of pods and the steps of a
 * rollout depend on timing and chance.
 */
export function comparableEvents(events: readonly Tree[]): Record<string, true> {
  const statements = events
    .filter(({ involvedObject, message }) => involvedObject.name.startsWith('web') && !ofRaces.test(message))
    .map(({ involvedObject, type, reason, message }) => {
      const text = message
        .replace('(combined from similar events): ', '')
        .replaceAll(/\bweb-[\w-]+/g, 'web-*')
        .replaceAll(/\d+/g, 'N');
      return `Event of ${involvedObject.kind}: ${type} ${reason}: ${text}`;
    });
  return Object.fromEntries(statements.map((statement) => [statement, true]));
}

export const refusals: ScenarioGenerator = (random, place) => {
  const kind = random.pick(['Deployment', 'ReplicaSet', 'StatefulSet', 'Job'] as const);
  const allowed = random.pick([1, 2, 4]);
  const size = (count: number): Tree => (kind === 'Job' ? { parallelism: count } : { replicas: count });
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  };
  const spec = {
    ...size(allowed + random.integer(1, 3)),
    ...(kind === 'Job' ? {} : { selector: { matchLabels: webLabels } }),
    ...(kind === 'StatefulSet' ? { volumeClaimTemplates: [claim] } : {}),
    template: podTemplate('ready-a', kind === 'Job' ? { restartPolicy: 'Never' } : {}),
  };
  const counted = kind === 'StatefulSet' && random.chance(0.5) ? 'persistentvolumeclaims' : 'pods';
  return {
    kinds: ['ResourceQuota', 'Pod', 'Event'],
    steps: [
      step(place.create('ResourceQuota', 'limits', { spec: { hard: { [counted]: String(allowed) } } })),
      step(place.create(kind, 'web', { spec })),
      step(place.patch(kind, 'web', { spec: size(0) })),
    ],
  };
};
