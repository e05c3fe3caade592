/**
 * Declares the subcommands of `threemaster lab` and their flags, and parses them into a `LabRequest`, which
 * ../lab/lab.ts runs. The lab is the part of Threemaster that runs tests and experiments on clusters of its own.
 */

import { type Command, InvalidArgumentError } from 'commander';
import type { BugName } from '../../base/bugs.ts';
import { readyFaultPlans } from '../../cluster/faults/core/ready-plans.ts';
import { addFuzzCommand, type FuzzRequest } from './lab-fuzz.ts';
import { addOperatorCommand, type OperatorRequest } from './lab-operator.ts';
import { addReplayCommand, type ReplayRequest } from './lab-replay.ts';
import { type LabSetup, labSetups, setupHelp } from './lab-setup.ts';
import { bugs, wholeNumber } from './option-flags.ts';

const labFaults = ['kill', 'pause', 'partition'] as const;
type LabFault = (typeof labFaults)[number];

interface LabCommon {
  readonly faults: readonly LabFault[];
  readonly rounds: number;
  /** The seed of a simulation, or null for real threads. */
  readonly seed: number | null;
  /** Report files. The extension decides the format. */
  readonly reports: readonly string[];
}

export type FailoverRequest = LabCommon &
  (
    | { readonly type: 'failover'; readonly masters: readonly number[]; readonly profile?: LabSetup['profile'] }
    | { readonly type: 'compare'; readonly setups: readonly [LabSetup, LabSetup] }
  );

/** A comparison of designs under load. */
export interface DesignsRequest {
  readonly type: 'designs';
  readonly setups: readonly LabSetup[];
  /** A file with the round-trip times between regions, or null. */
  readonly regions: string | null;
  /** The number of clients in each region. Null for the default. */
  readonly clients: Readonly<Record<string, number>> | null;
  readonly seeds: number;
  readonly firstSeed: number;
  /** Null for the default. */
  readonly seconds: number | null;
  /** A built-in fault plan or a file, or null for no faults. */
  readonly faults: string | null;
  readonly reports: readonly string[];
}

export interface StressRequest {
  readonly type: 'stress';
  readonly profile?: LabSetup['profile'];
  /** A file that exports a test. Its options count unless they are given here. Null for built-in workloads. */
  readonly module: string | null;
  readonly masters?: number;
  readonly nodes?: number;
  readonly seconds?: number;
  readonly workloads?: readonly string[];
  /** A built-in fault plan or a file, or null for no faults. */
  readonly faults: string | null;
  /** The seed of a simulation, or null for real threads. */
  readonly seed: number | null;
  /** The file for a page with the picture of the run. */
  readonly report?: string;
  /** The file for a violated simulated run. Null for a name with the seed. */
  readonly save: string | null;
}

export interface ScoreRequest {
  readonly type: 'score';
  /** Null for all known bugs. */
  readonly bugs: readonly BugName[] | null;
  readonly seeds: number;
  readonly control: number;
}

export type LabRequest =
  FailoverRequest | DesignsRequest | StressRequest | ScoreRequest | OperatorRequest | ReplayRequest | FuzzRequest;

interface StressOptionsGiven
  extends Pick<StressRequest, 'profile' | 'masters' | 'nodes' | 'seconds' | 'workloads' | 'report'> {
  readonly faults?: string;
  readonly simulated?: number;
  readonly save?: string;
}

interface GivenOptions {
  readonly faults: readonly LabFault[];
  readonly rounds: number;
  readonly simulated?: number;
  readonly report?: readonly string[];
}

/** Adds the commands to `lab`. `take` is called with the parsed command. */
export function addLabCommands(lab: Command, take: (request: LabRequest) => void): void {
  withProfile(withCommon(lab.command('failover')))
    .description('make the leading master fail repeatedly, and measure each phase of the failover')
    .option(
      '--masters <counts>',
      'numbers of masters, separated by commas; each number is measured with its own cluster',
      counts,
      [1, 3, 5],
    )
    .action(
      ({
        masters,
        profile,
        ...given
      }: GivenOptions & Pick<StressRequest, 'profile'> & { masters: readonly number[] }) =>
        take({ type: 'failover', masters, ...(profile && { profile }), ...commonOf(given) }),
    );
  addCompareCommand(lab, take);
  withProfile(withSeed(lab.command('stress')))
    .description('run workloads under injected faults, and check invariants; exits with 0 only if all hold')
    .argument('[module]', 'a module that exports your own test: { masters: 3, workloads: [buy] }')
    .option('--masters <count>', 'number of masters, 1 to 7', wholeNumber(1, 7), 3)
    .option('--nodes <count>', 'number of worker nodes', wholeNumber(1, 1_000), 3)
    .option('--seconds <count>', 'how long clients start new operations', wholeNumber(1, 86_400), 20)
    .option('--workloads <list>', 'built-in workloads, separated by commas; see docs/reference/workloads.md', words, [
      'counters',
      'registers',
      'locks',
      'pods',
    ])
    .option('--faults <plan>', 'a fault plan: a file, or one of `threemaster faults list`')
    .option('--html, --report <file>', 'write an HTML report with a timeline of the run')
    .option('--save <file>', 'where to save a failed simulated run for `lab replay` (default: failure-SEED.json)')
    .allowExcessArguments(false)
    .action((module: string | undefined, given: StressOptionsGiven, command: Command) => {
      const { faults, simulated, save, ...rest } = given;
      const isOwn = (name: string): boolean => module === undefined || command.getOptionValueSource(name) !== 'default';
      const own = Object.fromEntries(Object.entries(rest).filter(([name]) => isOwn(name)));
      const common = { faults: faults ?? null, seed: seedOf(simulated), save: save ?? null };
      take({ type: 'stress', module: module ?? null, ...own, ...common });
    });
  lab
    .command('score')
    .description('plant known bugs in simulated clusters, and report which of them `lab stress` detects')
    .option('--bug, --bugs <list>', 'the bugs, separated by commas (default: all)', bugs)
    .option('--seeds <count>', 'number of seeds for each bug', wholeNumber(1, 1_000_000), 20)
    .option('--control <count>', 'number of control runs without a bug', wholeNumber(0, 1_000_000), 20)
    .allowExcessArguments(false)
    .action(({ bugs: chosen, ...rest }: Omit<ScoreRequest, 'type' | 'bugs'> & { readonly bugs?: readonly BugName[] }) =>
      take({ type: 'score', bugs: chosen ?? null, ...rest }),
    );
  addOperatorCommand(lab, take);
  addReplayCommand(lab, take);
  addFuzzCommand(lab, take);
}

interface ComparisonGiven extends Omit<GivenOptions, 'faults'> {
  readonly faults?: string;
  readonly regions?: string;
  readonly clients?: Readonly<Record<string, number>>;
  readonly seeds?: number;
  readonly seconds?: number;
}

const designsHelp = `
Without --seeds, --seconds, --clients, --regions and a fault plan, this compares the failover times of two
setups. With any of them, it compares any number of simulated designs under the same load and faults.

Examples:
  threemaster lab compare masters=3 masters=5 --regions r.yaml --faults each-failure
  threemaster lab compare masters=3 masters=5 masters=4,learners=1 --regions r.yaml --clients eu:10,asia:10 --seeds 20`;

/**
 * Declares `lab compare`. Exactly two setups without `--seeds`, `--seconds`, `--clients`, `--regions` or a fault plan
 * are compared by their failover times; anything else is compared as designs under load.
 */
function addCompareCommand(lab: Command, take: (request: LabRequest) => void): void {
  withRounds(withSeed(lab.command('compare')))
    .description('compare failovers of two setups, or any number of designs under load')
    .argument('<setups...>', setupHelp, (text: string, former: readonly LabSetup[] = []) => [
      ...former,
      ...labSetups(text),
    ])
    .option(
      '--faults <list>',
      `failovers: ${labFaults.join(', ')} (default: all); designs: a fault plan, as for \`stress\``,
    )
    .option('--seeds <count>', 'number of runs of each design (default: 10)', wholeNumber(1, 10_000))
    .option(
      '--seconds <count>',
      'duration of the load in each run (default: 10, or all of each-failure)',
      wholeNumber(1, 86_400),
    )
    .option(
      '--clients <list>',
      'number of clients in each region: eu:10,asia:10, or here:10 without regions (default: 10 in each)',
      clientList,
    )
    .option('--regions <file>', 'a YAML file with roundTripMs, the round-trip times between regions')
    .addHelpText('after', designsHelp)
    .action((setups: readonly LabSetup[], given: ComparisonGiven, command: Command) => {
      const [one, other, ...more] = setups as readonly [LabSetup, ...LabSetup[]];
      const { regions, clients, seeds, seconds, faults, simulated, report: reports = [] } = given;
      const isPlan = faults !== undefined && (Object.hasOwn(readyFaultPlans, faults) || /\.(ya?ml|json)$/.test(faults));
      const areDesigns = isPlan || [regions, clients, seeds, seconds].some((value) => value !== undefined);
      if (!areDesigns && other !== undefined && more.length === 0) {
        const chosen = faults === undefined ? labFaults : checkedFaults(command, faults);
        return take({ type: 'compare', setups: [one, other], ...commonOf({ ...given, faults: chosen }) });
      }
      if (command.getOptionValueSource('rounds') === 'cli')
        command.error("error: option '--rounds' is for failovers of two setups. Use --seeds for designs.");
      take({
        type: 'designs',
        setups,
        regions: regions ?? null,
        clients: clients ?? null,
        seeds: seeds ?? 10,
        firstSeed: seedOf(simulated) ?? 1,
        seconds: seconds ?? null,
        faults: faults ?? null,
        reports,
      });
    });
}

function withProfile(command: Command): Command {
  const help = 'timing profile; kubernetes models the timeouts and errors of real clusters (default: fast)';
  return command.addOption(command.createOption('--profile <name>', help).choices(['fast', 'kubernetes']));
}

function checkedFaults(command: Command, text: string): readonly LabFault[] {
  try {
    return faultList(text);
  } catch (error: unknown) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    return command.error(`error: option '--faults <list>' argument '${text}' is invalid. ${error.message}`);
  }
}

/** Parses `eu:10,asia:10`. */
function clientList(text: string): Readonly<Record<string, number>> {
  const pairs = text.split(',').map((part) => {
    const [region = '', count, more] = part.split(':');
    if (region === '' || count === undefined || more !== undefined)
      throw new InvalidArgumentError('Must be regions with numbers of clients: eu:10,asia:10.');
    return [region, wholeNumber(1, 1_000)(count)] as const;
  });
  return Object.fromEntries(pairs);
}

function words(text: string): readonly string[] {
  return text.split(',');
}

function withSeed(command: Command): Command {
  return command.option(
    '--simulated [seed]',
    'use a virtual clock and a simulated network; the same seed gives the same report',
    wholeNumber(0, Number.MAX_SAFE_INTEGER),
  );
}

/** Without a number, the value of the option is `true`, which means seed 1. */
function seedOf(simulated: number | undefined): number | null {
  return simulated === undefined ? null : Number(simulated);
}

function withCommon(command: Command): Command {
  return withRounds(
    withSeed(command).option(
      '--faults <list>',
      `faults, separated by commas: ${labFaults.join(', ')}`,
      faultList,
      labFaults,
    ),
  );
}

function withRounds(command: Command): Command {
  return command
    .option('--rounds <count>', 'number of rounds for each setup and fault', wholeNumber(1, 10_000), 10)
    .option(
      '--html, --report <file>',
      'write a report file: .html with plots, .csv or .json with the data; can be repeated',
      report,
    )
    .allowExcessArguments(false);
}

function commonOf({ faults, rounds, simulated, report: reports = [] }: GivenOptions): LabCommon {
  return { faults, rounds, seed: seedOf(simulated), reports };
}

function counts(text: string): readonly number[] {
  return text.split(',').map(wholeNumber(1, 7));
}

function faultList(text: string): readonly LabFault[] {
  return text.split(',').map((part) => {
    const fault = labFaults.find((name) => name === part);
    if (fault === undefined)
      throw new InvalidArgumentError(`Must be one or more of ${labFaults.join(', ')}, separated by commas.`);
    return fault;
  });
}

function report(file: string, former: readonly string[] = []): readonly string[] {
  if (/\.(html|csv|json)$/.test(file)) return [...former, file];
  throw new InvalidArgumentError('Must end in .html, .csv or .json.');
}
