/**
 * Hand-written race conditions that are mixed into the random test cases of the stress workload `actors`. Each combines
 * a script, faults and thread placements that meet at one actor, which independent random draws would seldom do.
 */
import type { Random } from '../../../../base/random.ts';
import type { FaultStep } from '../../../../cluster/faults/core/plan.ts';
import type { Script, Step } from './script.ts';

interface Race {
  /** For the program. */
  readonly script: Script;
  readonly faults: readonly FaultStep[];
  /** By path. They replace the drawn ones. */
  readonly placements?: Readonly<Record<string, { readonly thread: string | null }>>;
}

/** More than the window of a link. */
const floodCount = 8_300;

const tell = (to: string, ...script: Script): Step => ({ type: 'tell', to, script, payload: 0 });
const sleep = (ms: number): Step => ({ type: 'sleep', ms });
const lastTells = (from: string, to: string, count: number): Step =>
  tell(from, { type: 'flood', to, count }, { type: 'quit' });
const delay = (from: string, to: string): FaultStep => ({
  delay: `actor ${from}`,
  to: `actor ${to}`,
  by: '30ms',
  for: '15ms',
});

/** `roots` are the top-level actors among `paths`. */
export function drawRace(paths: readonly string[], roots: readonly string[], random: Random): Race {
  const [one = '', other = ''] = random.shuffle(paths);
  const [root = '', otherRoot = ''] = random.shuffle(roots);
  if (random.chance(0.1)) return stopWhileKilled(one, other);
  if (random.chance(0.1)) return overdueTell(one, other);
  if (random.chance(0.1)) return pausedReceiver(root, otherRoot, random.chance(0.1) ? floodCount : 1);
  if (random.chance(0.1)) return movedSender(root, otherRoot);
  if (random.chance(0.2)) return earlyRequests(paths);
  return random.chance(0.02) ? watchedFlood(one, other) : { script: [], faults: [] };
}

function stopWhileKilled(killed: string, stopper: string): Race {
  return {
    script: [sleep(30), tell(stopper, { type: 'stop', to: killed })],
    faults: [{ kill: `actor ${killed}`, at: '20ms', for: '50ms' }],
  };
}

/** A delayed tell is overdue when its sender resumes and sends the next one. */
function overdueTell(sender: string, receiver: string): Race {
  return {
    script: [sleep(5), tell(sender, tell(receiver)), sleep(20), tell(sender, tell(receiver))],
    faults: [delay(sender, receiver), { pause: `actor ${sender}`, at: '20ms', for: '30ms' }],
  };
}

/** The thread of the sender ends while that of the receiver is paused. */
function pausedReceiver(sender: string, receiver: string, count: number): Race {
  return {
    script: [sleep(5), lastTells(sender, receiver, count)],
    faults: [delay(sender, receiver), { pause: `actor ${receiver}`, for: '100ms' }],
    placements: { [sender]: { thread: null }, [receiver]: { thread: null } },
  };
}

/** A watched actor is spawned again on another thread while its last tell is still delayed. */
function movedSender(sender: string, watcher: string): Race {
  return {
    script: [
      tell(watcher, { type: 'watch', to: sender }),
      sleep(5),
      tell(sender, tell(watcher)),
      { type: 'stop', to: sender },
      { type: 'spawn', to: sender, thread: 'two' },
    ],
    faults: [delay(sender, watcher)],
    placements: { [sender]: { thread: 'one' }, [watcher]: { thread: 'one' } },
  };
}

/** A request can reach the thread of a child before its parent's order to spawn it. */
function earlyRequests(paths: readonly string[]): Race {
  return { script: paths.map((to) => ({ type: 'stream', to, count: 1 })), faults: [] };
}

/** The status `terminated` follows tells that wait for credit. */
function watchedFlood(sender: string, watcher: string): Race {
  const script = [tell(watcher, { type: 'watch', to: sender }, sleep(5), lastTells(sender, watcher, floodCount))];
  return { script, faults: [] };
}
