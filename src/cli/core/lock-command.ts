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
  add('lock', 'acquire a distributed lock, run a command while holding it, and exit with its exit code')
    .usage('[options] <lock> -- <command...>')
    .argument('<lock>', 'name of the lock')
    .argument('<command...>', 'a program and its arguments')
    .option('--try', 'exit with 1 immediately if the lock is already held', false)
    .option(
      '--ttl <seconds>',
      'the lease TTL: how long the lock remains held if this process is killed',
      wholeNumber(1, 86_400),
      ttlSecondsDefault,
    )
    .action((lock: string, command: string[], options: Common & { try: boolean; ttl: number }) =>
      take(options, { lock, command, ttlSeconds: options.ttl, waits: !options.try }),
    );
}
