/** Reduces what a pod and an API server send each other to the fields that a trace shows. */
import { redacted } from './secrets.ts';

type Json = Readonly<Record<string, unknown>>;

/** The paths of a JSON patch whose values cannot be those of a Secret. */
const lifecyclePath = /^\/metadata\/(?:finalizers|ownerReferences|uid|resourceVersion)(?:\/|$)/;

/** Returns an object, a list, a patch, a Status or a watch event without what is the same in all of them. */
export function summaryOf(value: unknown, isSecret: boolean): unknown {
  if (Array.isArray(value) && isSecret) return value.map(secretOperationOf);
  if (!isJson(value)) return isSecret && value !== undefined ? redacted : value;
  if (!('metadata' in value) && ('preconditions' in value || 'propagationPolicy' in value)) {
    const { preconditions, propagationPolicy, gracePeriodSeconds, dryRun } = value;
    return defined({ preconditions, propagationPolicy, gracePeriodSeconds, dryRun });
  }
  if (!('metadata' in value || 'object' in value)) return isSecret ? redacted : value;
  const { kind, metadata, object, items, ...rest } = value;
  Reflect.deleteProperty(rest, 'apiVersion');
  if (object !== undefined) return { [String(rest['type'])]: summaryOf(object, isSecret) };
  if (kind === 'Status') return rest['message'] ?? deletedOf(rest['details']) ?? rest['status'];
  if (Array.isArray(items)) return items.map((item) => summaryOf(item, isSecret));
  return { ...metadataOf(isJson(metadata) ? metadata : {}, isSecret), ...(isSecret ? { data: redacted } : rest) };
}

/** A null stays, because it is how a merge patch removes a field. */
function metadataOf(metadata: Json, isSecret: boolean): Json {
  const { name, generateName, uid, resourceVersion, deletionTimestamp, finalizers, ownerReferences } = metadata;
  // A patch has no name, and only the labels and annotations that it changes.
  const { labels, annotations } = (name ?? generateName) === undefined && !isSecret ? metadata : ({} as Json);
  return defined({
    ...(name === undefined ? { generateName } : { name }),
    uid,
    resourceVersion,
    deletionTimestamp,
    finalizers,
    ownerReferences: Array.isArray(ownerReferences) ? ownerReferences.map(ownerOf) : ownerReferences,
    labels,
    annotations,
  });
}

function ownerOf(reference: unknown): unknown {
  if (!isJson(reference) || reference['name'] === undefined) return reference;
  return `${reference['kind']} ${reference['name']} with uid ${reference['uid']}`;
}

/** The Status of a deletion tells which of the objects with a name it has hit. */
function deletedOf(details: unknown): Json | undefined {
  return isJson(details) && details['uid'] !== undefined
    ? { deleted: details['name'], uid: details['uid'] }
    : undefined;
}

function secretOperationOf(operation: unknown): unknown {
  if (!isJson(operation) || !lifecyclePath.test(String(operation['path']))) return redacted;
  return defined({ op: operation['op'], path: operation['path'], value: operation['value'] });
}

function defined(fields: Json): Json {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

function isJson(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
