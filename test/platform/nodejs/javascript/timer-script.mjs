/** Plays a script of calls to the timers, and returns all that the script can observe. */
import { AsyncLocalStorage } from 'node:async_hooks';
import timers from 'node:timers';
import { setImmediate as nextTurn, setTimeout as sleep, setInterval as ticks } from 'node:timers/promises';
import { promisify } from 'node:util';

const context = new AsyncLocalStorage();

/** All timers of a script have the same delay, so their order does not depend on the speed of the machine. */
export async function play({ kind, calls }) {
  const log = [];
  const started = [];
  const start = kind === 'immediate' ? setImmediate : (run, ...args) => setTimeout(run, 2, ...args);
  const wait = kind === 'immediate' ? nextTurn : (...args) => sleep(2, ...args);
  const clear = kind === 'immediate' ? clearImmediate : clearTimeout;
  // Node.js does not promise after how many microtasks a rejection comes.
  const errors = [];
  const failed = ({ name, code, cause }) => errors.push([name, code, cause].join());
  const actions = {
    start(id, inner) {
      const timer = start(function (...args) {
        log.push(['fired', id, this === timer, args, context.getStore()]);
        void Promise.resolve().then(() => Promise.resolve().then(() => log.push(['microtask', id])));
        perform(inner, id);
      }, 'argument');
      started.push(timer);
    },
    wait: (id) => wait(id).then((value) => log.push(['waited', value, context.getStore()])),
    abort(id) {
      const controller = new AbortController();
      wait(id, { signal: controller.signal }).catch(failed);
      controller.abort(id);
    },
    badOptions: (id) => wait(id, { signal: id }).catch(failed),
    badCallback: () => Promise.resolve('text').then(start).catch(failed),
    clear: (_id, _inner, timer) => (kind === 'immediate' ? clear(timer) : timers.clearInterval(timer)),
    clearByNumber: (_id, _inner, timer) => kind === 'immediate' || clear(Number(timer)),
    dispose: (_id, _inner, timer) => timer?.[Symbol.dispose](),
    unref: (_id, _inner, timer) => kind === 'immediate' || log.push([timer?.unref().hasRef(), timer?.ref().hasRef()]),
  };
  function perform(list, prefix) {
    for (const [index, { action, target, inner = [] }] of list.entries()) {
      const id = `${prefix}.${index}`;
      context.run(id, actions[action], id, inner, started[target % started.length]);
    }
  }
  perform(calls, '');
  for (let depth = 0; depth < 3; depth += 1) await wait();
  return { log, errors: errors.sort() };
}

/** The calls whose order among others would depend on the machine. */
export async function playRepeating() {
  const log = [await promisify(setTimeout)(1, 'promisified')];
  await new Promise((resolve) => {
    const timer = globalThis.setTimeout(() => (log.push('refreshed') < 4 ? timer.refresh() : resolve()), 1);
  });
  await new Promise((resolve) => {
    const timer = setInterval(() => log.push('tick') < 7 || resolve(timer.close().refresh()), 1);
  });
  for await (const value of ticks(1, 'item')) if (log.push(value) === 10) break;
  await sleep(5);
  return log;
}
