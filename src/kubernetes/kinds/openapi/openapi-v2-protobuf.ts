/**
 * Encodes the OpenAPI v2 document as protobuf, because kubectl before 1.29 accepts no other format. Values without a
 * field of their own are encoded as text in JSON, which is also valid YAML. The field numbers are those of `openapi.v2`
 * in gnostic's OpenAPIv2.proto.
 */

import { lengthOfParts } from '../../../base/bytes.ts';
import type { Sliced } from '../../../base/slices.ts';
import { slicedConcat } from '../../../base/slices.ts';
import { entriesOf, isJsonObject, itemsOf, type Json, type JsonObject } from '../../api/json/json.ts';
import { jsonText } from '../../api/json/json-text.ts';
import { ProtobufWriter } from '../../api/protobuf-writer.ts';

const methods: Readonly<Record<string, number>> = { get: 2, put: 3, post: 4, delete: 5, options: 6, head: 7, patch: 8 };

/** Encodes the result of openapiV2 as a message `Document`. */
export function* openapiV2Bytes({ swagger, info, paths, definitions }: JsonObject): Sliced<Uint8Array> {
  const document = new ProtobufWriter().text(1, textOf(swagger));
  document.message(2, (out) => {
    if (isJsonObject(info)) out.text(1, textOf(info['title'])).text(2, textOf(info['version']));
  });
  const parts = [
    document.finish(),
    ...fieldParts(8, yield* mapParts(2, paths, writePath)),
    ...fieldParts(9, yield* mapParts(1, definitions, writeSchema)),
  ];
  return yield* slicedConcat(parts);
}

function fieldParts(number: number, parts: readonly Uint8Array[]): readonly Uint8Array[] {
  return [new ProtobufWriter().head(number, lengthOfParts(parts)).finish(), ...parts];
}

function* mapParts(
  number: number,
  map: Json | undefined,
  write: (out: ProtobufWriter, value: Json) => void,
): Sliced<readonly Uint8Array[]> {
  const entries: Uint8Array[] = [];
  for (const [name, value] of entriesOf(map)) {
    const out = new ProtobufWriter();
    writeNamed(out, number, name, () => write(out, value));
    const entry = out.finish();
    entries.push(entry);
    yield entry.length;
  }
  return entries;
}

/** Writes an entry of a map. In this format, maps are lists of names and values. */
function writeNamed(out: ProtobufWriter, number: number, name: string, write: () => void): void {
  out.message(number, () => out.text(1, name).message(2, write));
}

function writeSchemas(out: ProtobufWriter, schemas: Json | undefined): void {
  for (const [name, schema] of entriesOf(schemas)) writeNamed(out, 1, name, () => writeSchema(out, schema));
}

function writeSchema(out: ProtobufWriter, schema: Json): void {
  if (!isJsonObject(schema)) return;
  const { required, enum: choices, additionalProperties, type, items, properties } = schema;
  out.text(1, textOf(schema['$ref'])).text(2, textOf(schema['format'])).text(3, textOf(schema['title']));
  out.text(4, textOf(schema['description'])).text(13, textOf(schema['pattern']));
  out.texts(19, itemsOf(required).map(String));
  for (const choice of itemsOf(choices)) out.message(20, () => out.text(2, jsonText(choice)));
  if (isJsonObject(additionalProperties ?? null)) {
    out.message(21, () => out.message(1, () => writeSchema(out, additionalProperties as Json)));
  }
  if (typeof type === 'string') out.message(22, () => out.text(1, type));
  if (items !== undefined) out.message(23, () => out.message(1, () => writeSchema(out, items)));
  if (isJsonObject(properties)) out.message(25, () => writeSchemas(out, properties));
  writeExtensions(out, 31, schema);
}

function writePath(out: ProtobufWriter, item: Json): void {
  for (const [key, value] of entriesOf(item)) {
    const method = methods[key];
    if (method !== undefined) out.message(method, () => writeOperation(out, value));
    else if (key === 'parameters') for (const each of itemsOf(value)) out.message(9, () => writeParameter(out, each));
  }
}

function writeOperation(out: ProtobufWriter, operation: Json): void {
  if (!isJsonObject(operation)) return;
  out.texts(1, itemsOf(operation['tags']).map(String));
  out.text(5, String(operation['operationId'] ?? ''));
  out.texts(6, itemsOf(operation['produces']).map(String)).texts(7, itemsOf(operation['consumes']).map(String));
  for (const each of itemsOf(operation['parameters'])) out.message(8, () => writeParameter(out, each));
  out.message(9, () => {
    for (const [code, reply] of entriesOf(operation['responses'])) {
      writeNamed(out, 1, code, () => out.message(1, () => writeResponse(out, reply)));
    }
  });
  writeExtensions(out, 13, operation);
}

/**
 * Writes a `ParametersItem`. It contains a `Parameter`, which contains a parameter of the body, the query or the path.
 */
function writeParameter(out: ProtobufWriter, parameter: Json): void {
  if (!isJsonObject(parameter)) return;
  const location = textOf(parameter['in']);
  const isRequired = parameter['required'] === true;
  const name = textOf(parameter['name']);
  out.message(1, () => {
    if (location === 'body') {
      out.message(1, () => {
        out.text(2, name).text(3, location).bool(4, isRequired);
        out.message(5, () => writeSchema(out, parameter['schema'] ?? null));
      });
      return;
    }
    const isQuery = location === 'query';
    out.message(2, () =>
      out.message(isQuery ? 3 : 4, () => {
        out.bool(1, isRequired).text(2, location).text(4, name);
        out.text(isQuery ? 6 : 5, textOf(parameter['type']));
      }),
    );
  });
}

function writeResponse(out: ProtobufWriter, reply: Json): void {
  if (!isJsonObject(reply)) return;
  const { description, schema } = reply;
  out.text(1, textOf(description));
  if (schema !== undefined) out.message(2, () => out.message(1, () => writeSchema(out, schema)));
}

function writeExtensions(out: ProtobufWriter, number: number, owner: JsonObject): void {
  for (const [name, value] of Object.entries(owner)) {
    if (name.startsWith('x-')) writeNamed(out, number, name, () => out.text(2, jsonText(value)));
  }
}

function textOf(value: Json | undefined): string | undefined {
  return typeof value === 'string' ? value : undefined;
}
