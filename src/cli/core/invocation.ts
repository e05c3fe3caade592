/**
 * The result of parsing the command line: an `Invocation` names one command of the CLI, with its arguments.
 * command-line.ts produces it, and ../run-command.ts runs it.
 */

import { type RecoveryOptions } from '../../cluster/reports/core/recovery-report.ts';
import type { StandbyRequest } from '../standby/core/standby-command.ts';
import type { ControlCommand, PlainCommand } from './control.ts';
import type { DemoRequest } from './demo-command.ts';
import type { ImageRequest } from './image-commands.ts';
import type { LabRequest } from './lab-commands.ts';
import type { LockRequest } from './lock-command.ts';
import type { OutputFormat } from './output-format.ts';
import type { StartRequest } from './start-request.ts';

/** The arguments of `threemaster push`. */
export interface PushRequest {
  /** The name of the image. Without a registry in the name, the image goes to the registry of the cluster. */
  readonly image: string;
  readonly directory: string;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly workingDirectory: string;
}

/** The arguments of `threemaster faults run`. */
export interface FaultsRequest {
  /** The path of a plan, or the name of a built-in plan. */
  readonly plan: string;
  /** Null for the seed in the plan. */
  readonly seed: number | null;
}

/** The arguments of `threemaster logs`. */
export interface LogsRequest {
  /** Only lines of this member, or of this part of one. Null for all. */
  readonly member: string | null;
  /** Continue with new lines until the cluster ends. */
  readonly follow: boolean;
  /** The number of last lines. Null for all. */
  readonly tail: number | null;
}

/** Prints the folder with the programs that envtest starts. */
export interface EnvtestInvocation {
  readonly type: 'envtest';
  /** As the user typed it, or `latest`. */
  readonly kubernetesVersion: string;
  /** The folder in which setup-envtest would keep the programs. Null: they are in the home folder. */
  readonly binDir: string | null;
  readonly output: OutputFormat;
}

/** A parsed command line. Commands with a `name` apply to the cluster of that name. */
export type Invocation =
  | ({ readonly type: 'demo' } & DemoRequest)
  | { readonly type: 'playground'; readonly file: string | null }
  | {
      readonly type: 'start';
      readonly name: string;
      readonly output: OutputFormat;
      readonly isDetached: boolean;
      /** `name` is only the default, which the config file can replace. */
      readonly isUnnamed?: true;
      readonly request: StartRequest;
    }
  /** The command of the detached process. It gets its options from its parent. */
  | { readonly type: 'serve' }
  | {
      readonly type: 'control';
      readonly name: string;
      readonly output: OutputFormat;
      readonly command: Exclude<PlainCommand, { readonly type: 'recover' }>;
    }
  /** Makes a new cluster of a survivor. `dataDirectory` is null for the cluster of that name. */
  | {
      readonly type: 'recover';
      readonly options: RecoveryOptions;
      readonly name: string;
      readonly output: OutputFormat;
      readonly dataDirectory: string | null;
    }
  /** Prints the status again whenever it changes. */
  | { readonly type: 'watchStatus'; readonly name: string; readonly output: OutputFormat }
  | { readonly type: 'push'; readonly name: string; readonly output: OutputFormat; readonly request: PushRequest }
  | { readonly type: 'image'; readonly name: string; readonly output: OutputFormat; readonly request: ImageRequest }
  | {
      readonly type: 'runFaults';
      readonly name: string;
      readonly output: OutputFormat;
      readonly request: FaultsRequest;
    }
  | {
      readonly type: 'injectFault';
      readonly name: string;
      readonly output: OutputFormat;
      readonly command: Extract<ControlCommand, { readonly type: 'injectFault' }>;
    }
  | { readonly type: 'listFaults' | 'listFaultKinds'; readonly output: OutputFormat }
  /** Prints what the members of a detached cluster have reported. */
  | { readonly type: 'logs'; readonly name: string; readonly output: OutputFormat; readonly request: LogsRequest }
  /** Prints the script with which a shell completes commands. */
  | { readonly type: 'completion'; readonly shell: string }
  /** Prints what can follow the words of an unfinished command. The script of `completion` calls this. */
  | { readonly type: 'complete'; readonly words: readonly string[] }
  /** Makes a data directory from a snapshot of an etcd. */
  | {
      readonly type: 'restoreSnapshot';
      readonly output: OutputFormat;
      readonly path: string;
      readonly dataDirectory: string;
      readonly masters: number;
      readonly prefix: string;
    }
  | { readonly type: 'lock'; readonly name: string; readonly request: LockRequest }
  | { readonly type: 'delete'; readonly name: string; readonly output: OutputFormat }
  | { readonly type: 'list'; readonly output: OutputFormat }
  | EnvtestInvocation
  /** Shows, starts or ends the processes that wait in the background. */
  | { readonly type: 'prewarm'; readonly output: OutputFormat; readonly request: StandbyRequest }
  | { readonly type: 'lab'; readonly request: LabRequest }
  /** Prints a string and exits with the exit code. */
  | { readonly type: 'print'; readonly text: string; readonly exitCode: number };
