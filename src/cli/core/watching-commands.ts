/** Declares the CLI commands that inspect a running cluster: `status`, `actors`, `why`, `logs` and `dashboard`. */

import type { Invocation } from './invocation.ts';
import type { AddCommand, Common } from './member-commands.ts';
import { duration, wholeNumber } from './option-flags.ts';

/** Adds the commands. `take` is called with the parsed command. */
export function addWatchingCommands(add: AddCommand, take: (invocation: Invocation) => void): void {
  add('status', 'show the members, the leaders and any problems; the exit code is 0 only if the cluster is ready')
    .option('--watch', 'show the status again whenever it changes, until Ctrl-C', false)
    .action(({ name, output, watch }: Common & { watch: boolean }) =>
      take(
        watch ? { type: 'watchStatus', name, output } : { type: 'control', name, output, command: { type: 'status' } },
      ),
    );
  add('actors', 'show the tree of actors with their threads, states, restarts, mailboxes and dead letters')
    .argument('[path]', 'show only this member or actor, such as master-0 or master-0/controllers')
    .action((path: string | undefined, { name, output }: Common) =>
      take({ type: 'control', name, output, command: { type: 'actors', path: path ?? null } }),
    );
  add('why', 'explain the current state of an object: its cause, and the changes that led to it')
    .argument('<object>', 'such as pod/web-1 or deployment/web')
    .option('-n, --namespace <namespace>', 'the namespace of the object (default: default)')
    .option('--since <duration>', 'only show steps newer than this duration, such as 10s or 5m', duration)
    .action((object: string, options: Common & { namespace?: string; since?: number }) => {
      const { name, output, namespace = null, since: sinceMs = null } = options;
      take({ type: 'control', name, output, command: { type: 'why', object, namespace, sinceMs } });
    });
  add(
    'logs',
    'print the logs of a cluster that was started with --detach, with the starts, crashes and kills of its members',
  )
    .argument('[member]', 'a master, a node or one of their components, such as master-0/store')
    .option('-f, --follow', 'stream new lines until the cluster stops, or until Ctrl-C', false)
    .option(
      '--tail <count>',
      'the number of recent lines to show (default: all)',
      wholeNumber(0, Number.MAX_SAFE_INTEGER),
    )
    .action((member: string | undefined, options: Common & { follow: boolean; tail?: number }) => {
      const { name, output, follow, tail = null } = options;
      take({ type: 'logs', name, output, request: { member: member ?? null, follow, tail } });
    });
  add('dashboard', 'print the URL of a web dashboard that shows the cluster and can inject faults')
    .option('--port <port>', 'port on loopback (default: any free port)', wholeNumber(1, 65_535))
    .action(({ name, output, port }: Common & { port?: number }) =>
      take({ type: 'control', name, output, command: { type: 'dashboard', port: port ?? null } }),
    );
}
