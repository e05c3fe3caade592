/** `threemaster lock`: runs a command while it holds a lock of a cluster. */

import type { AddCommand, Common } from './member-commands.ts';
import { wholeNumber } from './option-flags.ts';

/** The arguments of `threemaster lock`. */
export interface LockRequest {
  readonly lock: string;
  /** A program and its arguments. */
  readonly command: readonly string[];
  /** How long the lock stays taken after its holder has died. */
  readonly ttlSeconds: number;
  /** False to give up at once if the lock is taken. */
  readonly waits: boolean;
}

const ttlSecondsDefault = 10;

export function addLockCommand(add: AddCommand, take: (options: Common, request: LockRequest) => void): void {
  add('lock', 'wait for a lock of the cluster, run a command while holding the lock, and exit with its exit code')
    .usage('[options] <lock> -- <command...>')
    .argument('<lock>', 'name of the lock')
    .argument('<command...>', 'a program and its arguments')
    .option('--try', 'exit with 1 at once if the lock is taken', false)
    .option(
      '--ttl <seconds>',
      'how long the lock stays taken after this process was killed',
      wholeNumber(1, 86_400),
      ttlSecondsDefault,
    )
    .action((lock: string, command: string[], options: Common & { try: boolean; ttl: number }) =>
      take(options, { lock, command, ttlSeconds: options.ttl, waits: !options.try }),
    );
}
