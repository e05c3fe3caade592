/** Networks of CNI plugins: which configuration is used, what the plugins get, and what their replies mean. */
import { describe, expect, test } from 'vitest';
import {
  addressIn,
  chooseConfiguration,
  mapsPorts,
  parseNetwork,
  pluginError,
  pluginInput,
} from '../../../../src/additions/containers/network/cni.ts';

const mapping = { protocol: 'tcp', hostIp: '', hostPort: 8080, containerPort: 80 } as const;

test('the first configuration by name is used', () => {
  expect(chooseConfiguration(['README', '20-b.conf', '10-a.conflist', '.kept'])).toBe('10-a.conflist');
  expect(chooseConfiguration(['README'])).toBeUndefined();
});

describe('a configuration', () => {
  test('has one plugin or a list', () => {
    const one = parseNetwork('{"name":"a","type":"bridge","bridge":"b0"}', 'a.conf');
    expect(one).toMatchObject({ name: 'a', cniVersion: '0.1.0', plugins: [{ type: 'bridge', bridge: 'b0' }] });
    const list = parseNetwork('{"name":"a","cniVersion":"1.0.0","plugins":[{"type":"ptp"},{"type":"tuning"}]}', 'a');
    expect(list.plugins.map(({ type }) => type)).toEqual(['ptp', 'tuning']);
  });

  test.each([
    ['[]', 'a.conf is no JSON object'],
    ['{"type":"bridge"}', 'a.conf has no name'],
    ['{"name":"a"}', 'a.conf must have plugins, each with a type'],
    ['{"name":"a","plugins":[]}', 'a.conf must have plugins, each with a type'],
    ['{"name":"a","type":"../sh"}', 'a.conf must have plugins, each with a type'],
  ])('%s is refused', (text, message) => {
    expect(() => parseNetwork(text, 'a.conf')).toThrow(`the CNI configuration ${message}`);
  });
});

test('a plugin gets the result of the one before it, and the ports if it can map them', () => {
  const plugins = [{ type: 'ptp' }, { type: 'portmap', snat: true, capabilities: { portMappings: true } }] as const;
  const network = { name: 'a', cniVersion: '1.0.0', plugins };
  const shared = { name: 'a', cniVersion: '1.0.0' };
  expect(JSON.parse(pluginInput(network, plugins[0], null, [mapping]))).toEqual({ ...shared, type: 'ptp' });
  expect(JSON.parse(pluginInput(network, plugins[1], { ips: [] }, [mapping]))).toEqual({
    ...shared,
    type: 'portmap',
    snat: true,
    prevResult: { ips: [] },
    runtimeConfig: { portMappings: [{ hostPort: 8080, containerPort: 80, protocol: 'tcp' }] },
  });
  expect(mapsPorts(network)).toBe(true);
  expect(mapsPorts({ ...network, plugins: [plugins[0]] })).toBe(false);
});

test.each([
  [{ ips: [{ address: 'fd00::2/64' }, { address: '10.7.0.2/24' }] }, '10.7.0.2'],
  [{ ip4: { ip: '10.7.0.3/24' } }, '10.7.0.3'],
  [{ ips: [{ address: 'fd00::2/64' }] }, null],
  [null, null],
])('the address in %j', (result, address) => {
  expect(addressIn(result)).toBe(address);
});

test("an error has the plugin's message", () => {
  expect(pluginError('ptp', '{"code":7,"msg":"no ranges","details":"line 3"}', '')).toBe(
    'the CNI plugin ptp has failed: no ranges: line 3',
  );
  expect(pluginError('ptp', '', 'killed')).toBe('the CNI plugin ptp has failed: killed');
});
