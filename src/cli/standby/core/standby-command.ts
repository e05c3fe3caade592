/**
 * Declares the command `threemaster prewarm`, and formats its output. It manages the standby processes, which wait in
 * the background with warm code so that the next cluster starts sooner.
 */
import { Argument, type Command } from 'commander';
import type { OutputFormat } from '../../core/output-format.ts';

export type StandbyRequest = 'status' | 'on' | 'off';

/** A process that waits in the background. */
export interface WaitingSummary {
  readonly pid: number;
  /** `start`: it waits for `start` or `demo`. */
  readonly purpose: 'start' | 'envtest';
  /** `different`: a command from here cannot use it, because it has another build, other limits or the like. */
  readonly state: 'warming' | 'ready' | 'different';
  /** The time after which it ends by itself. */
  readonly leftMs: number;
}

export interface StandbySummary {
  readonly on: boolean;
  readonly processes: readonly WaitingSummary[];
}

export function addStandby(command: Command, take: (request: StandbyRequest, output: OutputFormat) => void): void {
  command
    .description('keep a prewarmed process in the background, so that `start` and `demo` are ready sooner')
    .addArgument(
      new Argument('[action]', 'on starts a standby process, off stops all of them, status lists them')
        .choices(['status', 'on', 'off'])
        .default('status'),
    )
    .allowExcessArguments(false)
    .action((request: StandbyRequest, { output }: { readonly output: OutputFormat }) => take(request, output));
}

const purposeTexts = { start: 'the next start', envtest: 'the next test with envtest' } as const;
const stateTexts = {
  warming: 'is warming up for',
  ready: 'waits for',
  different: 'has a different build or settings than this CLI, and waits for',
} as const;

export function standbyReport({ on, processes }: StandbySummary): string {
  const lines = processes.map(({ pid, purpose, state, leftMs }) => {
    const minutes = Math.max(1, Math.ceil(leftMs / 60_000));
    return `process ${pid} ${stateTexts[state]} ${purposeTexts[purpose]}; it exits within ${minutes} min`;
  });
  return [`prewarm is ${on ? 'on' : 'off'}`, ...(lines.length === 0 ? ['no standby process is running'] : lines)].join(
    '\n',
  );
}
