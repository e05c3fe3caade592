/**
 * Draws a random episode for the stress workload `actors`, which tests the actor runtime. An episode is one test case:
 * a tree of actors, the scripts (lists of steps such as tells and asks) that the test program runs against it, and
 * faults.
 */
import type { Random } from '../../../../base/random.ts';
import type { FaultStep } from '../../../../cluster/faults/core/plan.ts';
import { parentOf } from '../../../../runtime/actor/address.ts';
import { drawRace } from './races.ts';
import type { Script, Step } from './script.ts';

export interface Limits {
  readonly backoffMinMs: number;
  readonly backoffMaxMs: number;
  readonly jitter: number;
  readonly resetAfterMs: number;
  readonly restartsMax: number;
  readonly windowMs: number;
}

export interface ActorSettings {
  readonly path: string;
  /** Null for the default placement. */
  readonly thread: string | null;
  readonly supervision: 'restart' | 'stop' | 'escalate' | Limits;
  /** Null for no limit. */
  readonly concurrency: number | null;
  /** How long its factory and its `stop` hook take. */
  readonly startMs: number;
  readonly hookMs: number;
  /** The actor that its `stop` hook sends a last tell to. */
  readonly heir: string;
}

export interface Episode {
  /** Parents come before their children, which they spawn in their factories. */
  readonly actors: readonly ActorSettings[];
  /** The program runs them concurrently. */
  readonly scripts: readonly Script[];
  readonly faults: readonly FaultStep[];
}

/** The sender of the scripts, in place of a path. */
export const program = 'program';
/** The payloads have the numbers below this one, and this one is an object with more keys than fit in 16 bits. */
export const hugePayload = 6;

const threads = [null, null, 'one', 'two'];
const depthMax = 2;

export function drawEpisode(name: string, random: Random, hasHugePayload: boolean): Episode {
  const roots = ['a', 'b', 'c'].slice(0, random.integer(2, 3)).map((letter) => `${name}-${letter}`);
  const paths = roots.flatMap((root) => drawFamily(root, 0, random));
  const draw = new ScriptDraw(paths, random);
  const race = drawRace(paths, roots, random);
  const huge: Script = hasHugePayload
    ? [{ type: 'tell', to: random.pick(roots), script: [], payload: hugePayload }]
    : [];
  return {
    actors: paths.map((path) => ({ ...drawSettings(path, paths, random), ...race.placements?.[path] })),
    scripts: [...Array.from({ length: 3 }, () => draw.script(program, 0)), race.script, huge],
    faults: [...drawFaults(paths, random), ...race.faults],
  };
}

function drawFamily(path: string, depth: number, random: Random): readonly string[] {
  const names = depth === depthMax ? [] : ['x', 'y'].filter(() => random.chance(0.4 / (1 + 2 * depth)));
  return [path, ...names.flatMap((name) => drawFamily(`${path}/${name}`, depth + 1, random))];
}

function drawSettings(path: string, paths: readonly string[], random: Random): ActorSettings {
  const limits: Limits = {
    backoffMinMs: random.pick([0, 5, 20]),
    backoffMaxMs: random.pick([20, 100]),
    jitter: random.pick([0, 0.5]),
    resetAfterMs: random.pick([40, 30_000]),
    restartsMax: random.integer(0, 3),
    windowMs: random.pick([60, 60_000, 60_000]),
  };
  return {
    path,
    thread: random.pick(threads),
    supervision: random.pick(['restart', 'restart', 'stop', 'escalate', limits, limits, limits] as const),
    concurrency: random.pick([null, null, null, 1, 2]),
    startMs: random.pick([0, 0, 0, 10]),
    hookMs: random.pick([0, 0, 15]),
    heir: random.pick(paths),
  };
}

/** Most episodes have no fault that loses messages or kills, so that all checks apply to them. */
function drawFaults(paths: readonly string[], random: Random): readonly FaultStep[] {
  const mild = ['delay', 'delay', 'pause'] as const;
  const kinds = random.pick([[], mild, mild, [...mild, 'kill'], [...mild, 'kill', 'drop', 'isolate']] as const);
  return Array.from({ length: kinds.length === 0 ? 0 : random.integer(1, 3) }, (): FaultStep => {
    const target = `actor ${random.pick(paths)}`;
    const timing = { at: `${random.pick([0, 0, 10, 40])}ms`, for: `${random.pick([20, 100, 300])}ms` };
    const kind = random.pick(kinds);
    if (kind === 'delay') return { delay: target, by: ['1ms', '30ms'], ...timing };
    if (kind === 'drop') return { drop: target, chance: 0.3, ...timing };
    if (kind === 'isolate') return { isolate: target, ...timing };
    return kind === 'kill' ? { kill: target, ...timing } : { pause: target, ...timing };
  });
}

class ScriptDraw {
  readonly #paths: readonly string[];
  readonly #random: Random;

  constructor(paths: readonly string[], random: Random) {
    this.#paths = paths;
    this.#random = random;
  }

  /** `sender` has sent the script to `self`. Races need several messages between the same two, so it is preferred. */
  script(self: string, depth: number, sender = program): Script {
    const random = this.#random;
    const length = depth === 0 ? random.integer(4, 8) : depth > 3 ? 0 : random.integer(0, 5 - depth);
    const steps = Array.from({ length }, () => {
      const to = sender !== program && random.chance(0.6) ? sender : random.pick(this.#paths);
      return this.#steps(self, to, depth);
    }).flat();
    const ends = self !== program && random.chance(0.15);
    return ends ? [...steps, { type: random.pick(['quit', 'crash', 'crash'] as const) }] : steps;
  }

  #steps(self: string, to: string, depth: number): Script {
    const random = this.#random;
    const script = (): Script => this.script(to, depth + 1, self);
    const payload = random.integer(0, hugePayload - 1);
    const tell = (own = script()): Step => ({ type: 'tell', to, script: own, payload });
    const ask = (): Step => {
      return { type: 'ask', to, script: script(), handler: random.pick(['reply', 'reply', 'reply', 'fail', 'none']) };
    };
    const sleep = (): Step => ({ type: 'sleep', ms: random.pick([0, 3, 25]) });
    const crash = tell([{ type: 'crash' }]);
    const choices: readonly (readonly [weight: number, steps: () => Script])[] = [
      [30, () => [tell()]],
      [30, () => [ask()]],
      [8, () => [{ type: 'send', to, script: script(), payload }]],
      [8, () => [{ type: 'stream', to, count: random.pick([1, 5, 100]) }]],
      [14, () => [{ type: 'watch', to }, sleep(), random.pick([tell, ask])()]],
      [8, () => [sleep()]],
      [2, () => [...(random.chance(0.5) ? [crash] : [tell(), tell([])]), { type: 'stop', to }]],
      [2, () => [crash, sleep(), crash, sleep(), crash, sleep(), crash]],
      [8, () => this.#respawn(self)],
      [self === program ? 0 : 4, () => [{ type: 'timer', ms: 10, script: this.script(self, depth + 1, to) }]],
      [self === program ? 0 : 1, () => [{ type: 'write' }]],
    ];
    let rest = random.fraction() * choices.reduce((sum, [weight]) => sum + weight, 0);
    return choices.find(([weight]) => (rest -= weight) < 0)?.[1]() ?? [];
  }

  /** Spawns a child, or a top-level actor for the program, mostly after it has ended the one that had the name. */
  #respawn(self: string): Script {
    const random = this.#random;
    const own = this.#paths.filter((path) => (parentOf(path) ?? program) === self);
    if (own.length === 0) return [];
    const to = random.pick(own);
    const quit: Step = { type: 'ask', to, script: [{ type: 'quit' }], handler: 'reply' };
    const before = random.pick<Script>([[], [quit], [{ type: 'stop', to }]]);
    return [...before, { type: 'spawn', to, thread: random.pick(threads) }];
  }
}
