/**
 * Runs the commands of a transcript. A line has calls, separated by `;`, which have returned before the next line.
 * `given CALLS` begins again with a volume on which these calls are durable. The other commands change nothing, and
 * list the distinct outcomes of many seeds:
 *
 * - `power`: the machine loses its power now. An outcome that only came with a loss that ext4 prevents is marked.
 * - `power during CALLS` and `kill during CALLS`: the machine or the process dies at any moment of these calls.
 * - `losses`: what the reports of `power` say.
 */
import { Bench } from './bench.ts';

export class Transcript {
  #history: string[] = [];

  /** Carries out one command line and returns its output. */
  run(line: string): string {
    const [, command, calls = ''] = /^(given|power|kill|losses)(?: during)? ?(.*)/.exec(line) ?? [];
    if (command === 'power' || command === 'kill' || command === 'losses') return this.#outcomes(command, calls);
    if (command === 'given') this.#history = [];
    const bench = this.#replay(0);
    const lines = command === 'given' ? [calls, 'unmount'] : [line];
    const results = lines.flatMap((each) => {
      const returned = begin(bench, each);
      bench.advance();
      return returned;
    });
    this.#history.push(...lines);
    return [...results.filter(Boolean), bench.describe()].join('\n');
  }

  #outcomes(command: string, calls: string): string {
    const onExt4 = new Map<string, boolean>();
    const add = (text: string, isPossible: boolean): unknown =>
      onExt4.set(text, isPossible || onExt4.get(text) === true);
    const seeds = command === 'kill' ? 20 : calls === '' ? 200 : 60;
    for (let seed = 1; seed <= seeds; seed += 1)
      for (let events = 0, hasMore = true; hasMore; events += 1) {
        const bench = this.#replay(seed);
        begin(bench, calls);
        hasMore = bench.advance(events);
        bench.kill();
        const losses = command === 'kill' ? [] : bench.losePower();
        const isPossible = losses.every(({ isPossibleOnExt4 }) => isPossibleOnExt4);
        if (command === 'losses') for (const { text, isPossibleOnExt4 } of losses) add(text, isPossibleOnExt4);
        else add(bench.describe(), isPossible);
      }
    const lines = [...onExt4].map(([text, isPossible]) => (isPossible ? text : `${text} (not on ext4)`));
    return lines.sort().join('\n') || '(none)';
  }

  #replay(seed: number): Bench {
    const bench = new Bench(seed);
    for (const line of this.#history) {
      begin(bench, line);
      bench.advance();
    }
    return bench;
  }
}

function begin(bench: Bench, calls: string): readonly string[] {
  return calls === '' ? [] : calls.split('; ').map((call) => bench.call(call));
}
