/** The type Table of meta.k8s.io/v1: the output of kubectl, computed by the server. */
import type { KubeObject, ListMeta, ObjectMeta } from './object-meta.ts';

export interface TableColumnDefinition {
  readonly name: string;
  readonly type: 'string' | 'integer' | 'number' | 'boolean' | 'date';
  /** `name` marks the column with the name of the object. */
  readonly format: string;
  readonly description: string;
  /** Columns with the priority 0 are always shown. Others are shown only with `-o wide`. */
  readonly priority: number;
}

export type TableCell = string | number | bigint | boolean | null;

export interface TableRow {
  readonly cells: readonly TableCell[];
  /** By default the metadata. With includeObject=Object it is the whole object, and with None it is absent. */
  readonly object?: PartialObjectMetadata | KubeObject;
}

export interface Table {
  readonly kind: 'Table';
  readonly apiVersion: 'meta.k8s.io/v1';
  readonly metadata: ListMeta;
  readonly columnDefinitions: readonly TableColumnDefinition[];
  readonly rows: readonly TableRow[];
}

export interface PartialObjectMetadata {
  readonly kind: 'PartialObjectMetadata';
  readonly apiVersion: 'meta.k8s.io/v1';
  readonly metadata: ObjectMeta;
}

/** Annotations that carry fields which an API version lacks. Kubernetes omits them from metadata-only responses. */
const fieldAnnotations: ReadonlyMap<string | undefined, RegExp> = new Map([
  ['DaemonSet', /^deprecated\.daemonset\.template\.generation$/],
  ['HorizontalPodAutoscaler', /^autoscaling\.alpha\.kubernetes\.io\//],
]);

/** Returns only the metadata of `object`, as PartialObjectMetadata. */
export function partialMetadata(object: Pick<KubeObject, 'kind' | 'metadata'>): PartialObjectMetadata {
  const hidden = fieldAnnotations.get(object.kind);
  const metadata = hidden === undefined ? object.metadata : withoutAnnotations(object.metadata, hidden);
  return { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata };
}

function withoutAnnotations({ annotations = {}, ...metadata }: ObjectMeta, hidden: RegExp): ObjectMeta {
  const kept = Object.entries(annotations).filter(([name]) => !hidden.test(name));
  return kept.length === 0 ? metadata : { ...metadata, annotations: Object.fromEntries(kept) };
}
