/**
 * Reduces an object to the fields that `why`, which explains the state of an object, can safely read. A custom resource
 * can have any value in any field, so only fields that follow the API conventions are kept.
 */
import { isJsonObject, type JsonObject } from '../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';

type FieldTypes = Readonly<Record<string, 'boolean' | 'number' | 'string'>>;

const specTypes: FieldTypes = { replicas: 'number', paused: 'boolean', suspend: 'boolean', unschedulable: 'boolean' };
const statusTypes: FieldTypes = {
  phase: 'string',
  observedGeneration: 'number',
  replicas: 'number',
  readyReplicas: 'number',
  updatedReplicas: 'number',
  desiredNumberScheduled: 'number',
  numberReady: 'number',
};
const conditionTypes: FieldTypes = { type: 'string', status: 'string', reason: 'string', message: 'string' };

/** Returns the metadata of an object, and the well-known fields of its spec and status that have the right type. */
export function conventionalFields({ apiVersion, kind, metadata, spec, status }: AnyObject): AnyObject {
  const listed = isJsonObject(status) && Array.isArray(status['conditions']) ? status['conditions'] : [];
  const conditions = listed
    .map((each) => pick(each, conditionTypes))
    .filter((each) => 'type' in each && 'status' in each);
  return {
    apiVersion,
    kind,
    metadata,
    spec: pick(spec, specTypes),
    status: { conditions, ...pick(status, statusTypes) },
  };
}

function pick(value: unknown, types: FieldTypes): JsonObject {
  if (!isJsonObject(value)) return {};
  return Object.fromEntries(Object.entries(value).filter(([name, field]) => typeof field === types[name]));
}
