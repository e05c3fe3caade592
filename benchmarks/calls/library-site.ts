/** The cluster of a scene that calls the built library. */
import { lastValueFrom, type Observable, take } from 'rxjs';
import { must } from '../../src/base/assert.ts';
import type { Cluster, ClusterOptions } from '../../src/index.ts';
import { atOnce, type Input, inTurn, type Scene, type Site, type Step } from './scene.ts';

export class LibrarySite implements Site {
  readonly pids: readonly number[] = [];
  readonly input: Input;
  #cluster: Cluster | undefined;

  constructor(input: Input) {
    this.input = input;
  }

  get cluster(): Cluster {
    return must(this.#cluster, 'the first step of a scene starts its cluster');
  }

  async start(options: ClusterOptions): Promise<void> {
    const built = await import('../actors/subject.ts');
    const simulated = this.input.mode === 'simulated' && { simulated: { seed: 1 } };
    this.#cluster = await built.Cluster.start({ masters: 1, nodes: 0, ...options, ...simulated });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster?.stop();
  }
}

export type LibraryStep = Step<LibrarySite>;

export function scene(unit: string, size: number, steps: readonly LibraryStep[]): Scene<LibrarySite> {
  return { unit, size, open: (input) => new LibrarySite(input), steps };
}

type Call<Argument> = (cluster: Cluster, argument: Argument) => unknown;

/** Makes one call. */
export function once(call: Call<Input>): LibraryStep[1] {
  return ({ cluster, input }) => call(cluster, input);
}

/** Makes a call for each name, one after the other. */
export function each(call: Call<string>): LibraryStep[1] {
  return ({ cluster, input }) => inTurn(input.names, (name) => call(cluster, name));
}

/** Makes a call for each name, all at once. */
export function all(call: Call<string>): LibraryStep[1] {
  return ({ cluster, input }) => atOnce(input.names, (name) => call(cluster, name));
}

/** Resolves when the stream has emitted `count` items. */
export function taken(items$: Observable<unknown>, count: number): Promise<unknown> {
  return lastValueFrom(items$.pipe(take(count)));
}
