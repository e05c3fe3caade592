/** Declares the command `threemaster demo` and its flags. ../demo runs it. */
import type { Command } from 'commander';
import { startOptions } from '../../cluster/options/core/table.ts';
import { choice, count } from '../../cluster/options/core/value-types.ts';
import { addOptionFlags } from './option-flags.ts';
import type { EtcdRequest } from './start-request.ts';

/** The arguments of `threemaster demo`. */
export interface DemoRequest {
  /** Exit after the demo instead of waiting for Ctrl-C. */
  readonly once: boolean;
  readonly masters: number;
  readonly nodes: number;
  readonly runtime: 'worker' | 'containers';
  readonly registryMirrors: Readonly<Record<string, string>>;
  /** The etcd that has the data. Null: the masters have a store of their own. */
  readonly etcd: EtcdRequest | null;
}

const demoOptions = {
  masters: startOptions.masters,
  nodes: { ...startOptions.nodes, ...count(0, 1_000), help: 'the number of worker nodes, 0 to 1000' },
  runtime: {
    ...startOptions.runtime,
    ...choice(['worker', 'containers']),
    default: 'worker',
    help: 'how the pods run: as worker threads, or as Linux containers with nginx, Redis and Node.js from docker.io',
  },
  etcd: startOptions.etcd,
  registryMirrors: startOptions.registryMirrors,
} as const;

export function addDemo(program: Command, take: (request: DemoRequest) => void): void {
  const demo = program.command('demo');
  const given = addOptionFlags(demo, demoOptions);
  const { masters, nodes, runtime } = demoOptions;
  const usual = { masters: masters.flag.default, nodes: nodes.flag.default, runtime: runtime.default };
  demo
    .description('start a cluster, kill the leader under load, check that nothing was lost, and run until Ctrl-C')
    .option(
      '--once',
      'exit after the checks, and print a JSON summary as the last line; the exit code is 0 only if all checks passed',
      false,
    )
    .allowExcessArguments(false)
    .action(({ once }: { readonly once: boolean }) =>
      take({ once, ...usual, registryMirrors: {}, etcd: null, ...given() }),
    );
}
