/** The options of a cluster's registry. */
import { expect, test } from 'vitest';
import { pushTo } from '../../../src/additions/containers/push-image.ts';
import { checkOptions } from '../../cluster/on-node.ts';

test.each([
  [undefined, null],
  [false, null],
  [true, { port: 0, users: {} }],
  [{ port: 5_000 }, { port: 5_000, users: {} }],
  [{ users: { alice: 'a' } }, { port: 0, users: { alice: 'a' } }],
])('registry: %j', (registry, expected) => {
  expect(checkOptions(registry === undefined ? {} : { registry }).registry).toEqual(expected);
});

test.each([
  [{ registry: { port: 70_000 } }, 'registry.port must be an integer from 0 to 65535'],
  [{ registry: { users: { 'a:b': 'c' } } }, 'registry.users must be an object with a password'],
  [{ registry: { users: { a: '' } } }, 'registry.users must be an object with a password'],
  [{ registry: true, simulated: { seed: 1 } }, 'registry and simulated are mutually exclusive'],
])('%j is refused', (options, problem) => {
  expect(() => checkOptions(options)).toThrow(problem);
});

test('an image name without a registry requires the cluster registry', async () => {
  await expect(pushTo(null, 'shop:v1', {})).rejects.toThrow('"shop:v1" names no registry, and the cluster has none');
  await expect(pushTo('127.0.0.1:5000', 'Shop', {})).rejects.toThrow('"Shop" is not a valid image name');
});
