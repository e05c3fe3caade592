/** The addresses at which a node listens for the host ports of a pod. */
import { expect, test } from 'vitest';
import type { PortMapping } from '../../../src/kubernetes/ports/programs-port.ts';
import { hostPortBindings, hostPortRefusal } from '../../../src/node/network/host-ports.ts';

const node = '127.9.0.1';
const pod = '127.70.0.2';

function mapping(rest: Partial<PortMapping>): PortMapping {
  return { protocol: 'tcp', hostIp: '', hostPort: 8080, containerPort: 80, ...rest };
}

/** Returns the places as strings. Those that are not required end with a question mark. */
function slotsOf(mappings: readonly Partial<PortMapping>[], nodeAddress = node): readonly string[] {
  return hostPortBindings(mappings.map(mapping), pod, nodeAddress).map(
    ({ protocol, host, port, endpoint, isRequired }) =>
      `${protocol} ${host}:${port} to ${endpoint.host}:${endpoint.port}${isRequired ? '' : '?'}`,
  );
}

test.each<[string, readonly Partial<PortMapping>[], readonly string[]]>([
  ['no port', [], []],
  ['127.0.0.1', [{ hostIp: '127.0.0.1' }], ['tcp 127.0.0.1:8080 to 127.70.0.2:80']],
  ['the address of the node', [{ hostIp: node }], ['tcp 127.9.0.1:8080 to 127.70.0.2:80']],
  ['UDP', [{ hostIp: node, protocol: 'udp' }], ['udp 127.9.0.1:8080 to 127.70.0.2:80']],
  ['no address', [{}], ['tcp 127.0.0.1:8080 to 127.70.0.2:80?', 'tcp 127.9.0.1:8080 to 127.70.0.2:80']],
  ['0.0.0.0', [{ hostIp: '0.0.0.0' }], ['tcp 127.0.0.1:8080 to 127.70.0.2:80?', 'tcp 127.9.0.1:8080 to 127.70.0.2:80']],
  [
    'no address, and 127.0.0.1 for another port of the pod',
    [{}, { hostIp: '127.0.0.1', containerPort: 81 }],
    ['tcp 127.0.0.1:8080 to 127.70.0.2:81', 'tcp 127.9.0.1:8080 to 127.70.0.2:80'],
  ],
])('%s', (_name, mappings, places) => {
  expect(slotsOf(mappings)).toEqual(places);
});

test("the host port on 127.0.0.1 is required if that is the node's address", () => {
  expect(slotsOf([{}], '127.0.0.1')).toEqual(['tcp 127.0.0.1:8080 to 127.70.0.2:80']);
});

test('a refusal names the address and the reason', () => {
  const [place] = hostPortBindings([mapping({ hostIp: node })], pod, node);
  expect(place && hostPortRefusal(place, 'EADDRINUSE')).toMatch(
    /^the hostPort 8080 \(tcp\) is not available at 127\.9\.0\.1: another program has that port/,
  );
});
