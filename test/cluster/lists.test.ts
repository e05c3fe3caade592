/**
 * Clients whose list of API servers is replaced. The server that they use does not change as long as it is in the list.
 */
import { expect, test } from 'vitest';
import { type ApiIdentity, ApiServerClient } from '../../src/kubernetes/client/api-client.ts';

const identity: ApiIdentity = {
  servers: ['a', 'b'],
  credentials: { type: 'anonymous' },
  userAgent: 'test',
};

test('a client stays with its server, or begins with the first when that is gone', () => {
  const client = new ApiServerClient(identity);
  client.leave('a');
  client.replaceServers(['c', 'a', 'b']);
  expect(client.server).toBe('b');
  client.replaceServers(['c', 'a']);
  expect(client.server).toBe('c');
});
