/**
 * A resource request in the form that handlers receive: the resource has been found in the catalog, and the request has
 * been authorized. Each handler reads the parameters and the body that it needs.
 */

import { utf8Text } from '../../../../base/bytes.ts';
import { parseBody } from '../../../../kubernetes/api/body.ts';
import type { GroupVersionKind } from '../../../../kubernetes/api/group-version.ts';
import type { Json } from '../../../../kubernetes/api/json/json.ts';
import { fractionsIn } from '../../../../kubernetes/api/json/json-scan.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import type {
  DeleteOptions,
  FieldValidationMode,
  IncludeObject,
  ListOptions,
  PatchType,
} from '../../../../kubernetes/api/request.ts';
import { everyField } from '../../../../kubernetes/api/selectors/field-selector.ts';
import {
  badRequest,
  requestEntityTooLarge,
  unsupportedMediaType,
  unusable,
} from '../../../../kubernetes/api/status-errors.ts';
import { deleteOptions } from '../../../../kubernetes/http/options.ts';
import { hasParameter } from '../../../../kubernetes/http/query.ts';
import { decodeCustom } from '../../../../kubernetes/kinds/customresource/decode.ts';
import { type Decoded, decodeObject } from '../../../../kubernetes/kinds/decoding/decode.ts';
import { decodeProtobuf } from '../../../../kubernetes/kinds/decoding/decode-protobuf.ts';
import type { Schemas } from '../../../../kubernetes/kinds/decoding/schema.ts';
import { builtInSchemas } from '../../../../kubernetes/kinds/decoding/schema.ts';
import { deleteOptionsOfBody } from '../../../../kubernetes/kinds/delete-options.ts';
import type { RequestBody, ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import type { AuditLog } from '../audit/audit-log.ts';
import { type Selection, selectionOf } from '../cache/selection.ts';
import { duplicateFields } from '../changes/duplicate-fields.ts';
import { bodyBytesMax } from '../limits.ts';
import type { ServedResource } from '../storage/stored-resource.ts';
import { type Form, formOf } from './form.ts';
import type { User } from './user.ts';

export interface Call {
  readonly request: ResourceRequest;
  readonly served: ServedResource;
  readonly user: User;
  /**
   * Handlers add warnings for the client here. Absent for requests of the cluster's own actors, which ignore warnings.
   */
  readonly warnings?: Set<string>;
}

/** The part of the `ObjectEnvironment` that the decoding of bodies needs. */
export interface DecodingEnvironment {
  readonly schemas: Schemas;
  readonly audit: AuditLog | null;
}

const deleteOptionsKind = { group: '', version: 'v1', kind: 'DeleteOptions' };

/**
 * Returns the body as a JSON tree. Protobuf that does not contain its kind is decoded as the `expected` kind. Throws
 * StatusError BadRequest if the body is missing or cannot be parsed.
 */
export function bodyOf(call: Call, expected: GroupVersionKind = call.served.info): Json {
  const { bytes, encoding } = currentBody(call);
  if (encoding === 'protobuf' && call.served.custom !== null && expected === call.served.info) {
    throw unsupportedMediaType(['application/json', 'application/yaml']);
  }
  return encoding === 'protobuf' ? decodeProtobuf(bytes, expected, builtInSchemas) : parseBody(bytes, encoding);
}

/** Returns the body. Throws StatusError BadRequest if it is missing, and RequestEntityTooLarge if it is too large. */
export function currentBody(call: Call): RequestBody {
  const { body } = call.request;
  if (body === null || body.bytes.length === 0) throw badRequest('the body of the request was empty');
  if (body.bytes.length > bodyBytesMax) throw requestEntityTooLarge(`limit is ${bodyBytesMax}`);
  return body;
}

/** Decodes a JSON tree as an object of the served version. Throws StatusError BadRequest. */
export function decodeServedObject(
  { schemas }: DecodingEnvironment,
  { info, custom }: ServedResource,
  tree: Json,
  mode: FieldValidationMode,
  fractions?: ReadonlyMap<string, string>,
): Decoded<AnyObject> {
  return custom === null
    ? decodeObject(tree, info, schemas, mode, fractions)
    : decodeCustom(tree, custom.version, schemas, mode);
}

/**
 * Returns the whole numbers of a body that are written with a decimal point or an exponent. The cluster's own actors
 * send no such numbers.
 */
function fractionsOf({ request: { body }, warnings }: Call): ReadonlyMap<string, string> | undefined {
  return body?.encoding === 'json' && warnings !== undefined ? fractionsIn(utf8Text(body.bytes)) : undefined;
}

/** Decodes the body as an object of the resource. Throws StatusError BadRequest. */
export function decodeBody(
  environment: DecodingEnvironment,
  call: Call,
  tree: Json,
  mode: FieldValidationMode,
): Decoded<AnyObject> {
  const { served } = call;
  const fractions = served.custom === null ? fractionsOf(call) : undefined;
  const decoded = withDuplicates(call, served.info, tree, mode, (each) =>
    decodeServedObject(environment, served, tree, each, fractions),
  );
  environment.audit?.decoded(call.request, decoded.object);
  warn(call, decoded.warnings);
  return decoded;
}

/**
 * Decodes the body as an object of another built-in kind. Adds the warnings to those for the client. Throws StatusError
 * BadRequest.
 */
export function decodeBodyAs(
  environment: DecodingEnvironment,
  call: Call,
  kind: GroupVersionKind,
  tree: Json,
  mode: FieldValidationMode,
): AnyObject {
  const { object, warnings } = withDuplicates(call, kind, tree, mode, (each) =>
    decodeObject(tree, kind, environment.schemas, each, fractionsOf(call)),
  );
  warn(call, warnings);
  environment.audit?.decoded(call.request, object);
  return object;
}

/** Adds duplicate fields to the findings of `decode`, so that the client receives all findings at once. */
function withDuplicates(
  call: Call,
  kind: GroupVersionKind,
  tree: Json,
  mode: FieldValidationMode,
  decode: (mode: FieldValidationMode) => Decoded<AnyObject>,
): Decoded<AnyObject> {
  const duplicates = duplicateFields(call, tree, mode);
  if (duplicates.length === 0) return decode(mode);
  const { object, warnings } = decode('Warn');
  const findings = [...warnings, ...duplicates];
  if (mode === 'Strict') throw unusable(kind, `strict decoding error: ${findings.join(', ')}`);
  return { object, warnings: findings };
}

export function warn({ warnings }: Call, texts: readonly string[]): void {
  for (const text of texts) warnings?.add(text);
}

/** Returns whether a patch is a server-side apply. */
export function isApply(call: Call): boolean {
  return call.request.body?.patch === 'apply';
}

/**
 * Returns the type of a patch other than an apply. Throws StatusError UnsupportedMediaType if the body is not such a
 * patch.
 */
export function patchTypeOf(call: Call): Exclude<PatchType, 'apply'> {
  const type = call.request.body?.patch ?? null;
  if (type === null || type === 'apply') {
    throw unsupportedMediaType([
      'application/json-patch+json',
      'application/merge-patch+json',
      'application/strategic-merge-patch+json',
    ]);
  }
  // The schemas of custom kinds contain no merge strategies.
  if (type === 'strategic' && call.served.custom !== null) {
    throw unsupportedMediaType([
      'application/json-patch+json',
      'application/merge-patch+json',
      'application/apply-patch+yaml',
    ]);
  }
  return type;
}

export function callForm(call: Call, includeObject: IncludeObject = 'Metadata'): Form {
  return formOf(call.served, call.request.output, includeObject);
}

/**
 * Returns the selection of the path and the selectors. Throws StatusError BadRequest for a field that selectors do not
 * support.
 */
export function callSelection(call: Call, options: ListOptions): Selection {
  const { labelSelector: labels, fieldSelector: fields } = options;
  const hasNoNamespace = call.served.custom !== null && !call.served.info.isNamespaced;
  const known = new Set(call.served.strategy.fieldLabels);
  if (hasNoNamespace) known.delete('metadata.namespace');
  const unknown = fields.requirements.find(({ field }) => !known.has(field));
  if (unknown !== undefined) throw badRequest(call.served.strategy.unsupportedFieldMessage(unknown.field));
  const { strategy } = call.served;
  const requirements = fields.requirements.map((each) => ({ ...each, field: strategy.storedLabel(each.field) }));
  const selection = selectionOf(
    call.served.info.isNamespaced ? call.request.namespace : '',
    call.request.name,
    labels,
    requirements.length === 0 ? everyField : { requirements },
  );
  const { custom, stored } = call.served;
  const isConverted = (stored.custom?.conversion ?? null) !== null;
  if (custom === null || !isConverted || requirements.every(({ field }) => field.startsWith('metadata.'))) {
    return selection;
  }
  return { ...selection, convertedFields: ({ bytes }) => custom.selectableFields(bytes) };
}

/** Returns the options of a deletion from the body, or from the query if there is no body. */
export function callDeleteOptions(environment: DecodingEnvironment, call: Call): DeleteOptions {
  const { body } = call.request;
  if (body === null || body.bytes.length === 0) return deleteOptions(call.request);
  const options = deleteOptionsOfBody(bodyOf(call, deleteOptionsKind), environment.schemas);
  return hasParameter(call.request, 'dryRun')
    ? { ...options, isDryRun: deleteOptions(call.request).isDryRun }
    : options;
}
