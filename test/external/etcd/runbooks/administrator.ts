/** Types commands at a deployment, and records the outcome of each step under its name. */
import { execFile } from 'node:child_process';
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { must } from '../../../../src/base/assert.ts';
import type { Deploy, Deployment } from './deployments.ts';

interface Result {
  /** `ok`, or the exit code and the error. */
  readonly outcome: string;
  readonly output: string;
}

interface CommandOptions {
  /** The member that gets the command. Default: 0. */
  readonly at?: number;
  readonly input?: string;
}

interface StepOptions extends CommandOptions {
  /** The parts of the output that belong to the outcome. */
  readonly shows?: RegExp;
  /** Errors that pass by themselves. The command is retried until it has another outcome. */
  readonly passing?: RegExp;
}

/** etcd refuses changes until its members have been connected for five seconds. */
export const settling = { passing: /unhealthy cluster|in sync with leader/ };

export class Administrator implements AsyncDisposable {
  readonly outcomes = new Map<string, string>();
  readonly folder: string;
  readonly #deploy: Deploy;
  #deployment: Deployment | undefined;

  constructor(deploy: Deploy, folder: string) {
    this.#deploy = deploy;
    this.folder = folder;
  }

  get deployment(): Deployment {
    return must(this.#deployment, 'the members have started');
  }

  /** Starts three new members in the place of any others. */
  async start(data: { readonly snapshot?: string } = {}): Promise<void> {
    await this[Symbol.asyncDispose]();
    this.#deployment = await this.#deploy({ folder: await mkdtemp(join(this.folder, 'members-')), ...data });
  }

  /** Runs `etcdctl` without a record. */
  run(command: string, { at = 0, input }: CommandOptions = {}): Promise<Result> {
    const flags = [`--endpoints=${this.deployment.endpoint(at)}`, '--dial-timeout=60s', '--command-timeout=60s'];
    return this.#execute('etcdctl', [...flags, ...command.split(' ')], input);
  }

  /** Runs `etcdctl`, records the outcome, and resolves with the output. */
  async step(name: string, command: string, { shows, passing, ...options }: StepOptions = {}): Promise<string> {
    const { outcome, output } = await eventually(async () => {
      const result = await this.run(command, options);
      if (passing !== undefined) expect(result.outcome, name).not.toMatch(passing);
      return result;
    });
    this.record(
      name,
      shows === undefined || outcome !== 'ok' ? outcome : [...new Set(output.match(shows) ?? ['nothing'])].join(' '),
    );
    return output;
  }

  record(name: string, outcome: string): void {
    expect(this.outcomes.has(name), `a second step "${name}"`).toBe(false);
    this.outcomes.set(name, outcome);
  }

  /** Repeats a command until it succeeds with such an output, and resolves with the first group of the match. */
  until(command: string, pattern: RegExp, at = 0): Promise<string> {
    return eventually(async () => {
      const { outcome, output } = await this.run(command, { at });
      expect({ outcome, output }, command).toEqual({ outcome: 'ok', output: expect.stringMatching(pattern) });
      return pattern.exec(output)?.[1] ?? '';
    });
  }

  /** Records the user's keys at each of these members, as soon as the member can read. */
  async keys(name: string, members: readonly number[]): Promise<void> {
    for (const at of members) {
      const { kvs = [] } = JSON.parse(await this.until('get --prefix shop/ -w json', /(.+)/, at)) as {
        kvs?: { key: string; value?: string; version: number; lease?: number }[];
      };
      const keys = kvs.map(
        ({ key, value = '', version, lease }) => `${atob(key)}=${atob(value)} v${version}${lease ? ' leased' : ''}`,
      );
      expect(keys, name).not.toEqual([]);
      this.record(`${name}, at member ${at}`, keys.join(', '));
    }
  }

  /** Records what `curl` gets for `/health`. */
  async health(name: string, at = 0): Promise<void> {
    const url = `${this.deployment.endpoint(at)}/health`;
    const { output } = await this.#execute('curl', ['--silent', '--noproxy', '*', '--write-out', '%{http_code}', url]);
    this.record(name, `${output.slice(-3)} ${JSON.parse(output.slice(0, -3)).health}`);
  }

  id(member: number): Promise<string> {
    return this.until('endpoint status', /^\S+, (\w+),/, member);
  }

  /** Resolves with the one of these members that leads. */
  leader(members: readonly number[]): Promise<number> {
    return eventually(async () => {
      for (const at of members)
        if ((await this.run('endpoint status', { at })).output.includes(', true, false,')) return at;
      throw new Error('no member leads');
    });
  }

  /** Adds a member, starts it, and resolves with its id when the others list it as started. */
  async add(name: string, member: number, peerUrl: string, flags = ''): Promise<string> {
    const announcement = await this.step(name, `member add m${member} --peer-urls=${peerUrl}${flags}`, settling);
    await this.deployment.join?.(peerUrl, announcement);
    const id = await this.id(member);
    await this.until('member list', new RegExp(`^${id}, started`, 'm'));
    return id;
  }

  /** Records the numbers of voters and learners. */
  async members(name: string, at = 0): Promise<void> {
    // After a read, the member has applied all changes.
    await this.until('get shop/', /^/, at);
    const lines = (await this.run('member list', { at })).output.split('\n');
    const count = (isLearner: boolean): number => lines.filter((line) => line.endsWith(`, ${isLearner}`)).length;
    this.record(name, `voters: ${count(false)}, learners: ${count(true)}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#deployment?.stop();
    this.#deployment = undefined;
  }

  #execute(program: string, words: readonly string[], input = ''): Promise<Result> {
    // Variables such as ETCDCTL_ENDPOINTS must not reach the program.
    const options = { cwd: this.folder, env: { PATH: process.env['PATH'] }, timeout: 90_000 };
    return new Promise((resolve) => {
      const child = execFile(program, [...this.deployment.tlsFlags(), ...words], options, (error, output, errors) => {
        resolve({
          outcome: error === null ? 'ok' : `${error.code}: ${errorMessage(errors)}`,
          output: output.trim(),
        });
      });
      child.stdin?.on('error', () => {}).end(input);
    });
  }
}

/** Returns the error of `etcdctl` without the parts that differ from run to run. */
function errorMessage(errors: string): string {
  const message = /^Error: +(.*)/m.exec(errors)?.[1] ?? errors;
  // Client and server have the same deadline, and either can report it first.
  if (/deadline exceeded|request timed out/i.test(message)) return 'timeout';
  return message.replace(/rpc error: .*? desc = |etcdserver: /g, '').replace(/https?:[/\d.]+:\d+/g, 'URL');
}

function eventually<Value>(attempt: () => Promise<Value>): Promise<Value> {
  return vi.waitFor(attempt, { timeout: 60_000, interval: 200 });
}
