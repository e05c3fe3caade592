/** Whatever a link loses, a watcher ends up with the true status, and hears of the death of each incarnation it knew. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { livenessPingMs } from '../../../src/runtime/actor/limits.ts';
import { nothing, startPair } from '../host/scripted-actor.ts';

const chance = fc.constantFrom(0, 0.5, 1);
const steps = fc.array(
  fc.record({
    dropThere: chance,
    dropBack: chance,
    act: fc.constantFrom('nothing', 'kill or start', 'restart', 'watch again'),
    durationMs: fc.constantFrom(0, 1, 100, 800, 3_000),
  }),
  { maxLength: 8 },
);

test.each(['b', 'a'])('a watch from thread a of an actor on %s survives any loss of messages', async (thread) => {
  const path = `${thread}/two`;
  await fc.assert(
    fc.property(fc.nat(), steps, (seed, planned) => {
      const watch = { type: 'watch', path } as const;
      const watcher = (input) => {
        if (input.type === 'started') return [watch];
        return input.type === 'reconfigured' ? [{ ...watch, type: 'unwatch' }, watch] : [];
      };
      const { universe, scripted } = startPair(watcher, nothing, seed);
      const [a, b] = [universe.thread('a').host, universe.thread(thread).host];
      scripted.scripts.set(path, { step: nothing });
      let incarnation = 1;
      const start = () => b.start({ path, role: 'scripted', args: null, incarnation: ++incarnation });
      if (thread === 'a') start();
      for (const { dropThere, dropBack, act, durationMs } of planned) {
        universe.setFaults([
          { from: 'a', to: 'b', drop: dropThere },
          { from: 'b', to: 'a', drop: dropBack },
        ]);
        const isRunning = b.cellAt(path) !== undefined;
        if (act === 'watch again') a.reconfigure('a/one', null);
        else if (act !== 'nothing') b.kill(path);
        if (act === 'restart' || (act === 'kill or start' && !isRunning)) start();
        universe.runFor(durationMs);
      }
      universe.setFaults([]);
      universe.runFor(4 * livenessPingMs);
      const last = () => scripted.of('a/one', 'watched').at(-1);
      const truth = b.cellAt(path) === undefined ? { status: 'terminated' } : { status: 'running', incarnation };
      expect(last()).toMatchObject(truth);

      // The watch still works.
      b.kill(path);
      start();
      universe.runFor(20);
      expect(last()).toMatchObject({ status: 'running', incarnation });
      let living = null;
      for (const input of scripted.seen.get('a/one')) {
        if (input.type === 'reconfigured') living = null;
        if (input.type !== 'watched') continue;
        if (input.status === 'running' && living !== null) expect(input.incarnation).toBe(living);
        living = input.status === 'terminated' ? null : input.incarnation;
      }
    }),
    { numRuns: 300 },
  );
});
