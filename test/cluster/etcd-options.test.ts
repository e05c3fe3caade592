/** The option `etcd`: what it accepts, and what it says about the rest. */
import { expect, test } from 'vitest';
import type { EtcdOptions } from '../../src/cluster/options/etcd-options.ts';
import type { ClusterOptions } from '../../src/cluster/options/options.ts';
import { checkEtcdOptions, checkOptions } from './on-node.ts';

const endpoints = ['https://10.0.0.1:2379'];
const pem = '-----BEGIN CERTIFICATE-----';

test('defaults and other forms are filled in', () => {
  expect(checkEtcdOptions({ endpoints: ['http://a', 'https://b/', 'https://c:443', 'http://[::1]:1'] })).toEqual({
    endpoints: ['http://a:2379', 'https://b:2379', 'https://c:443', 'http://[::1]:1'],
    credentials: { ca: '', cert: '', key: '' },
    prefix: '/registry',
  });
  expect(checkEtcdOptions({ endpoints, prefix: 'k8s//one/' })).toMatchObject({ prefix: '/k8s/one' });
});

test.each([
  [{ endpoints: [] }, 'etcd.endpoints must be a list'],
  [{ endpoints: 'https://a' }, 'etcd.endpoints must be a list'],
  [{ endpoints: ['10.0.0.1:2379'] }, 'not "10.0.0.1:2379"'],
  [{ endpoints: ['https://a/v3'] }, 'not "https://a/v3"'],
  [{ endpoints, ca: '/etc/ca.crt' }, 'etcd.ca must be the contents of a PEM file'],
  [{ endpoints, cert: pem }, 'must be set together'],
  [{ endpoints, prefix: '/' }, 'etcd.prefix must be a path'],
  [{ endpoints, user: 'a' }, 'unknown option etcd.user'],
])('%j is refused', (options, expected) => {
  expect(checkEtcdOptions(options as unknown as EtcdOptions)).toContain(expected);
});

test.each<ClusterOptions>([
  { masters: 3, learners: 1 },
  { serveEtcd: true },
  { simulated: { seed: 1 } },
  { store: {} },
])('%j cannot be combined with an external etcd', (options) => {
  expect(() => checkOptions({ ...options, etcd: { endpoints } })).toThrow('and etcd are mutually exclusive');
});
