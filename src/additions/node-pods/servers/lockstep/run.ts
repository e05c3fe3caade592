/**
 * Runs a real program, such as PostgreSQL or Redis, as the program of a container. It connects a `LockstepProcess`,
 * which receives the program's system calls, to the sockets, files and timers of that container, which are simulated or
 * real.
 */
import type { SocketAddress } from '../../../../kubernetes/ports/routes.ts';
import { childEnders } from '../../../../platform/system/thread-exit.ts';
import type { EndlessWorkError } from '../errors.ts';
import type { ToolCall } from '../server.ts';
import type { Command } from './channel.ts';
import { LockstepProcess, type Outcome, type ServerClock } from './lockstep-process.ts';
import { PodFiles } from './pod-files.ts';
import { RelayedSocket, type RelayOptions, relayOf } from './relay.ts';

export interface Program extends Command, Pick<RelayOptions, 'screen' | 'upgrade' | 'hidesClients'> {
  /** The path in the container that the program sees in place of its `folder`. */
  readonly folderInPod?: string;
  /** Null for a client, which ends at once when it is asked to stop. */
  readonly stopSignal: NodeJS.Signals | null;
  /** Finds the parts of its log that belong into a trace. */
  readonly tracedLog?: RegExp;
  /** Gets the remarks of its hooks. `clientOf` returns the peer of the first connection that a process has. */
  readonly onRemark?: (text: string, pid: number, clientOf: (pid: number) => SocketAddress | undefined) => void;
  readonly endless: (work: string) => EndlessWorkError;
}

const strangerWarning =
  'WARNING:  a connection was refused, because it is not known to be from the user of the cluster\n';

/** Resolves with the exit code. Rejects with ServerError if the program cannot start, or had to be stopped. */
export async function runInLockstep(call: ToolCall, program: Program): Promise<number> {
  const { simulation, output } = call;
  const { stopSignal, tracedLog, onRemark, screen, upgrade, hidesClients } = program;
  const { promise: ended, resolve: end } = Promise.withResolvers<Outcome>();
  const alarm = new Alarm(() => process.tick());
  const clientOf = (pid: number): SocketAddress | undefined =>
    process.handles.of(pid).flatMap((each) => (each instanceof RelayedSocket && each.remote) || [])[0];
  const onStranger = simulation === null ? () => output('stderr', strangerWarning) : null;
  const process: LockstepProcess = new LockstepProcess({
    ...program,
    seed: call.seed,
    input: call.input,
    hasRealTime: simulation === null,
    hasRealChance: simulation === null,
    now: processClock(),
    network: relayOf({ address: call.address, screen, upgrade, hidesClients, onStranger }),
    files: new PodFiles(call, program.folderInPod),
    output(stream, bytes) {
      output(stream, bytes);
      if (tracedLog && simulation) for (const [line] of String(bytes).matchAll(tracedLog)) simulation.note('log', line);
    },
    onRemark: onRemark && ((text, pid) => onRemark(text, pid, clientOf)),
    onRefusal: refusalReporter(call),
    onIdle: (wakeMs) => alarm.set(wakeMs),
    onEnd: (outcome) => end(outcome),
  });
  const close = (): void => {
    alarm.clear();
    process.handles.closeAll();
  };
  const endOnThread = async (): Promise<void> => {
    process.kill();
    // The thread of a shell goes on after one of its commands.
    close();
    await process.gone();
    childEnders.delete(endOnThread);
  };
  if (simulation === null) childEnders.add(endOnThread);
  call.atEnd(() => (simulation === null ? void endOnThread() : process.kill()));
  if (stopSignal !== null) void call.stopping().then(() => process.signal(stopSignal));
  process.start();
  const outcome = await ended;
  close();
  if (simulation === null) await process.gone();
  if (outcome.type === 'exited') return outcome.exitCode;
  throw outcome.type === 'stuck' ? program.endless(outcome.work) : outcome.error;
}

function refusalReporter({ tool, output, simulation }: ToolCall): (what: string) => void {
  const reported = new Set<string>();
  return (what) => {
    if (reported.has(what)) return;
    reported.add(what);
    const text = `${tool} needs ${what}, which a server in lockstep cannot have: that call has failed here, but may not on a real machine`;
    output('stderr', `WARNING:  ${text}\n`);
    simulation?.warn(text);
  };
}

/** Its timer is only moved to an earlier time, because that is rare. One that is early does not wake the program. */
class Alarm {
  readonly #ring: () => void;
  #timer: NodeJS.Timeout | undefined;
  #atMs = Infinity;
  #wantedMs = Infinity;

  constructor(ring: () => void) {
    this.#ring = () => {
      this.#atMs = Infinity;
      if (this.#wantedMs > performance.now()) this.set(this.#wantedMs);
      else ring();
    };
  }

  set(atMs: number): void {
    this.#wantedMs = atMs;
    if (atMs >= this.#atMs) return;
    this.clear();
    this.#atMs = atMs;
    const delayMsMax = 2 ** 31 - 1;
    this.#timer = setTimeout(this.#ring, Math.min(delayMsMax, Math.max(1, Math.ceil(atMs - performance.now()))));
  }

  clear(): void {
    clearTimeout(this.#timer);
  }
}

/** Returns the clock of this process. `Date.now` has no fractions, so the wall time only follows its jumps. */
function processClock(): () => ServerClock {
  let offsetMs = Date.now() - performance.now();
  return () => {
    const monotonicMs = performance.now();
    const measuredMs = Date.now() - monotonicMs;
    if (Math.abs(measuredMs - offsetMs) > 2) offsetMs = measuredMs;
    return { monotonicMs, wallMs: monotonicMs + offsetMs };
  };
}
