/** The rules for creating and changing Secrets. Models kubernetes pkg/apis/core/validation ValidateSecret. */

import { base64ByteLength, encodeBase64 } from '../../../base/base64.ts';
import { decodeBase64Url } from '../../../base/base64-url.ts';
import { utf8 } from '../../../base/bytes.ts';
import { type FieldError, invalid, required, tooLong } from '../../api/field-error.ts';
import { type Mutable, setDefault } from '../../api/json/json.ts';
import type { KubeObject, StringMap } from '../../api/object-meta.ts';
import { payloadBytesMax, sum, validateFrozen, validateKeys } from '../configmap/strategy.ts';
import { checkedImmutable } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';

/** Secret: confidential settings. */
export interface Secret extends KubeObject {
  readonly immutable?: boolean;
  /** Values in base64. */
  readonly data?: StringMap;
  /** Write-only. The values are merged into `data`. */
  readonly stringData?: StringMap;
  readonly type?: string;
}

/** The keys that a Secret of each type must have. */
const requiredKeys: ReadonlyMap<string, readonly string[]> = new Map([
  ['kubernetes.io/dockercfg', ['.dockercfg']],
  ['kubernetes.io/dockerconfigjson', ['.dockerconfigjson']],
  ['kubernetes.io/ssh-auth', ['ssh-privatekey']],
  ['kubernetes.io/tls', ['tls.crt', 'tls.key']],
]);

/** The keys whose values must be JSON. */
const configurations: ReadonlyMap<string, string> = new Map([
  ['kubernetes.io/dockercfg', '.dockercfg'],
  ['kubernetes.io/dockerconfigjson', '.dockerconfigjson'],
]);

export const secretStrategy: RestStrategy<Secret> = {
  fieldLabels: ['type'],
  selectableFields: ({ type }) => ({ type: type ?? '' }),
  setDefaults(secret) {
    setDefault(secret, 'type', 'Opaque');
    mergeStringData(secret);
  },
  validate: validateSecret,
  validateUpdate: (next, old) => [
    ...checkedImmutable('type', next.type, old.type),
    ...validateFrozen(next, old, ['data']),
  ],
};

function mergeStringData(secret: Mutable<Secret>): void {
  if (secret.stringData === undefined) return;
  const encoded = Object.entries(secret.stringData).map(([key, text]) => [key, encodeBase64(utf8(text))] as const);
  secret.data = { ...secret.data, ...Object.fromEntries(encoded) };
  delete secret.stringData;
}

function validateSecret({ data = {}, type = '', metadata }: Secret): FieldError[] {
  const errors = validateKeys(data, 'data');
  if (sum(data, base64ByteLength) > payloadBytesMax) errors.push(tooLong('data', payloadBytesMax));
  for (const key of requiredKeys.get(type) ?? []) if (!Object.hasOwn(data, key)) errors.push(required(`data[${key}]`));
  const configuration = configurations.get(type);
  if (configuration !== undefined && Object.hasOwn(data, configuration) && !isJson(data[configuration] ?? '')) {
    errors.push(invalid(`data[${configuration}]`, '<secret contents redacted>', 'must be valid JSON'));
  }
  if (type === 'kubernetes.io/ssh-auth' && data['ssh-privatekey'] === '') errors.push(required('data[ssh-privatekey]'));
  if (type === 'kubernetes.io/basic-auth' && !Object.hasOwn(data, 'username') && !Object.hasOwn(data, 'password')) {
    errors.push(required('data[username]'), required('data[password]'));
  }
  const account = 'kubernetes.io/service-account.name';
  if (type === 'kubernetes.io/service-account-token' && (metadata.annotations?.[account] ?? '') === '') {
    errors.push(required(`metadata.annotations[${account}]`));
  }
  return errors;
}

function isJson(encoded: string): boolean {
  const text = decodeBase64Url(encoded.replaceAll('+', '-').replaceAll('/', '_'));
  if (text === undefined) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
