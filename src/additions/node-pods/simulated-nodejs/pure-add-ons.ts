/** Runs the native add-ons that a simulated process may use, and lets their calls take simulated time. */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { deliverAfter } from '../../../platform/nodejs/scopes/real-work.ts';
import { unscoped } from '../../../platform/nodejs/scopes/scope.ts';
import type { Callback } from '../../../platform/nodejs/scopes/timer-functions.ts';
import { type PureAddOn, pureAddOns } from '../modules/add-ons.ts';
import type { EventLoop } from './event-loop.ts';

type Loop = Pick<EventLoop, 'simulated' | 'spend'>;
type Duration = (name: string, args: readonly unknown[]) => number;

/** Roughly as on one processor of a server, where the defaults of both take about 60 ms. */
const durationsMs: Readonly<Record<PureAddOn, Duration>> = {
  bcrypt(name, [, salt]) {
    const [, rounds] = /^\$2.?\$(\d\d)\$/.exec(String(salt)) ?? [];
    return /^(?:encrypt|compare)/.test(name) && Number(rounds) <= 31 ? 0.06 * 2 ** Number(rounds) : 0;
  },
  argon2(_name, [options]) {
    const { m: kibibytes = 65_536, t: passes = 3 } = options as { readonly m?: number; readonly t?: number };
    return 0.0003 * kibibytes * passes;
  },
};
/** So that concurrent calls can end in any order. */
const percent = { min: 80, max: 120 };

/** Returns null for an add-on that is not listed. */
export function loadPureAddOn(url: string, loop: Loop): object | null {
  const [, owner] = /.*\/node_modules\/([^/]+)\//.exec(url) ?? [];
  const addOn = pureAddOns.find((each) => each === owner);
  if (addOn === undefined) return null;
  const real: object = unscoped(() => createRequire(url)(fileURLToPath(url)));
  const members = Object.entries(real).map(([name, member]) => [
    name,
    typeof member === 'function' ? timed(member, (args) => durationsMs[addOn](name, args), loop) : member,
  ]);
  return Object.fromEntries(members);
}

/** A synchronous call blocks the process. The others end with a callback or a Promise, and it goes on meanwhile. */
function timed(real: Callback, usualMs: (args: readonly unknown[]) => number, { simulated, spend }: Loop): Callback {
  return (...args) => {
    const callback = args.at(-1);
    const durationMs = (): number => (usualMs(args) * simulated.random().integer(percent.min, percent.max)) / 100;
    const afterWork = (work: Promise<unknown>, deliver: () => void): void =>
      deliverAfter(simulated, work, () => void simulated.startTimer('setTimeout', deliver, durationMs(), []));
    if (typeof callback === 'function') {
      let results: readonly unknown[] = [];
      const { promise: work, resolve: end } = Promise.withResolvers();
      const result = unscoped(() => real(...args.slice(0, -1), (...given: unknown[]) => end((results = given))));
      afterWork(work, () => callback(...results));
      return result;
    }
    const result = unscoped(() => real(...args));
    if (result instanceof Promise) return new Promise((resolve) => afterWork(result, () => resolve(result)));
    spend(durationMs());
    return result;
  };
}
