/** The messages between a command and the waiting process that runs its cluster. */
import type { Socket } from 'node:net';
import type { Variables } from '../../../src/tools/cli/standby/fingerprint.ts';
import { sendLine } from '../json-lines.ts';

/** A command as the user has typed it. */
export interface Call {
  /** `process.argv` of the command. */
  readonly argv: readonly string[];
  readonly folder: string;
  readonly variables: Variables;
}

export type FromCommand =
  | ({ readonly type: 'offer' } & Call)
  /** The process does nothing before this, because a command that has waited too long starts the cluster itself. */
  | { readonly type: 'begin' };

export interface Output {
  readonly stream: 'stdout' | 'stderr';
  /** One character for each byte. */
  readonly bytes: string;
}

export type ToCommand =
  /** The process belongs to this command. `title` is the title of the command's process, if it changes. */
  | { readonly type: 'accepted'; readonly title: string | null }
  | ({ readonly type: 'output' } & Output)
  /** From now on, the cluster does not end with the command. */
  | { readonly type: 'detached'; readonly logPath: string }
  /** The last output of `start --detach`: the cluster is ready, or its start has failed. */
  | ({ readonly type: 'done'; readonly exitCode: number } & Output)
  /** The process is ending. */
  | { readonly type: 'exit'; readonly exitCode: number };

export const send: (socket: Socket, message: FromCommand | ToCommand) => void = sendLine;
