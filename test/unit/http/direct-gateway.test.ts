import { expect, test } from 'vitest';
import { apiServerPath } from '../../../actors/cluster/topology/names.ts';
import { gatewayMachine } from '../../../actors/gateway/step-machine.ts';
import type { ActorContext } from '../../../src/runtime/actor/actor.ts';

const context = { self: { path: 'master-0/gateway', incarnation: 1 } } as unknown as ActorContext;
const args = {
  apiServer: apiServerPath('master-0'),
  host: '127.0.0.1',
  port: 1,
  certificate: '',
  key: '',
  authority: '',
};
const listening = [{ type: 'io', command: { type: 'listen', port: 1 } }];

function gateway(isDirect: boolean): (input: object) => unknown {
  const state = gatewayMachine.init({ ...args, isDirect }, context);
  return (input) => gatewayMachine.step(state, input as never);
}

test('a gateway behind the balancer listens at once', () => {
  expect(gateway(false)({ type: 'started' })).toMatchObject(listening);
});

test('a gateway with which clients connect directly listens when its API server is ready', () => {
  const step = gateway(true);
  expect(step({ type: 'started' })).toMatchObject([{ type: 'ask', id: 1, body: { type: 'readiness' } }]);
  expect(step({ type: 'askFailed', id: 1, failure: {} })).toMatchObject([{ type: 'timer' }]);
  expect(step({ type: 'timer' })).toMatchObject([{ type: 'ask', id: 2 }]);
  expect(step({ type: 'reply', id: 2, body: { isReady: false } })).toMatchObject([{ type: 'timer' }]);
  expect(step({ type: 'timer' })).toMatchObject([{ type: 'ask', id: 3 }]);
  expect(step({ type: 'reply', id: 3, body: { isReady: true } })).toMatchObject(listening);
});
