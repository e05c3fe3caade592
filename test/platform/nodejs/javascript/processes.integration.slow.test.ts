/** A simulated thread is a process. Real threads are the judge of what survives which event. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { linkPackages, temporaryProject } from '../../io/user-modules/projects.ts';

const patient = { timeoutMs: 60_000 };
const files = {
  'package.json': '{ "type": "module", "threemaster": { "sharedPackages": ["wheel"] } }',
  'node_modules/counter/package.json': '{}',
  'node_modules/counter/index.js': `let count = 0;
    exports.next = () => ++count;
    exports.implicit = () => (implicit = typeof implicit === 'number' ? implicit + 1 : 1);
    exports.every = (run) => void setInterval(run, 5);`,
  'node_modules/wheel/package.json': '{}',
  'node_modules/wheel/index.js': `const due = []; let timer;
    exports.soon = (run) => { due.push(run); timer ??= setInterval(() => due.splice(0).forEach((each) => each()), 50); };`,
  'waiter.js': `import { every } from 'counter';
    import { appendFileSync } from 'node:fs';
    import { defineActor } from 'threemaster';
    import { soon } from 'wheel';
    export default defineActor(import.meta.url, () => ({
      asks: { wait: () => new Promise((resolve) => soon(() => resolve('woken'))), beat: (file) => every(() => appendFileSync(file, '.')) },
    }));`,
  'actor.js': `import { every, implicit, next } from 'counter';
    import { appendFileSync } from 'node:fs';
    import { defineActor } from 'threemaster';
    const key = Symbol.for('defined');
    let own = 0;
    export default defineActor(import.meta.url, () => ({
      asks: {
        observe() {
          if (!Object.hasOwn(globalThis, key)) Object.defineProperty(globalThis, key, { value: [] });
          if ('toggled' in global) delete global.toggled;
          else global.toggled = true;
          globalThis.ofMain = (globalThis.ofMain ?? 0) + 1;
          const former = btoa;
          globalThis.btoa = (text) => former(text) + '!';
          process.env.COUNTED = Number(process.env.COUNTED ?? 0) + 1;
          process.setMaxListeners(0).on('counted', () => {});
          const globals = [globalThis[key].push(0), typeof toggled, ofMain, implicit(), btoa('')];
          return [++own, next(), ...globals, process.env.COUNTED, process.listenerCount('counted')];
        },
        beat(file) {
          appendFileSync(file, '.');
          every(() => appendFileSync(file, '.'));
          process.on('exit', (code) => appendFileSync(file, String(code)));
        },
        // The timers that a package has started earlier fire first.
        tick: () => new Promise((resolve) => setTimeout(resolve, 20)),
      },
      tells: {
        crash() { throw new Error('planted'); },
        exit(file) { process.exit(3); appendFileSync(file, 'after the exit'); },
      },
    }));`,
};

function project(): string {
  const folder = temporaryProject(files);
  linkPackages(folder, 'threemaster');
  return folder;
}

const start = (options: object) => Cluster.start({ kubernetes: false, masters: 1, log: () => {}, ...options });

/** Resolves when the actor has started again after `end`. */
async function restartedBy(cluster, end: () => void): Promise<void> {
  let hasStarted = false;
  const events = cluster.events$.subscribe(
    ({ type, path }) => (hasStarted ||= type === 'actorStarted' && path === 'a'),
  );
  end();
  await until(cluster, () => hasStarted);
  events.unsubscribe();
}

async function until(cluster, isMet: () => boolean): Promise<void> {
  while (!isMet()) await cluster.sleep(5);
}

const events = {
  crash: ({ cluster, actor }) => restartedBy(cluster, () => actor.tell('crash')),
  exit: ({ cluster, actor, file }) => restartedBy(cluster, () => actor.tell('exit', file)),
  kill: ({ actor }) => actor.kill().then(() => actor.restart()),
  restart: ({ actor }) => actor.restart(),
  respawn: ({ actor, spawn }) => actor.stop().then(() => spawn('a')),
  async pause({ actor, isBeating }) {
    await actor.pause();
    const beats = await isBeating('b');
    await actor.resume();
    return beats;
  },
};

async function observe(options: object, thread: string | undefined, sequence: readonly string[]): Promise<unknown[]> {
  const folder = project();
  await using cluster = await start(options);
  const spawn = (name: string) => cluster.spawn(name, join(folder, 'actor.js'), { thread });
  const ask = (name: string, type: string, body?: string) => cluster.actor(name).ask(type, body, patient);
  await spawn('a');
  await spawn('b');
  const seen = [await ask('a', 'observe')];
  for (const [index, event] of sequence.entries()) {
    const file = join(folder, `beats-${index}`);
    // A real thread can finish one callback after its pause has begun.
    const isBeating = async (witness: string) => {
      const before = statSync(file).size;
      for (let left = 3; left > 0; left -= 1) await ask(witness, 'tick');
      return statSync(file).size > before + 1;
    };
    await ask('a', 'beat', file);
    const during = await events[event]({ cluster, actor: cluster.actor('a'), spawn, file, isBeating });
    const state = [await ask('a', 'observe'), await ask('b', 'observe'), await isBeating('a')];
    seen.push([event, during === true, ...state, readFileSync(file, 'utf8').replaceAll('.', '')]);
  }
  return seen;
}

test.each([
  ['own', undefined],
  ['shared', 'both'],
])('generated faults leave the same state on %s threads as in simulation', async (_, thread) => {
  Object.assign(globalThis, { ofMain: 100 });
  onTestFinished(() => void Reflect.deleteProperty(globalThis, 'ofMain'));
  const names = Object.keys(events);
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...names), { minLength: 3, maxLength: 5 }), async (sequence) => {
      expect(await observe({ simulated: { seed: 1 } }, thread, sequence)).toEqual(await observe({}, thread, sequence));
    }),
    { numRuns: process.env.SECOND_RUNS === 'yes' ? 20 : 3, examples: [[names]], endOnFailure: true },
  );
  expect([globalThis.ofMain, btoa(''), 'implicit' in globalThis, process.env.COUNTED]).toEqual([
    100,
    '',
    false,
    undefined,
  ]);
});

test('only the timers of a shared package outlive the thread that has started them', async () => {
  const folder = project();
  const file = join(folder, 'beats');
  await using cluster = await start({ simulated: { seed: 1 } });
  const first = await cluster.spawn('first', join(folder, 'waiter.js'));
  const second = await cluster.spawn('second', join(folder, 'waiter.js'));
  await first.ask('beat', file);
  await first.ask('wait');
  await first.kill();
  const { size } = statSync(file);
  expect([await second.ask('wait'), await second.ask('wait')]).toEqual(['woken', 'woken']);
  expect(statSync(file).size).toBe(size);
});
