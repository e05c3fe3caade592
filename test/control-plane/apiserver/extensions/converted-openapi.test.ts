/** OpenAPI v3 documents that are converted from v2. */
import { expect, test } from 'vitest';
import { convertedOpenapi } from '../../../../src/control-plane/apiserver/requests/extensions/converted-openapi.ts';

const [old, renewed] = [{ $ref: '#/definitions/Web' }, { $ref: '#/components/schemas/Web' }];
const query = { name: 'pretty', in: 'query', description: 'Pretty.', uniqueItems: true, type: 'string' };
const renewedQuery = {
  name: 'pretty',
  in: 'query',
  description: 'Pretty.',
  schema: { uniqueItems: true, type: 'string' },
};
const [action, json] = [{ 'x-kubernetes-action': 'post' }, 'application/json'];

test.each([
  ['nothing', {}, { paths: {}, schemas: {} }],
  [
    'definitions, with whatever they refer to',
    { definitions: { Webs: { type: 'array', items: old }, Web: { type: 'object' } } },
    { paths: {}, schemas: { Webs: { type: 'array', items: renewed }, Web: { type: 'object' } } },
  ],
  [
    'a body, parameters and answers',
    {
      paths: {
        '/webs': {
          parameters: [query],
          post: {
            ...action,
            consumes: [json],
            produces: [json],
            schemes: ['https'],
            parameters: [{ name: 'body', in: 'body', required: true, schema: old }, query],
            responses: { 200: { description: 'OK', schema: old }, 401: { description: 'Unauthorized' } },
          },
        },
      },
    },
    {
      paths: {
        '/webs': {
          parameters: [renewedQuery],
          post: {
            ...action,
            parameters: [renewedQuery],
            requestBody: { required: true, content: { [json]: { schema: renewed } } },
            responses: {
              200: { description: 'OK', content: { [json]: { schema: renewed } } },
              401: { description: 'Unauthorized' },
            },
          },
        },
      },
      schemas: {},
    },
  ],
  [
    'answers of no type, and what is no operation',
    { paths: { '/webs': { get: { responses: { 200: { schema: old } } }, put: 7 } } },
    {
      paths: { '/webs': { get: { responses: { 200: { content: { '*/*': { schema: renewed } } } } }, put: 7 } },
      schemas: {},
    },
  ],
])('%s', (_name, document, { paths, schemas }) => {
  expect(convertedOpenapi(document)).toMatchObject({ openapi: '3.0.0', paths, components: { schemas } });
});
