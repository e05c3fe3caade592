/**
 * Renders stored objects as the bytes of a response, for the get, list and watch handlers. A `Form` says how a client
 * wants them: in which API version, and as a whole object, a Table for kubectl, or only metadata. The `lean` outputs
 * omit managedFields.
 */

import { utf8 } from '../../../../base/bytes.ts';
import type { Sliced } from '../../../../base/slices.ts';
import { copied, slicedConcat } from '../../../../base/slices.ts';
import { apiVersionOf, type GroupVersionKind } from '../../../../kubernetes/api/group-version.ts';
import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import type { AnyObject, ListMeta } from '../../../../kubernetes/api/object-meta.ts';
import { readObject } from '../../../../kubernetes/api/object-tree.ts';
import { type IncludeObject, isMetadataForm, type OutputForm } from '../../../../kubernetes/api/request.ts';
import type { Table } from '../../../../kubernetes/api/table.ts';
import { partialMetadata } from '../../../../kubernetes/api/table.ts';
import { type WatchEventType, watchFrame } from '../../../../kubernetes/http/watch-frame.ts';
import type { ColumnTable } from '../../../../kubernetes/kinds/columns/table.ts';
import type { ClockReading } from '../../../../runtime/actor/input.ts';
import { onlyMetadata, withoutManagedFields, withoutType, withResourceVersion } from '../cache/splice.ts';
import type { CacheEvent } from '../cache/watch-cache.ts';
import { toServed } from '../catalog/conversion.ts';
import type { ServedResource } from '../storage/stored-resource.ts';

/** The part of the `ObjectEnvironment` that tables need. */
export interface TableEnvironment {
  readonly columns: ColumnTable;
  readonly stamp: ClockReading;
}

export interface Form {
  readonly served: ServedResource;
  readonly output: OutputForm;
  readonly includeObject: IncludeObject;
  /** Whether tables define their columns. In a watch, only the first event does. */
  readonly hasColumns: boolean;
  /** Forms with the same key render the same bytes. */
  readonly key: string;
}

export function formOf(served: ServedResource, output: OutputForm, includeObject: IncludeObject): Form {
  const { group, version } = served.info;
  const epoch = served.custom === null ? '' : `/${served.custom.version.epoch}`;
  const key = `${group}/${version}/${output}/${includeObject}${epoch}`;
  return { served, output, includeObject, hasColumns: true, key };
}

/** Returns the form of the events after the first one of a watch. */
export function formOfLaterEvents(form: Form): Form {
  if (form.output !== 'table' || !form.hasColumns) return form;
  return { ...form, hasColumns: false, key: `${form.key}/rows` };
}

/** Returns one object in a form. `bytes` come from the cache. */
export function rendered(environment: TableEnvironment, form: Form, bytes: Uint8Array): Uint8Array {
  const { served, output } = form;
  if (output === 'object') return wholeObject(served, bytes);
  if (output === 'lean') return withoutManagedFields(wholeObject(served, bytes));
  // Clients that need only metadata, such as the garbage collector, must not wait for a conversion webhook.
  if (output === 'leanMetadata') return onlyMetadata(withoutManagedFields(bytes));
  const isPlain = served.custom !== null || !(served.isConverted || served.info.kind === 'DaemonSet');
  if (output === 'metadata' && isPlain) return onlyMetadata(bytes);
  return summary(environment, form, decodeServed(served, bytes));
}

/** Returns whether clients receive the stored bytes. */
function isAsStored(served: ServedResource): boolean {
  return !served.isConverted && served.custom === null;
}

/** Renders an object as a table, or only its metadata. */
function summary(environment: TableEnvironment, form: Form, object: AnyObject): Uint8Array {
  if (form.output === 'metadata') return utf8(jsonText(partialMetadata(object)));
  const { resourceVersion = '' } = object.metadata;
  return utf8(jsonText(tableOf(environment, form, [object], { resourceVersion })));
}

function wholeObject(served: ServedResource, bytes: Uint8Array): Uint8Array {
  if (served.custom !== null) return served.custom.shown(bytes);
  return served.isConverted ? utf8(jsonText(decodeServed(served, bytes))) : bytes;
}

/**
 * Returns a list of objects in a form. `isForClient`: omits kind and apiVersion in items of built-in kinds, as
 * Kubernetes does.
 */
export function* renderedList(
  environment: TableEnvironment,
  form: Form,
  items: readonly Uint8Array[],
  metadata: ListMeta,
  isForClient = false,
): Sliced<Uint8Array> {
  const { served, output } = form;
  if (output === 'table') return yield* renderedTable(environment, form, items, metadata);
  // Other forms only copy bytes.
  const isDecoded = served.isConverted && served.custom === null;
  const kind: GroupVersionKind = isMetadataForm(output)
    ? { group: 'meta.k8s.io', version: 'v1', kind: 'PartialObjectMetadata' }
    : served.info;
  const parts: Uint8Array[] = [listHead(kind, metadata)];
  for (const [index, bytes] of items.entries()) {
    if (index > 0) parts.push(comma);
    const item = rendered(environment, form, bytes);
    if (isForClient && served.custom === null && output === 'object') parts.push(opening, withoutType(item));
    else parts.push(item);
    yield isDecoded ? bytes.length : copied(bytes.length);
  }
  parts.push(listTail);
  return yield* slicedConcat(parts);
}

function* renderedTable(
  environment: TableEnvironment,
  form: Form,
  items: readonly Uint8Array[],
  metadata: ListMeta,
): Sliced<Uint8Array> {
  // The rows are the last field of a table.
  const parts = [utf8(jsonText(tableOf(environment, form, [], metadata)).slice(0, -']}'.length))];
  for (const [index, bytes] of items.entries()) {
    const [row] = tableOf(environment, form, [decodeServed(form.served, bytes)], metadata).rows;
    parts.push(utf8(`${index > 0 ? ',' : ''}${jsonText(row)}`));
    yield bytes.length;
  }
  return yield* slicedConcat([...parts, utf8(']}')]);
}

export function eventFrame(
  environment: TableEnvironment,
  form: Form,
  type: WatchEventType,
  event: CacheEvent,
): Uint8Array {
  return watchFrame(type, renderedEvent(environment, form, type, event));
}

/** Returns the object of an event in a form. */
export function renderedEvent(
  environment: TableEnvironment,
  form: Form,
  type: WatchEventType,
  event: CacheEvent,
): Uint8Array {
  const { served, output } = form;
  const isTable = output === 'table' && isAsStored(served);
  if (!isTable || type === 'DELETED' || event.entry === null) return rendered(environment, form, bytesOf(event, type));
  return summary(environment, form, event.entry.object);
}

/** Returns a bookmark: a blank object of the watched kind with a resourceVersion. */
export function bookmarkFrame(
  { form, blank }: { readonly form: Form; readonly blank: JsonObject },
  revision: number,
  endsInitialEvents: boolean,
): Uint8Array {
  const annotations = endsInitialEvents ? { annotations: { 'k8s.io/initial-events-end': 'true' } } : {};
  const metadata = { resourceVersion: String(revision), ...annotations };
  const { info } = form.served;
  const object =
    form.output === 'object' || form.output === 'lean'
      ? { kind: info.kind, apiVersion: apiVersionOf(info), ...blank, metadata }
      : { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata };
  if (form.output !== 'table') return watchFrame('BOOKMARK', utf8(jsonText(object)));
  const row = { cells: [], object };
  const table = {
    kind: 'Table',
    apiVersion: 'meta.k8s.io/v1',
    metadata: { resourceVersion: String(revision) },
    columnDefinitions: [],
    rows: [row],
  };
  return watchFrame('BOOKMARK', utf8(jsonText(table)));
}

export function decodeServed(served: ServedResource, bytes: Uint8Array): AnyObject {
  if (served.custom !== null) return readObject(served.custom.shown(bytes));
  return toServed(served, readObject(bytes));
}

const opening = utf8('{');
const comma = utf8(',');
const listTail = utf8(']}\n');

/** Returns the object of an event. For DELETED, this is the last state with the revision of the event. */
function bytesOf(event: CacheEvent, type: WatchEventType): Uint8Array {
  if (type !== 'DELETED' && event.entry !== null) return event.entry.bytes;
  const last = event.previous ?? event.entry;
  return withResourceVersion(last === null ? new Uint8Array(0) : last.bytes, event.revision);
}

function listHead(kind: GroupVersionKind, metadata: ListMeta): Uint8Array {
  const head = jsonText({ kind: `${kind.kind}List`, apiVersion: apiVersionOf(kind), metadata });
  return utf8(`${head.slice(0, -1)},"items":[`);
}

export function tableOf(
  environment: TableEnvironment,
  { served, includeObject, hasColumns }: Form,
  objects: readonly AnyObject[],
  metadata: ListMeta,
): Pick<Table, 'rows'> & { readonly columnDefinitions: unknown } {
  const { wallMs } = environment.stamp;
  const table =
    served.custom === null
      ? environment.columns.table(served.info, objects, metadata, includeObject, wallMs)
      : served.custom.version.columns.table(objects, metadata, includeObject, wallMs);
  return hasColumns ? table : { ...table, columnDefinitions: null };
}
