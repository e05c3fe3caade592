/** The JSON schema of a fault plan, for editors and other programs. It comes from the same tables as the parser. */
import { definitions, exclusiveFields, planFields, requestTimingFields, thatRequest, timingFields } from './forms.ts';
import type { FaultKind, Fields } from './kinds.ts';
import { faultKinds } from './kinds.ts';

/** A value that has no target such as `each master`, which stands in for `times`. */
const noTurns = { $ref: '#/$defs/withoutEach' };
const withoutEach = { not: { type: 'string', pattern: '^each ' }, items: noTurns };

/** Properties that all steps have. */
const timing = {
  properties: schemasOf(timingFields),
  dependentRequired: { within: ['times'], until: ['for'], skip: ['when'], overlap: ['when'] },
  allOf: [
    ...exclusiveFields.map((required) => ({ not: { required } })),
    { anyOf: [{ not: { required: ['times'] } }, ...['every', 'within', 'when'].map((name) => ({ required: [name] }))] },
    { anyOf: [{ not: { required: ['every'] } }, { required: ['times'] }, { not: { additionalProperties: noTurns } }] },
  ],
};

/** Each step forbids additional properties, so it must list the common ones, too. */
const timed = Object.fromEntries(Object.keys(timingFields).map((name) => [name, {}]));

/**
 * Returns the schema (2020-12). It lacks three rules: `after` names an earlier step, `that member` needs `when`, and
 * `each` needs `every`.
 */
export function faultPlanSchema(): object {
  const kinds = Object.entries(faultKinds);
  return {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    title: 'A fault plan of threemaster',
    type: 'object',
    required: ['steps'],
    additionalProperties: false,
    properties: {
      ...schemasOf(planFields),
      steps: {
        type: 'array',
        minItems: 1,
        items: { oneOf: [...kinds.map(stepSchema), ...kinds.flatMap(requestSchema)] },
      },
    },
    $defs: { ...definitions, timing, withoutEach },
  };
}

function stepSchema([fault, { subject, needs, may, instantFor }]: readonly [string, FaultKind]): object {
  const needed = Object.keys(needs);
  return {
    title: fault,
    type: 'object',
    required: instantFor === undefined ? [fault, ...needed] : [fault],
    ...(instantFor && { anyOf: [{ required: needed }, { properties: { [fault]: instantFor.schema } }] }),
    additionalProperties: false,
    properties: { ...schemasOf({ [fault]: subject, ...needs, ...may }), ...timed },
    $ref: '#/$defs/timing',
  };
}

function requestSchema([fault, { ofRequest }]: readonly [string, FaultKind]): readonly object[] {
  if (ofRequest === undefined) return [];
  const needs = { [fault]: thatRequest, ...ofRequest.needs };
  const properties = schemasOf({ ...needs, ...requestTimingFields });
  const required = Object.keys(needs);
  return [{ title: `${fault} that request`, type: 'object', required, additionalProperties: false, properties }];
}

function schemasOf(fields: Fields): Readonly<Record<string, object>> {
  return Object.fromEntries(
    Object.entries(fields).map(([name, { schema, expected }]) => [name, { description: expected, ...schema }]),
  );
}
