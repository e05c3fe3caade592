/**
 * Patches `Math.random` and the random functions of `node:crypto`, so that simulated code draws from a seeded generator
 * and a seed repeats its run. The real functions still run first, so that invalid arguments throw the usual errors.
 */
import crypto from 'node:crypto';
import type { Random } from '../../../base/random.ts';
import type { Restore } from '../patch.ts';
import { type Simulated, unscoped } from './scope.ts';
import { patch, type Simulate } from './scoped-patch.ts';
import type { Callback } from './timer-functions.ts';

type Bytes = ArrayBufferView | ArrayBufferLike;
type Draw = (random: Random, result: never, args: never) => unknown;

const { randomBytes, randomFillSync, randomInt } = crypto;
const hexDigits = '0123456789abcdef';

export function simulateRandomness(): readonly Restore[] {
  const randomFill = seeded(randomFillSync, fillPart);
  return [
    patch(Math, 'random', ({ random }) => fraction(random())),
    patch(crypto, 'randomBytes', seeded(randomBytes, fill)),
    patch(crypto, 'randomInt', seeded(randomInt, integer)),
    patch(crypto, 'randomFill', randomFill),
    patch(crypto, 'randomFillSync', randomFill),
    patch(crypto, 'randomUUID', uuid),
    // Node.js 26.0 lacks it.
    ...('randomUUIDv7' in crypto ? [patch(crypto, 'randomUUIDv7', timeOrderedUuid)] : []),
    patch(crypto.webcrypto, 'randomUUID', uuid),
    patch(crypto.webcrypto, 'getRandomValues', ({ random }, _, real) => fill(random(), unscoped(real) as Bytes)),
  ];
}

/** Replaces a function that takes a callback as its last argument, or else returns its result. */
function seeded(real: (...args: never[]) => unknown, draw: Draw): Simulate {
  return ({ random, startTimer }, all) => {
    const callback = typeof all.at(-1) === 'function' ? (all.at(-1) as Callback) : undefined;
    const args = (callback === undefined ? all : all.slice(0, -1)) as never[];
    const result = draw(random(), unscoped(() => real(...args)) as never, args as never);
    return callback === undefined ? result : void startTimer('setImmediate', callback, 0, [null, result]);
  };
}

/** Returns a number in [0, 1) with all 53 bits. */
function fraction(random: Random): number {
  return ((random.uint32() >>> 5) * 2 ** 26 + (random.uint32() >>> 6)) / 2 ** 53;
}

function integer(random: Random, _: number, [first, second]: readonly [number, number?]): number {
  const [min, max] = second === undefined ? [0, first] : [first, second];
  return min + Math.floor(fraction(random) * (max - min));
}

function uuid({ random }: Simulated): string {
  const hex = (length: number): string => random().text(length, hexDigits);
  return `${hex(8)}-${hex(4)}-4${hex(3)}-${random().text(1, '89ab')}${hex(3)}-${hex(12)}`;
}

/** RFC 9562 §5.7: version 7 begins with 48 bits of milliseconds. */
function timeOrderedUuid(simulated: Simulated): string {
  const time = Math.floor(simulated.now().wallMs).toString(16).padStart(12, '0');
  return `${time.slice(0, 8)}-${time.slice(8)}-7${uuid(simulated).slice(15)}`;
}

function fill(random: Random, target: Bytes): Bytes {
  return fillPart(random, target, [target]);
}

/** `offset` and `size` count elements. */
function fillPart(random: Random, target: Bytes, [, offset = 0, size]: readonly [Bytes, number?, number?]): Bytes {
  const width = (target as Partial<Uint8Array>).BYTES_PER_ELEMENT ?? 1;
  const all = ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target);
  const bytes = all.subarray(offset * width, size === undefined ? undefined : (offset + size) * width);
  for (let index = 0; index < bytes.length; index += 1) bytes[index] = random.uint32();
  return target;
}
