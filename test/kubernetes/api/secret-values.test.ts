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

/** Each puts a password into a value as people and tools write it. */
const containers: Record<string, (password: string) => string> = {
  url: (password) => `postgres://shop:${encodeURIComponent(password)}@db:5432/orders?sslmode=disable`,
  'url without a user': (password) => `redis://:${encodeURIComponent(password)}@cache/0`,
  'url with several hosts': (password) => `mongodb://shop:${encodeURIComponent(password)}@a:1,b:2/orders`,
  query: (password) => `jdbc:postgresql://db/orders?user=shop&password=${encodeURIComponent(password)}`,
  json: (password) => JSON.stringify({ db: { user: 'shop', hosts: [{ anything: password }] }, debug: true }, null, 2),
  'json list': (password) => JSON.stringify({ keys: [password] }),
  'url in json': (password) => JSON.stringify({ url: containers['url']?.(password) }),
  'docker config': (password) => JSON.stringify({ auths: { hub: { auth: btoa(`shop:${password}`) } } }),
  env: (password) => `# The bank\r\nDB_USER=shop\r\nDEBUG=true\r\nSIGNING=${password}\r\n`,
  'env with a comment': (password) => `SIGNING=${password} # for the bank\n`,
  'quoted env': (password) => `export SIGNING=${JSON.stringify(password)}\nexport DB_USER='shop'\n`,
  'json in env': (password) => `A=1\nCONFIG='${JSON.stringify({ key: password })}'\n`,
  'url in env': (password) => `A=1\nURL=${containers['url']?.(password)}\n`,
  yaml: (password) => `db:\n  user: shop\n  signing: ${JSON.stringify(password)}\n`,
  ini: (password) => `[default]\naws_secret_access_key = ${password}\n`,
  libpq: (password) => `host=db user=shop password='${password}' dbname=orders`,
  'ADO.NET': (password) => `Server=db;Database=orders;Password=${password};User=shop`,
  'redis.conf': (password) => `port 6379\nrequirepass ${JSON.stringify(password)}\n`,
  pgpass: (password) => `db:5432:orders:shop:${password}\n`,
  xml: (password) => `<db>\n<password>${password}</password>\n</db>`,
};
const withoutSpaces = new Set(['docker config', 'ADO.NET', 'pgpass', 'xml']);

test.for(Object.entries(containers))(
  'a password within %s is hidden, and the names beside it are not',
  ([name, wrap]) => {
    for (const password of [
      'k7Qz0pLm',
      'hunter2',
      'swordfish',
      'p@ss/w0rd+%!',
      ...(withoutSpaces.has(name) ? [] : ['a b"c']),
    ]) {
      const secrets = new SecretValues();
      secrets.add({ data: { config: btoa(wrap(password)) } });
      const form = new URLSearchParams({ is: password });
      for (const text of [`is=${password}`, `is=${encodeURIComponent(password)}`, `${form}`])
        expect(secrets.redact(text), wrap(password)).toBe('is=<redacted>');
      const ordinary = 'POST http://shop:5432/orders {"paid":true}';
      expect(secrets.redact(ordinary), wrap(password)).toBe(ordinary);
    }
  },
);

test.for([
  ['https://k7Qz0pLm@git.test/shop.git'],
  ['https://hooks.test/services/T01/k7Qz0pLm'],
  ['https://store.test/file?sig=k7Qz0pLm'],
  ['shop:k7Qz0pLm@tcp(db:3306)/orders'],
  ['-----BEGIN PRIVATE KEY-----\nAAAAbbbb\nk7Qz0pLm\n-----END PRIVATE KEY-----\n'],
  ['tokens:\n  - k7Qz0pLm\n'],
] as const)('the token in %j is hidden', ([value]) => {
  expect(secretsOf({ value }).redact('got k7Qz0pLm')).toBe('got <redacted>');
});

test('values that overlap leave no part of either', () => {
  expect(secretsOf({ a: 'k7Qz0pLm', b: 'pLm4x9' }).redact('k7Qz0pLm4x9 k7Qz0pLmk7Qz0pLm')).toBe(
    '<redacted> <redacted><redacted>',
  );
});

test.for(['a', 'a=', 'a:', 'a: ', '[', '"', 'key ', 'a:b@', 'a="', 'x://', '=', 'a=b '])(
  'a value of the largest size that repeats %j is hidden',
  (piece) => {
    const value = piece.repeat(1_000_000 / piece.length);
    expect(secretsOf({ value }).redact(value.trim())).toBe('<redacted>');
  },
);

test.for([
  ['postgres://shop:open/sesame@db/orders', 'open/sesame'],
  ['jdbc:sqlserver://db:1433;user=shop;password=open-sesame', 'open-sesame'],
  ['Bearer k7Qz0pLm', 'k7Qz0pLm'],
  ['first7Key,k7Qz0pLm', 'k7Qz0pLm'],
  ['keys: [0123456789abcdef, other]', '0123456789abcdef'],
  ['{"key":"k7Qz0pLm", // for the bank\n}', 'k7Qz0pLm'],
] as const)('%j hides %s', ([value, part]) => {
  expect(secretsOf({ settings: value }).redact(`shop sends ${part} to orders`)).toBe('shop sends <redacted> to orders');
});
