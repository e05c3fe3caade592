/** The messages between a command and the waiting process that runs its cluster. */
import type { Socket } from 'node:net';
import type { Variables } from '../../../src/tools/cli/standby/likeness.ts';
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

export type ToCommand =
  /** The process belongs to this command. `title` is the title of the command's process, if it changes. */
  | { readonly type: 'accepted'; readonly title: string | null }
  /** `bytes` has one character for each byte. */
  | { readonly type: 'output'; readonly stream: 'stdout' | 'stderr'; readonly bytes: string }
  /** From now on, the cluster does not end with the command. */
  | { readonly type: 'detached'; readonly logPath: string }
  /** The detached cluster is ready, or its start has failed. */
  | { readonly type: 'done'; readonly exitCode: number }
  /** The process is ending. */
  | { readonly type: 'exit'; readonly exitCode: number };

export const send: (socket: Socket, message: FromCommand | ToCommand) => void = sendLine;
