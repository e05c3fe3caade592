/**
 * The message payloads with which the stress workload `actors` tests serialization. Each call makes a new value, so
 * that the receiver can compare what arrived with what was sent.
 */
import { hugePayload } from '../../core/actors/episode.ts';

export function payloadOf(number: number): object {
  if (number === hugePayload) return Object.fromEntries(Array.from({ length: 70_000 }, (_, key) => [`k${key}`, key]));
  const circular: { self?: unknown } = {};
  circular.self = circular;
  const values: readonly object[] = [
    {},
    { list: [1, undefined, null, -0, 2n ** 70n, '\ud800'] },
    { map: new Map([[{ key: 1 }, new Set(['a'])]]) },
    { bytes: new Uint16Array([1, 2]), date: new Date(5), pattern: /a+/gi },
    { constructor: 'own', $clone: 'Map' },
    circular,
  ];
  return values[number] ?? {};
}
