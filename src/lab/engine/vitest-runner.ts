/**
 * Lets `threemaster lab replay` rerun a failure of a `fuzzTest`. Only Vitest can load the test file with its plugins
 * and mocks, so this starts Vitest as a child process and sends it the trials (the individual test runs) over a socket.
 * `vitest-link.ts` is the other side.
 */
import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { startProgram } from '../../platform/system/processes.ts';
import type { Attempt } from '../common/attempt.ts';
import { FailureFileError } from './core/failure.ts';
import { replayVariable, type VitestTest } from './core/trial.ts';
import type { RecordedTrial, TrialRunner, TrialTask } from './recorded-trial.ts';
import { rethrowTyped } from './trial-pool.ts';
import { lineOf, parseLine } from './vitest-link.ts';

interface Link {
  readonly socket: Socket;
  readonly lines: AsyncIterator<string>;
}

/** How much of the output of Vitest an error shows. */
const outputMax = 3_000;

export class VitestRunner implements TrialRunner, Disposable {
  readonly threads = 1;
  readonly #test: VitestTest;
  #link: Promise<Link> | undefined;
  #running = 0;
  #output = '';

  constructor(test: VitestTest) {
    this.#test = test;
  }

  /** Rejects with the error of the test, and with FailureFileError if Vitest does not run it. */
  async run(task: TrialTask): Promise<RecordedTrial> {
    const { socket, lines } = await (this.#link ??= this.#open());
    this.#running += 1;
    socket.ref().write(lineOf(task));
    const reply = await lines.next();
    this.#running -= 1;
    // Vitest ends with the connection, so it need not keep this process alive.
    if (this.#running === 0) socket.unref();
    if (reply.done === true) throw this.#failure('Vitest has ended during a run of');
    const outcome = parseLine<Attempt<RecordedTrial>>(reply.value);
    return outcome.type === 'done' ? outcome.value : rethrowTyped(outcome.error);
  }

  [Symbol.dispose](): void {
    void this.#link?.then(({ socket }) => socket.destroy()).catch(() => {});
  }

  async #open(): Promise<Link> {
    const token = randomUUID();
    const server = createServer();
    const linked = new Promise<Link>((resolve) =>
      server.on('connection', async (socket) => {
        const lines = linesOf(socket.unref());
        if ((await lines.next()).value === token) resolve({ socket, lines });
        else socket.destroy();
      }),
    );
    try {
      await once(server.listen(0, '127.0.0.1'), 'listening');
      const vitest = this.#start(`${(server.address() as AddressInfo).port} ${token}`);
      const link = await Promise.race([linked, once(vitest, 'close').then(() => null)]);
      if (link === null)
        throw this.#failure('Vitest did not run', 'If the test has another name now, run it with Vitest.');
      for (const handle of [vitest, vitest.stdout as Socket, vitest.stderr as Socket]) handle.unref();
      return link;
    } finally {
      server.close();
    }
  }

  #start(address: string): ChildProcess {
    const { file, titles, cwd } = this.#test;
    const name = titles.map(titlePattern).join('(?: | > )');
    const flags = [`--testNamePattern=^ ?${name}$`, '--reporter=dot', '--coverage.enabled=false', '--retry=0'];
    const vitest = startProgram([process.execPath, vitestFor(file), 'run', file, ...flags], {
      cwd,
      env: { ...process.env, NO_COLOR: '1', [replayVariable]: address },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const stream of [vitest.stdout, vitest.stderr])
      stream?.setEncoding('utf8').on('data', (text) => (this.#output = (this.#output + text).slice(-outputMax)));
    return vitest;
  }

  #failure(what: string, remedy = ''): FailureFileError {
    const { file, titles } = this.#test;
    const head = `${what} the test "${titles.join(' > ')}" of ${file}. ${remedy}`.trim();
    return new FailureFileError(`${head}\n${this.#output.trim()}`);
  }
}

/** Returns the regular expression with which Vitest finds a title. */
export function titlePattern(title: string): string {
  return title.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
}

/** The lines end with the connection, whether it is closed or reset. */
function linesOf(socket: Socket): AsyncIterator<string> {
  const reader = createInterface({ input: socket });
  socket.prependListener('error', () => reader.close()).on('error', () => {});
  return reader[Symbol.asyncIterator]();
}

function vitestFor(file: string): string {
  try {
    return join(dirname(createRequire(file).resolve('vitest/package.json')), 'vitest.mjs');
  } catch {
    throw new FailureFileError(`the failure is from ${file}, which cannot import vitest: install it with npm install`);
  }
}
