/**
 * The messages between a CLI command and the standby process (see `threemaster prewarm`) that runs the cluster on its
 * behalf.
 */

import { Channel } from '../waiting/channel.ts';
import type { Variables } from './core/fingerprint.ts';

/** A command as the user has typed it. */
export interface Call {
  /** `process.argv` of the command. */
  readonly argv: readonly string[];
  readonly folder: string;
  readonly variables: Variables;
}

export interface Output {
  readonly stream: 'stdout' | 'stderr';
  /** One character for each byte. */
  readonly bytes: string;
}

export type ToCommand =
  /** The title that the command's own process would have had. */
  | { readonly type: 'title'; readonly title: string }
  | ({ readonly type: 'output' } & Output)
  /** From now on, the cluster does not end with the command. */
  | { readonly type: 'detached'; readonly logPath: string }
  /** The last output of `start --detach`: the cluster is ready, or its start has failed. */
  | ({ readonly type: 'done'; readonly exitCode: number } & Output)
  /** The process is ending. */
  | { readonly type: 'exit'; readonly exitCode: number };

export type CommandChannel = Channel<never, ToCommand>;
