/**
 * Determines the form of a response from the Accept header. The first type that the server supports is used. Responses
 * are JSON or YAML. Protobuf can be offered by `encodings` when the server can encode it. Models apiserver
 * pkg/endpoints/handlers/negotiation/negotiate.go.
 */
import type { BodyEncoding, OutputForm } from '../api/request.ts';
import { notAcceptable } from '../api/status-errors.ts';
import type { AggregatedVersion } from '../kinds/discovery.ts';
import { type MediaType, parseAccept } from './media-type.ts';

/** The encoding of a response, and the form in which it shows the objects. */
export interface Negotiated<Form> {
  readonly encoding: BodyEncoding;
  readonly form: Form;
}

/** The format of discovery documents: plain documents, or a version of the aggregated ones. */
export type DiscoveryForm = 'json' | AggregatedVersion;

const encodingsByName: Readonly<Record<string, BodyEncoding>> = {
  'application/json': 'json',
  'application/yaml': 'yaml',
  'application/vnd.kubernetes.protobuf': 'protobuf',
  'application/*': 'json',
  '*/*': 'json',
};
const namesByEncoding: Readonly<Record<BodyEncoding, string>> = {
  json: 'application/json',
  yaml: 'application/yaml',
  protobuf: 'application/vnd.kubernetes.protobuf',
};
const servedEncodings: readonly BodyEncoding[] = ['json', 'yaml'];
export const plainObject: Negotiated<OutputForm> = { encoding: 'json', form: 'object' };

/**
 * Returns the form of a response with objects. Without a header, this is JSON. `review`: the response to a review,
 * which cannot be shown as a table. Throws StatusError NotAcceptable.
 */
export function negotiate(
  header: string | undefined,
  context: 'resource' | 'review',
  encodings: readonly BodyEncoding[] = servedEncodings,
): Negotiated<OutputForm> {
  if (header === undefined || header.trim() === '') return plainObject;
  return firstServed(header, encodings, context === 'review' ? reviewForm : objectForm);
}

/** Returns the format of discovery documents. Throws StatusError NotAcceptable. */
export function negotiateDiscovery(header: string): DiscoveryForm {
  return header.trim() === '' ? 'json' : firstServed(header, servedEncodings, discoveryForm).form;
}

/** Returns the first supported form. `formOf` returns undefined for a form that does not exist. */
function firstServed<Form>(
  header: string,
  encodings: readonly BodyEncoding[],
  formOf: (range: MediaType) => Form | undefined,
): Negotiated<Form> {
  for (const range of parseAccept(header)) {
    const encoding = encodingsByName[range.name];
    const form = formOf(range);
    if (encoding !== undefined && encodings.includes(encoding) && form !== undefined) return { encoding, form };
  }
  throw notAcceptable(encodings.map((encoding) => namesByEncoding[encoding]));
}

function objectForm({ parameters }: MediaType): OutputForm | undefined {
  const as = parameters.get('as');
  if (as === undefined) return 'object';
  const version = parameters.get('v');
  if (parameters.get('g') !== 'meta.k8s.io' || (version !== 'v1' && version !== 'v1beta1')) return undefined;
  if (as === 'Table') return 'table';
  return as === 'PartialObjectMetadata' || as === 'PartialObjectMetadataList' ? 'metadata' : undefined;
}

function reviewForm(range: MediaType): OutputForm | undefined {
  const form = objectForm(range);
  return form === 'table' ? undefined : form;
}

function discoveryForm({ parameters }: MediaType): DiscoveryForm | undefined {
  const as = parameters.get('as');
  if (as === undefined) return 'json';
  const version = parameters.get('v');
  const isKnown = as === 'APIGroupDiscoveryList' && parameters.get('g') === 'apidiscovery.k8s.io';
  return isKnown && (version === 'v2' || version === 'v2beta1') ? version : undefined;
}
