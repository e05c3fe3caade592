/** The port and the endpoints for a proxied request. */
import { expect, test } from 'vitest';
import { choosePort, firstPort } from '../../../src/control-plane/apiserver/requests/handlers/proxy-endpoint.ts';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import type { Service } from '../../../src/kubernetes/kinds/service/types.ts';

const service = {
  metadata: { name: 'web' },
  spec: { ports: [{ name: 'http', port: 80 }, { port: 81 }] },
} as unknown as Service;

test.each([
  ['http', 'http'],
  ['80', 'http'],
  ['81', ''],
  ['', ''],
  ['other', 'other'],
])('the port %j of a service has the name %j', (asked, name) => {
  expect(choosePort(service, asked)).toBe(name);
});

test('an unknown Service port gives an error', () => {
  expect(() => choosePort(service, '8080')).toThrow('no service port 8080 found for service "web"');
});

test("the port defaults to the pod's first declared port, or 80", () => {
  const podWith = (...ports: readonly number[][]): Pod =>
    ({
      spec: { containers: ports.map((own) => ({ ports: own.map((containerPort) => ({ containerPort })) })) },
    }) as never;
  expect([firstPort(podWith([], [8080, 9])), firstPort(podWith([]))]).toEqual([8080, 80]);
});
