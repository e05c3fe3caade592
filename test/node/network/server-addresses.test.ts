import { expect, test } from 'vitest';
import { endpointsOf } from '../../../src/node/network/service-endpoint.ts';
import { slice } from './services.ts';

test('proxies lead the addresses of API servers to the endpoint of the cluster, and no others', () => {
  const hostsOf = (name: string, ...ips: readonly string[]): readonly string[] => {
    const endpoints = ips.map((ip) => ({ ip }));
    return endpointsOf([slice(endpoints, name, name)], '', 'tcp').map(({ host }) => host);
  };
  expect(hostsOf('kubernetes', '127.0.0.2', '127.0.0.3')).toEqual(['127.0.0.1']);
  expect(hostsOf('kubernetes', '192.0.2.7')).toEqual(['192.0.2.7']);
  expect(hostsOf('web', '127.0.0.2')).toEqual(['127.0.0.2']);
});
