/** Redaction hides credentials, and leaves alone what only looks like a value of a Secret. */
import { expect, test } from 'vitest';
import { SecretValues } from '../../../src/kubernetes/api/secret-values.ts';

function secretsOf(stringData: Record<string, string>): SecretValues {
  const secrets = new SecretValues();
  secrets.add({ stringData });
  return secrets;
}

test.for(['POSTGRES_DB', 'PGDATABASE', 'username', 'db-user', 'dbName', 'REDIS_HOST'])(
  'the name under the key %s is shown',
  (key) => {
    expect(secretsOf({ [key]: 'orders' }).redact('POST /orders')).toBe('POST /orders');
  },
);

test.for([
  ['password', 'orders'],
  ['PASSWORD_DB', 'orders'],
  ['passport', 'orders'],
  ['anything', 'orders'],
  ['DATABASE', 'postgres://a:b@c'],
  ['username', 'AKIA7Qz0pLm4x'],
] as const)('the key %s hides %s', ([key, value]) => {
  expect(secretsOf({ [key]: value }).redact(`POST /${value}`)).toBe('POST /<redacted>');
});

test('a name that is also a password is hidden', () => {
  expect(secretsOf({ user: 'postgres', password: 'postgres' }).redact('as postgres')).toBe('as <redacted>');
});

test('an ordinary word is hidden only where it is a word', () => {
  const secrets = secretsOf({ password: 'order' });
  const ordinary = 'POST /orders/preorder7 order-7 order7';
  expect(secrets.redact(ordinary)).toBe(ordinary);
  for (const text of ['u:order@db', 'u%3Aorder%40db', '"a\\norder"', 'x-order', `is ${btoa('order')}`])
    expect(secrets.redact(text)).toMatch(/^(?!.*order).*<redacted>/);
  expect(secrets.redactBinary('\x05orderZ')).toBe('\x05<redacted>Z');
});

test('any other value is hidden within words too', () => {
  expect(secretsOf({ key: 'k7Qz0p' }).redact('prek7Qz0ps')).toBe('pre<redacted>s');
});
