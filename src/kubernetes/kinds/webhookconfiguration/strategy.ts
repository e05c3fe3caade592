/**
 * The rules for creating and changing webhook configurations. Models kubernetes
 * pkg/apis/admissionregistration/v1/defaults.go.
 */
import { setDefault } from '../../api/json/json.ts';
import { setRuleDefaults } from '../admissionpolicy/defaults.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import type { AdmissionWebhook, WebhookConfiguration } from './types.ts';
import { validateWebhooks } from './validate.ts';

const defaultPort = 443;
const defaultTimeoutSeconds = 10;

export const validatingWebhooksStrategy: RestStrategy<WebhookConfiguration> = {
  hasGeneration: true,
  needsVersion: true,
  allowsAnyFinalizer: true,
  setDefaults: ({ webhooks = [] }) => webhooks.forEach(setWebhookDefaults),
  validateCreate: (configuration) => validateWebhooks(configuration),
  validateUpdate: (configuration, old) => validateWebhooks(configuration, old),
};

export const mutatingWebhooksStrategy: RestStrategy<WebhookConfiguration> = {
  ...validatingWebhooksStrategy,
  setDefaults({ webhooks = [] }) {
    for (const webhook of webhooks) {
      setWebhookDefaults(webhook);
      setDefault(webhook, 'reinvocationPolicy', 'Never');
    }
  },
};

function setWebhookDefaults(webhook: AdmissionWebhook): void {
  setDefault(webhook, 'failurePolicy', 'Fail');
  setDefault(webhook, 'matchPolicy', 'Equivalent');
  setDefault(webhook, 'namespaceSelector', {});
  setDefault(webhook, 'objectSelector', {});
  setDefault(webhook, 'timeoutSeconds', defaultTimeoutSeconds);
  setRuleDefaults(webhook.rules);
  const { service } = webhook.clientConfig;
  if (service !== undefined) setDefault(service, 'port', defaultPort);
}
