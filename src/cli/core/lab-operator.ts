/** The command line of `threemaster lab operator`, which tests a program with faults. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { BugName } from '../../base/bugs.ts';
import { clusterOptions } from '../../cluster/core/options/table.ts';
import { bugs, duration, parser, wholeNumber } from './option-flags.ts';

export interface OperatorRequest {
  readonly type: 'operator';
  /** A program and its arguments. */
  readonly program: readonly string[];
  /** Files with manifests, one for each step. */
  readonly scenario: readonly string[];
  /** Files or folders with manifests that are applied before the program starts. */
  readonly prepare: readonly string[];
  /** The faults of a report that are repeated, or null to try all. */
  readonly only: string | null;
  /** The file for the first failure. */
  readonly save: string;
  readonly faultsPerRun: 1 | 2;
  readonly runsMax: number;
  readonly minutesMax: number;
  readonly quietMs: number;
  readonly settleMs: number;
  readonly replicas: 1 | 2;
  /** By default, the number follows from that of the replicas. */
  readonly masters?: number;
  readonly nodes: number;
  readonly controllers?: readonly string[];
  /** Known bugs that the masters have. */
  readonly bugs: readonly BugName[];
}

interface Given
  extends Pick<
    OperatorRequest,
    'scenario' | 'save' | 'faultsPerRun' | 'replicas' | 'masters' | 'nodes' | 'controllers'
  > {
  readonly prepare?: readonly string[];
  readonly only?: string;
  readonly runs: number;
  readonly minutes: number;
  readonly quiet: number;
  readonly settle: number;
  readonly bug?: readonly BugName[];
}

const example = `
A file of the scenario is applied as with \`kubectl apply\`, when the cluster is at rest after the one before. Objects with
the field \`$patch: delete\` are deleted. The program finds its cluster through the variable KUBECONFIG.

With two replicas, {replica} in an argument of the program becomes 1 or 2.

Examples:
  threemaster lab operator --prepare config/crd/bases --scenario create.yaml,scale.yaml,delete.yaml -- ./bin/manager
  threemaster lab operator --replicas 2 --scenario create.yaml,scale.yaml -- ./bin/manager --leader-elect`;

/** Adds the command to `lab`. `take` is called with the parsed command. */
export function addOperatorCommand(lab: Command, take: (request: OperatorRequest) => void): void {
  const { controllers } = clusterOptions;
  lab
    .command('operator')
    .description(
      'find the crash, lost answer, stale cache or failover that an operator in any language does not survive',
    )
    .usage('[options] --scenario <files> -- <program...>')
    .argument('<program...>', 'the operator and its arguments')
    .requiredOption('--scenario <files>', 'manifests separated by commas, one for each step; can be repeated', files)
    .option('--prepare <files>', 'manifests or folders to apply before the program starts, such as its CRDs', files)
    .option('--replicas <count>', 'with 2, test the failover between two replicas that share a Lease', one, 1)
    .option('--only <faults>', 'repeat only these faults, as a report names them')
    .option('--save <file>', 'the file for `lab replay` if the program fails', 'failure-operator.json')
    .option('--faults-per-run <count>', 'with 2, also try pairs of faults if the program survives each one', one, 1)
    .option('--runs <count>', 'the largest number of faults to try', wholeNumber(1, 100_000), 100)
    .option('--minutes <count>', 'begin no further run after this time', wholeNumber(1, 10_000), 10)
    .addOption(
      new Option('--quiet <duration>', 'the cluster is at rest when nothing has changed for this time')
        .argParser(duration)
        .default(700, '700ms'),
    )
    .addOption(
      new Option('--settle <duration>', 'how long the program may take to reach the right state after a step')
        .argParser(duration)
        .default(10_000, '10s'),
    )
    .option('--masters <count>', 'number of masters, 1 to 7 (default: 1, or 3 with two replicas)', wholeNumber(1, 7))
    .option('--nodes <count>', 'number of worker nodes', wholeNumber(0, 1_000), 1)
    .option(controllers.flag.usage, controllers.flag.help.replaceAll('`', ''), parser(controllers))
    .option('--bugs, --bug <names>', 'give the masters these known bugs, as `threemaster lab score` names them', bugs)
    .addHelpText('after', example)
    .action((program: readonly string[], { only, prepare, bug, runs, minutes, quiet, settle, ...given }: Given) =>
      take({
        type: 'operator',
        program,
        only: only ?? null,
        prepare: prepare ?? [],
        bugs: bug ?? [],
        runsMax: runs,
        minutesMax: minutes,
        quietMs: quiet,
        settleMs: settle,
        ...given,
      }),
    );
}

/** Collects the values of a repeated option. */
function files(text: string, former: readonly string[] = []): readonly string[] {
  const names = text.split(',');
  if (names.includes(''))
    throw new InvalidArgumentError('Must be files, separated by commas: create.yaml,delete.yaml.');
  return [...former, ...names];
}

function one(text: string): 1 | 2 {
  if (text === '1' || text === '2') return text === '1' ? 1 : 2;
  throw new InvalidArgumentError('Must be 1 or 2.');
}
