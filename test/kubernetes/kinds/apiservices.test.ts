/** APIServices: their defaults, and all validation errors with the messages of Kubernetes. */
import { expect, test } from 'vitest';
import { formatFieldError } from '../../../src/kubernetes/api/field-error.ts';
import { type ApiService, apiServiceStrategy } from '../../../src/kubernetes/kinds/apiservice/strategy.ts';

const service = { namespace: 'wardle', name: 'api', port: 443 };

function registration(fields: object, name = 'v1alpha1.wardle.example.com'): ApiService {
  return {
    apiVersion: 'apiregistration.k8s.io/v1',
    kind: 'APIService',
    metadata: { name },
    spec: {
      group: 'wardle.example.com',
      version: 'v1alpha1',
      groupPriorityMinimum: 1000,
      versionPriority: 15,
      ...fields,
    },
  };
}

const cases: readonly (readonly [ApiService, readonly string[]])[] = [
  [registration({}), []],
  [registration({ service, caBundle: 'YQ==' }), []],
  [
    registration({ caBundle: 'YWJj', insecureSkipTLSVerify: true }),
    [
      'spec.caBundle: Invalid value: "3 bytes": local APIServices may not have a caBundle',
      'spec.insecureSkipTLSVerify: Invalid value: true: local APIServices may not have insecureSkipTLSVerify',
    ],
  ],
  [
    registration({ service: { port: 0 }, caBundle: 'YQ==', insecureSkipTLSVerify: true }),
    [
      'spec.service.namespace: Required value',
      'spec.service.name: Required value',
      'spec.service.port: Invalid value: 0: port is not valid: must be between 1 and 65535, inclusive',
      'spec.insecureSkipTLSVerify: Invalid value: true: may not be true if caBundle is present',
    ],
  ],
  [
    registration({ groupPriorityMinimum: 20_001, versionPriority: 0 }, 'other'),
    [
      'metadata.name: Invalid value: "other": must be `spec.version+"."+spec.group`: "v1alpha1.wardle.example.com"',
      'spec.groupPriorityMinimum: Invalid value: 20001: must be positive and less than 20000',
      'spec.versionPriority: Invalid value: 0: must be positive and less than 1000',
    ],
  ],
  [
    registration({ group: '' }, 'v1alpha1.'),
    ['spec.group: Required value: only v1 may have an empty group and it better be legacy kube'],
  ],
];

test.each(cases)('%j', (object, expected) => {
  expect((apiServiceStrategy.validate?.(object) ?? []).map(formatFieldError)).toEqual(expected);
});

test('the port of a Service is 443 unless it says otherwise', () => {
  const object = registration({ service: { namespace: 'wardle', name: 'api' } });
  apiServiceStrategy.setDefaults?.(object as never);
  expect(object.spec?.service).toEqual(service);
});

test('a condition is True, False or Unknown', () => {
  const status = { conditions: [{ type: 'Available', status: 'Maybe' as 'True' }] };
  const errors = apiServiceStrategy.validateStatusUpdate?.(
    { ...registration({}), status },
    registration({}),
    {} as never,
  );
  expect(errors?.map(formatFieldError)).toEqual([
    'status.conditions[0].status: Unsupported value: "Maybe": supported values: "True", "False", "Unknown"',
  ]);
});
