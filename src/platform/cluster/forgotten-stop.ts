/**
 * Prints a hint, once per process, if only clusters keep the process running: the program has no open call or
 * subscription, and no timer, socket, message port or child process of its own. It has then probably forgotten `stop`.
 * This only observes, so a program that keeps its cluster up on purpose keeps running.
 */
import { Socket } from 'node:net';
import { isMainThread } from 'node:worker_threads';
import { clearInterval, setInterval } from '../../waiting/real-timers.ts';

interface WatchedCluster {
  /** Returns the time since the program last had an open call or subscription. */
  unusedMs(): number;
  /** Returns the resources of the cluster itself, as `process.getActiveResourcesInfo` names them. */
  resources(): readonly string[];
}

const hint =
  'threemaster: only a running cluster keeps this process alive. To let it exit, call `await cluster.stop()`; to end it now, press Ctrl-C.';

const checkMs = 1_000;
/** Node.js does not list all work, such as compression on its thread pool, so one check is not enough. */
const idleChecksMin = 3;
const streamTypes: ReadonlySet<string> = new Set(['PipeWrap', 'TTYWrap']);

class ForgottenStop {
  readonly #clusters = new Set<WatchedCluster>();
  #timer: NodeJS.Timeout | undefined;
  #idleChecks = 0;
  #hasHinted = false;

  /** Watches a cluster until the returned function is called. */
  watch(cluster: WatchedCluster): () => void {
    // Another thread cannot know what the rest of the program does.
    if (this.#hasHinted || !isMainThread) return () => {};
    if (this.#clusters.size === 0) this.#timer = setInterval(() => this.#check(), checkMs).unref();
    this.#clusters.add(cluster);
    this.#idleChecks = 0;
    return () => {
      this.#clusters.delete(cluster);
      if (this.#clusters.size === 0) clearInterval(this.#timer);
    };
  }

  #check(): void {
    this.#idleChecks = isProgramIdle([...this.#clusters]) ? this.#idleChecks + 1 : 0;
    if (this.#idleChecks < idleChecksMin) return;
    this.#hasHinted = true;
    clearInterval(this.#timer);
    // Unlike a write to the stream, this does not crash the program if nobody reads its output any more.
    console.error(hint);
  }
}

export const forgottenStop = new ForgottenStop();

function isProgramIdle(clusters: readonly WatchedCluster[]): boolean {
  if (clusters.some((cluster) => cluster.unusedMs() < checkMs)) return false;
  const own = clusters.flatMap((cluster) => cluster.resources());
  const others = without(process.getActiveResourcesInfo(), own);
  return others.every((type) => streamTypes.has(type)) && !hasActiveStream();
}

/**
 * Returns whether a pipe or terminal keeps the process running. Node.js lists stdin, stdout and stderr as active
 * resources as soon as they exist, so they are not counted, except for stdin while the program reads it.
 */
function hasActiveStream(): boolean {
  const listed = (): number => process.getActiveResourcesInfo().filter((type) => streamTypes.has(type)).length;
  const outputs = [process.stdout, process.stderr].filter((stream) => stream instanceof Socket).length;
  if (listed() <= outputs) return false;
  // The first access to `process.stdin` creates that stream, so it is only touched if the counts above require it.
  const { stdin } = process;
  const isReading = stdin.readableFlowing === true || stdin.listenerCount('readable') > 0;
  return listed() > outputs + (stdin instanceof Socket && !isReading ? 1 : 0);
}

/** Removes one of `all` for each of `some`. */
function without(all: readonly string[], some: readonly string[]): readonly string[] {
  const rest = [...all];
  for (const type of some) if (rest.includes(type)) rest.splice(rest.indexOf(type), 1);
  return rest;
}
