/**
 * Runs the checks of `threemaster demo`, and prints and collects their results. A check that fails or throws does not
 * stop the others.
 */
import { availableParallelism, loadavg } from 'node:os';

export interface DemoCheck {
  readonly name: string;
  readonly ok: boolean;
  readonly detail: string;
}

/** With a load average above this for each CPU, a timeout says little about the cluster. */
const busyLoad = 2;
const detailMax = 300;

/** What a check has found if it is not met. */
export class NotMetError extends Error {}

export class Checks {
  readonly all: DemoCheck[] = [];
  readonly #print: (line: string) => void;

  constructor(print: (line: string) => void) {
    this.#print = print;
  }

  get ok(): boolean {
    return this.all.every(({ ok }) => ok);
  }

  /** Makes a check. `find` resolves with what it has found, or rejects if the check fails. */
  async make(name: string, find: () => Promise<string>): Promise<void> {
    try {
      const detail = await find();
      this.all.push({ name, ok: true, detail });
      this.#print(`ok   ${name}: ${detail}`);
    } catch (error) {
      this.fail(name, error as Error);
    }
  }

  fail(name: string, { message }: Error): void {
    const detail = message.length > detailMax ? `${message.slice(0, detailMax)}...` : message;
    this.all.push({ name, ok: false, detail });
    this.#print(`FAIL ${name}: ${detail}`);
  }
}

/** Returns a line that says how busy this machine is, or null if it is not. */
export function busyMachine(): string | null {
  const [load = 0] = loadavg();
  const processors = availableParallelism();
  if (load <= busyLoad * processors) return null;
  return `This machine is busy: ${load.toFixed(0)} threads compete for ${processors} CPUs. Close other programs, and try again.`;
}
