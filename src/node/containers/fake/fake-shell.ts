/**
 * The interface of the shell that fake containers use. A fake container runs no program, but a shell can predict the
 * output and the exit of its command with a dry run, and can run the commands of `exec`. The shell is optional
 * (../node-additions.ts); without one, fake containers ignore their commands.
 */
import type { WallMs } from '../../../base/brand.ts';
import { utf8 } from '../../../base/bytes.ts';
import type { ProgramUser } from '../../../kubernetes/ports/programs-port.ts';
import type {
  ContainerConfig,
  ExecRequest,
  SandboxConfig,
  SessionItem,
  VolumeContent,
} from '../../../kubernetes/protocol/runtime.ts';
import type { SessionProgram } from './session-program.ts';

export type Env = readonly { readonly name: string; readonly value: string }[];

export interface CommandEnvironment {
  readonly hostname: string;
  /** The working directory. */
  readonly folder: string;
  readonly user: ProgramUser;
  /** The time at which the command starts. Absent if it is unknown. */
  readonly startMs?: WallMs;
}

/** The result of a dry run. Unknown values are absent. */
export interface DryRun {
  /** Infinite if the container runs until it is stopped. */
  readonly runMs?: number;
  readonly exitCode?: number;
  readonly firstLines?: readonly string[];
  /** True if the last line has no line end. */
  readonly isLastLineOpen?: boolean;
  /** The part of the command that could not be simulated. */
  readonly remark?: string;
  /** Why the end of the command is unknown, if that is no fault of the command. */
  readonly unknown?: string;
}

export interface FakeShell {
  /** Predicts a command by running it without any time passing. */
  dryRun(words: readonly string[], env: Env, environment: CommandEnvironment): DryRun;
  /** Returns whether the command is a shell with a script in its arguments. */
  isScript(words: readonly string[]): boolean;
  /** Is called once for each node. */
  openNode(node: FakeNode): NodeShell;
}

export interface FakeNode {
  /** Returns the content of a pod's volume, or undefined if it does not exist. */
  readonly volume: (podUid: string, name: string) => VolumeContent | undefined;
  readonly wallMs: () => WallMs;
}

/** Runs the commands of `exec` and `attach` on one node, and keeps the files that they write. */
export interface NodeShell {
  run(container: ShellContainer, command: Pick<ExecRequest, 'command' | 'tty' | 'stdin'>): SessionProgram;
  onVolumeChanged(podUid: string, name: string): void;
  onVolumesRemoved(podUid: string): void;
  onContainerRemoved(id: string): void;
}

export interface ShellContainer {
  readonly id: string;
  readonly config: ContainerConfig;
  readonly sandbox: SandboxConfig;
}

const ignore = (): void => {};

/** Knows no command, like an image without a shell. */
export const noShell: FakeShell = {
  dryRun: () => ({}),
  isScript: () => false,
  openNode: () => ({ run: notFound, onVolumeChanged: ignore, onVolumesRemoved: ignore, onContainerRemoved: ignore }),
};

function notFound(): SessionProgram {
  const exit: SessionItem = { type: 'exited', exitCode: 127 };
  const output: SessionItem[] = [{ type: 'stderr', bytes: utf8('This container has no shell.\n') }];
  return { read: () => output.shift() ?? exit, wantsInput: false, write: ignore, dueAtMs: 0 };
}

/** Returns the result of a probe or hook from its dry run, or null if that result is unknown. */
export function outputOfRun({ runMs, exitCode, firstLines = [], isLastLineOpen = false }: DryRun): {
  readonly exitCode: number;
  readonly stdout: string;
  readonly durationMs: number;
} | null {
  if (runMs === undefined || exitCode === undefined) return null;
  const end = isLastLineOpen || firstLines.length === 0 ? '' : '\n';
  return { exitCode, stdout: firstLines.join('\n') + end, durationMs: runMs };
}
