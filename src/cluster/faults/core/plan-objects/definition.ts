/**
 * The definition of the kind FaultPlan, with which every client of Kubernetes can run fault plans. It describes the
 * fields for `kubectl explain`. Admission checks the plan itself, with the parser of all plans.
 */

import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import type { Form } from '../forms.ts';
import { storedPlanFields, timingFields } from '../forms.ts';
import { faultKinds } from '../kinds.ts';

const group = 'threemaster.dev';
const version = 'v1';
const plural = 'faultplans';

export const faultPlanResource = `${plural}.${group}`;

type Fields = Readonly<Record<string, Form<unknown>>>;

const anything = { 'x-kubernetes-preserve-unknown-fields': true };
const text = { type: 'string' };
const time = { type: 'string', format: 'date-time' };

/** Returns the CustomResourceDefinition. */
export function faultPlanDefinition(): JsonObject {
  const readyColumn = '.status.conditions[?(@.type=="Finished")]';
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: faultPlanResource },
    spec: {
      group,
      scope: 'Cluster',
      names: { kind: 'FaultPlan', plural, singular: 'faultplan' },
      versions: [
        {
          name: version,
          served: true,
          storage: true,
          schema: { openAPIV3Schema: planSchema() },
          subresources: { status: {} },
          additionalPrinterColumns: [
            { name: 'Finished', type: 'string', jsonPath: `${readyColumn}.status` },
            { name: 'Reason', type: 'string', jsonPath: `${readyColumn}.reason` },
            { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
          ],
        },
      ],
    },
  };
}

function planSchema(): JsonObject {
  const step = { type: 'object', properties: propertiesOf(stepFields()) };
  return {
    type: 'object',
    description: 'A list of faults that happen in this cluster once, beginning when the plan is created.',
    required: ['spec'],
    properties: {
      spec: {
        type: 'object',
        required: ['steps'],
        properties: { ...propertiesOf(storedPlanFields), steps: { type: 'array', minItems: 1, items: step } },
        'x-kubernetes-validations': [
          { rule: 'self == oldSelf', message: 'a plan runs once and cannot be changed: create another one' },
        ],
      },
      status: statusSchema,
    },
  };
}

/** The fields of all faults. If faults have different forms of a field, the description has each of them. */
function stepFields(): Fields {
  const fields: Record<string, Form<unknown>> = { ...timingFields };
  for (const [fault, { subject, needs, may }] of Object.entries(faultKinds)) {
    for (const [name, form] of Object.entries({ [fault]: subject, ...needs, ...may })) {
      const known = fields[name];
      const isNew = known === undefined || known.expected.includes(form.expected);
      fields[name] = isNew
        ? (known ?? form)
        : { ...form, schema: {}, expected: `${known.expected}; or ${form.expected}` };
    }
  }
  return fields;
}

/**
 * Returns the OpenAPI properties of fields. A field with several types stays untyped, because a structural schema of
 * Kubernetes cannot express that.
 */
function propertiesOf(fields: Fields): JsonObject {
  return Object.fromEntries(
    Object.entries(fields).map(([name, { expected: description, schema }]) => {
      const { type } = schema as { readonly type?: string };
      const isPlain = type === 'string' || type === 'boolean' || type === 'integer' || type === 'number';
      return [name, { description, ...(isPlain ? { type } : anything) }];
    }),
  );
}

const statusSchema = {
  type: 'object',
  properties: {
    startTime: time,
    completionTime: time,
    faults: {
      type: 'array',
      description: 'The faults that have begun, the latest 500 of them.',
      items: {
        type: 'object',
        properties: {
          step: { type: 'integer', description: 'The index of the step in the plan, from 0.' },
          fault: text,
          targets: { type: 'array', items: text },
          startTime: time,
          endTime: time,
          message: { type: 'string', description: 'Why the fault did not happen, or did not end as planned.' },
        },
      },
    },
    conditions: {
      type: 'array',
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['type'],
      items: {
        type: 'object',
        required: ['type', 'status'],
        properties: { type: text, status: text, reason: text, message: text, lastTransitionTime: time },
      },
    },
  },
};
