/** Webhook configurations: their defaults, and validation errors with the messages of Kubernetes. */
import { expect, test } from 'vitest';
import { formatFieldError } from '../../../src/kubernetes/api/field-error.ts';
import { cloneJson } from '../../../src/kubernetes/api/json/json.ts';
import { mutatingWebhooksStrategy } from '../../../src/kubernetes/kinds/webhookconfiguration/strategy.ts';
import type {
  AdmissionWebhook,
  WebhookConfiguration,
} from '../../../src/kubernetes/kinds/webhookconfiguration/types.ts';
import { validateWebhooks } from '../../../src/kubernetes/kinds/webhookconfiguration/validate.ts';

const good: AdmissionWebhook = {
  name: 'a.example.com',
  clientConfig: { url: 'https://hook.example.com/a' },
  sideEffects: 'None',
  admissionReviewVersions: ['v1'],
};

function configuration(...webhooks: readonly object[]): WebhookConfiguration {
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name: 'one' },
    webhooks: webhooks.map((webhook) => ({ ...good, ...webhook })),
  };
}

function service(fields: object): object {
  return { clientConfig: { service: { name: 'hook', namespace: 'system', ...fields } } };
}

const cases: readonly (readonly [object, string | null])[] = [
  [{}, null],
  [service({ path: '/a/b.c', port: 8443 }), null],
  [{ name: '' }, 'webhooks[0].name: Required value'],
  [
    { name: 'a.b' },
    'webhooks[0].name: Invalid value: "a.b": should be a domain with at least three segments separated by dots',
  ],
  [{ clientConfig: {} }, 'webhooks[0].clientConfig: Required value: exactly one of url or service is required'],
  [
    { clientConfig: { url: 'https://a/%zz' } },
    `webhooks[0].clientConfig.url: Required value: url must be a valid URL: parse "https://a/%zz": invalid URL escape "%zz"; desired format: https://host[/path]`,
  ],
  [
    { clientConfig: { url: 'https://a%20b/' } },
    `webhooks[0].clientConfig.url: Required value: url must be a valid URL: parse "https://a%20b/": invalid URL escape "%20"; desired format: https://host[/path]`,
  ],
  [
    { clientConfig: { url: 'https://a:b/' } },
    `webhooks[0].clientConfig.url: Required value: url must be a valid URL: parse "https://a:b/": invalid port ":b" after host; desired format: https://host[/path]`,
  ],
  [
    { clientConfig: { url: 'https://[::1/' } },
    `webhooks[0].clientConfig.url: Required value: url must be a valid URL: parse "https://[::1/": missing ']' in host; desired format: https://host[/path]`,
  ],
  [
    { clientConfig: { url: '127.0.0.1:9443/a' } },
    `webhooks[0].clientConfig.url: Required value: url must be a valid URL: parse "127.0.0.1:9443/a": first path segment in URL cannot contain colon; desired format: https://host[/path]`,
  ],
  [
    { clientConfig: { url: 'http://a' } },
    'webhooks[0].clientConfig.url: Invalid value: "http": \'https\' is the only allowed URL scheme; desired format: https://host[/path]',
  ],
  [
    { clientConfig: { url: 'https:///a' } },
    'webhooks[0].clientConfig.url: Invalid value: "": host must be specified; desired format: https://host[/path]',
  ],
  [
    { clientConfig: { url: 'https://me@a' } },
    'webhooks[0].clientConfig.url: Invalid value: "me": user information is not permitted in the URL',
  ],
  [
    { clientConfig: { url: 'https://a?b=c' } },
    'webhooks[0].clientConfig.url: Invalid value: "b=c": query parameters are not permitted in the URL',
  ],
  [
    { clientConfig: { url: 'https://a#b' } },
    'webhooks[0].clientConfig.url: Invalid value: "b": fragments are not permitted in the URL',
  ],
  [service({ name: '' }), 'webhooks[0].clientConfig.service.name: Required value'],
  [
    service({ port: 0 }),
    'webhooks[0].clientConfig.service.port: Invalid value: 0: port is not valid: must be between 1 and 65535, inclusive',
  ],
  [
    service({ path: '/a//b' }),
    'webhooks[0].clientConfig.service.path: Invalid value: "/a//b": segment[1] may not be empty',
  ],
  [{ sideEffects: undefined }, 'webhooks[0].sideEffects: Required value: must specify one of None, NoneOnDryRun'],
  [
    { sideEffects: 'Some' },
    'webhooks[0].sideEffects: Unsupported value: "Some": supported values: "None", "NoneOnDryRun"',
  ],
  [
    { timeoutSeconds: 31 },
    'webhooks[0].timeoutSeconds: Invalid value: 31: the timeout value must be between 1 and 30 seconds',
  ],
  [
    { failurePolicy: 'Maybe' },
    'webhooks[0].failurePolicy: Unsupported value: "Maybe": supported values: "Fail", "Ignore"',
  ],
  [
    { admissionReviewVersions: [] },
    'webhooks[0].admissionReviewVersions: Required value: must specify one of v1, v1beta1',
  ],
  [
    { admissionReviewVersions: ['v2'] },
    'webhooks[0].admissionReviewVersions: Invalid value: ["v2"]: must include at least one of v1, v1beta1',
  ],
  [
    { rules: [{ operations: ['CREATE'], apiGroups: ['*', ''], apiVersions: ['v1'], resources: ['pods'] }] },
    'webhooks[0].rules[0].apiGroups: Invalid value: ["*",""]: if \'*\' is present, must not specify other API groups',
  ],
  [
    { matchConditions: [{ name: 'a', expression: '1' }] },
    'webhooks[0].matchConditions[0].expression: Invalid value: "1": must evaluate to bool but got int',
  ],
];

test.each(cases)('a webhook with %j', (fields, message) => {
  expect(validateWebhooks(configuration(fields)).map(formatFieldError)).toEqual(message === null ? [] : [message]);
});

test('names are unique, and what was allowed once stays allowed', () => {
  const same = configuration({}, {});
  expect(validateWebhooks(same).map(formatFieldError)).toEqual(['webhooks[1].name: Duplicate value: "a.example.com"']);
  expect(validateWebhooks(same, same)).toEqual([]);
  const old = configuration({ sideEffects: 'Some', admissionReviewVersions: ['v2'] });
  expect(validateWebhooks(old, old)).toEqual([]);
});

test('unset fields are defaulted', () => {
  const rules = [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] }];
  const sparse = cloneJson(configuration({ ...service({}), rules }));
  mutatingWebhooksStrategy.setDefaults?.(sparse);
  expect(sparse.webhooks?.[0]).toMatchObject({
    failurePolicy: 'Fail',
    matchPolicy: 'Equivalent',
    namespaceSelector: {},
    objectSelector: {},
    timeoutSeconds: 10,
    reinvocationPolicy: 'Never',
    rules: [{ scope: '*' }],
    clientConfig: { service: { port: 443 } },
  });
});
