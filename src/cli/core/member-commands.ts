/**
 * Declares the CLI commands that inject faults into the members (masters and nodes) of a running cluster or into the
 * network between them, and those that add and remove members.
 */
import type { Command } from 'commander';
import type { LinkDisturbance, PlainCommand } from './control.ts';
import { duration, probability } from './option-flags.ts';

/** The options of all commands for a cluster. */
export interface Common {
  readonly name: string;
  readonly output: 'text' | 'json';
}

export type AddCommand = (name: string, description: string) => Command;
export type TakeControl = (options: Common, command: Exclude<PlainCommand, { readonly type: 'recover' }>) => void;

const memberHelp =
  'a master, a node, a pod or any actor that `actors` lists: master-0, node-2, pod/db-0, master-0/apiserver';

/** Adds the commands for faults. */
export function addFaultCommands(add: AddCommand, take: TakeControl): void {
  add('kill', 'kill a master, a node or an actor until `restart`, or the containers of a pod, like kill -9')
    .argument('<member>', memberHelp)
    .action((member: string, options: Common) => take(options, { type: 'kill', member }));
  add('pause', 'pause a master, a node, a pod or an actor, like SIGSTOP')
    .argument('<member>', memberHelp)
    .option('--for <duration>', 'resume it after this time, such as 500ms, 5s or 1m', duration)
    .action((member: string, options: Common & { for?: number }) =>
      take(options, { type: 'pause', member, forMs: options.for ?? null }),
    );
  add('slow', 'throttle a master, a node or an actor, so that it runs for only part of each period')
    .argument('<member>', memberHelp)
    .option('--run <duration>', 'the time for which it runs in each period (default: 10ms)', duration)
    .option('--of <duration>', 'the length of a period (default: 100ms)', duration)
    .option('--for <duration>', 'resume it after this time, such as 500ms, 5s or 1m', duration)
    .action((member: string, options: Common & { run?: number; of?: number; for?: number }) => {
      const { run: runMs = 10, of: ofMs = 100, for: forMs = null } = options;
      take(options, { type: 'slow', member, runMs, ofMs, forMs });
    });
  add('resume', 'resume a paused or slowed master, node, pod or actor')
    .argument('<member>', memberHelp)
    .action((member: string, options: Common) => take(options, { type: 'resume', member }));
  add('restart', 'restart a master, a node or an actor, killing it first if it is running')
    .argument('<member>', memberHelp)
    .action((member: string, options: Common) => take(options, { type: 'restart', member }));
  add('partition', 'disconnect groups of members from each other, or a single group from all others')
    .argument('<groups...>', 'members separated by commas, groups by spaces: master-0,node-0 master-1,master-2')
    .action((groups: string[], options: Common) =>
      take(options, { type: 'partition', groups: groups.map((group) => group.split(',').filter(Boolean)) }),
    );
  addDisturb(add, take);
  add('heal', 'end all partitions and other network faults, also those of running fault plans').action(
    (options: Common) => take(options, { type: 'heal' }),
  );
}

interface DisturbOptions extends Common {
  readonly delay?: number;
  readonly jitter?: number;
  readonly drop?: number;
  readonly duplicate?: number;
  readonly reorder?: number;
  readonly oneWay: boolean;
}

function addDisturb(add: AddCommand, take: TakeControl): void {
  add('disturb', 'delay, drop, duplicate or reorder messages until `heal`; replaces earlier disturbances')
    .argument('<member>', memberHelp)
    .argument('[other]', 'the other end of the link (default: all others)', '*')
    .option('--delay <duration>', 'delay each message by this time', duration)
    .option('--jitter <duration>', 'add a random delay of up to this time to each message', duration)
    .option('--drop <probability>', 'drop messages with this probability, such as 0.2 or 20%', probability)
    .option('--duplicate <probability>', 'duplicate one-way messages (tells) with this probability', probability)
    .option('--reorder <probability>', 'reorder one-way messages (tells) with this probability', probability)
    .option('--one-way', 'disturb only messages from the member, not messages to it', false)
    .action((member: string, other: string, options: DisturbOptions, command: Command) => {
      const trouble = troubleOf(options);
      if (Object.keys(trouble).length === 0) {
        command.error('error: use at least one of --delay, --jitter, --drop, --duplicate and --reorder');
      }
      const there = { from: member, to: other, ...trouble };
      const back = { from: other, to: member, ...trouble };
      take(options, { type: 'disturb', rules: options.oneWay ? [there] : [there, back] });
    });
}

function troubleOf({ delay, jitter, drop, duplicate, reorder }: DisturbOptions): Omit<LinkDisturbance, 'from' | 'to'> {
  const isLate = delay !== undefined || jitter !== undefined;
  return {
    ...(isLate ? { delayMinMs: delay ?? 0, delayMaxMs: (delay ?? 0) + (jitter ?? 0) } : {}),
    ...(drop === undefined ? {} : { drop }),
    ...(duplicate === undefined ? {} : { duplicate }),
    ...(reorder === undefined ? {} : { reorder }),
  };
}

/** Adds the commands that add and remove masters and nodes. */
export function addMembershipCommands(add: AddCommand, take: TakeControl): void {
  add('add-master', 'add a master, and return when it is a member of the cluster')
    .option('--learner', 'add it as a non-voting learner; see `promote-master`', false)
    .action((options: Common & { learner: boolean }) =>
      take(options, options.learner ? { type: 'addMaster', learner: true } : { type: 'addMaster' }),
    );
  add('promote-master', 'promote a learner to a voting member')
    .argument('<master>', 'master-3')
    .action((member: string, options: Common) => take(options, { type: 'promoteMaster', member }));
  add(
    'remove-master',
    'remove a master permanently, running or not; a majority of the remaining masters must be running',
  )
    .argument('<master>', 'master-1')
    .action((member: string, options: Common) => take(options, { type: 'removeMaster', member }));
  add('add-node', 'add a worker node')
    .option('--group <name>', 'the node group that it belongs to')
    .action((options: Common & { group?: string }) => take(options, { type: 'addNode', group: options.group ?? null }));
  add('remove-node', 'remove a worker node permanently; its pods are replaced on other nodes')
    .argument('<node>', 'node-1')
    .action((member: string, options: Common) => take(options, { type: 'removeNode', member }));
}
