import { expect, test } from 'vitest';
import { refusalToListen } from '../../../src/node/network/listening.ts';
import { withSubstitutes } from '../../../src/node/network/unprivileged-ports.ts';
import { service } from './services.ts';

test.each([
  { name: 'low ports get a substitute', host: '127.200.0.5', ports: [80, 443, 3_000], added: [8_080, 8_443] },
  { name: 'a port of the Service itself is kept', host: '127.200.0.5', ports: [80, 8_080], added: [] },
  { name: 'a published port has none', host: '127.0.0.1', ports: [80], added: [] },
  { name: 'an interface of the machine has none', host: '192.168.1.5', ports: [80], added: [] },
])('$name', ({ host, ports, added }) => {
  const routes = ports.map((port) => ({ protocol: 'tcp', host, port, endpoints: [], affinityMs: 0 }) as const);
  expect(withSubstitutes(routes).map(({ port }) => port)).toEqual([...ports, ...added]);

  const web = service({ ports: ports.map((port) => ({ port })) });
  const { message } = refusalToListen(web, `tcp ${host}:80`, 'EACCES');
  expect(message.includes(`connect to ${host}:8080`)).toBe(added.length > 0);
  expect(message).toContain('ip_unprivileged_port_start');
});
