/**
 * Converts a document of OpenAPI v2 to v3, for extension API servers that have only v2. Current clients request v3
 * first, and some of them request nothing else. Models k8s.io/kube-openapi pkg/openapiconv.
 */
import {
  entriesOf,
  fieldOf,
  isJsonObject,
  itemsOf,
  type Json,
  type JsonObject,
} from '../../../../kubernetes/api/json/json.ts';
import { openapiOf } from '../../../../kubernetes/kinds/openapi/openapi.ts';

const methods: ReadonlySet<string> = new Set(['get', 'put', 'post', 'delete', 'options', 'head', 'patch']);
/** Fields that stay with the parameter in v3. The others move to its schema. */
const ofParameter: ReadonlySet<string> = new Set(['name', 'in', 'description', 'required', 'allowEmptyValue']);

/** Returns the document in v3. `document` must not contain references to parameters. */
export function convertedOpenapi({ paths, definitions }: JsonObject): JsonObject {
  const converted = entriesOf(paths).map(([path, item]): [string, Json] => [path, pathItem(item)]);
  return openapiOf(Object.fromEntries(converted), withReferences(definitions ?? {}) as JsonObject);
}

function pathItem(item: Json): JsonObject {
  return Object.fromEntries(
    entriesOf(item).map(([name, value]) => {
      if (name === 'parameters') return [name, parametersOf(value)];
      return [name, methods.has(name) && isJsonObject(value) ? operation(value) : value];
    }),
  );
}

function operation({ consumes, produces, schemes: _schemes, parameters, responses, ...rest }: JsonObject): JsonObject {
  const body = itemsOf(parameters).find(isBody);
  const replies = entriesOf(responses).map(([code, reply]): [string, Json] => [code, response(reply, produces)]);
  return {
    ...rest,
    ...(parameters === undefined ? {} : { parameters: parametersOf(parameters) }),
    ...(isJsonObject(body ?? null) ? { requestBody: requestBody(body as JsonObject, consumes) } : {}),
    responses: Object.fromEntries(replies),
  };
}

function isBody(parameter: Json): boolean {
  return isJsonObject(parameter) && fieldOf(parameter, 'in') === 'body';
}

function parametersOf(parameters: Json): Json[] {
  return itemsOf(parameters).flatMap((parameter) => {
    if (!isJsonObject(parameter) || isBody(parameter)) return [];
    const entries = Object.entries(parameter);
    const schema = entries.filter(([name]) => !ofParameter.has(name));
    return [
      { ...Object.fromEntries(entries.filter(([name]) => ofParameter.has(name))), schema: Object.fromEntries(schema) },
    ];
  });
}

function requestBody({ description, required, schema }: JsonObject, consumes: Json | undefined): JsonObject {
  return {
    ...(description === undefined ? {} : { description }),
    ...(required === undefined ? {} : { required }),
    content: contentOf(schema, consumes),
  };
}

function response(reply: Json, produces: Json | undefined): Json {
  if (!isJsonObject(reply)) return reply;
  const { schema, ...rest } = reply;
  return schema === undefined ? rest : { ...rest, content: contentOf(schema, produces) };
}

function contentOf(schema: Json | undefined, types: Json | undefined): JsonObject {
  const known = itemsOf(types).map(String);
  const media = { schema: withReferences(schema ?? {}) };
  return Object.fromEntries((known.length === 0 ? ['*/*'] : known).map((type) => [type, media]));
}

function withReferences(value: Json): Json {
  if (Array.isArray(value)) return value.map(withReferences);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [
      name,
      name === '$ref' && typeof each === 'string'
        ? each.replace('#/definitions/', '#/components/schemas/')
        : withReferences(each),
    ]),
  );
}
