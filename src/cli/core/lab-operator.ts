/**
 * Declares the flags of `threemaster lab operator`, which tests an operator process with injected faults, and builds
 * the command line that repeats one of its failures.
 */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { BugName } from '../../base/bugs.ts';
import { clusterOptions } from '../../cluster/options/core/table.ts';
import { bugs, duration, parser, wholeNumber } from './option-flags.ts';

/** The path of manifests or of a script, a command, or the condition that ends the step before. */
type StepArgument = string | { readonly command: string } | { readonly until: string };

export interface OperatorRequest {
  readonly type: 'operator';
  /** A program and its arguments. */
  readonly program: readonly string[];
  readonly scenario: readonly StepArgument[];
  /** Files or folders that install the operator. `-` is the standard input. */
  readonly manifests?: readonly string[];
  readonly deployment?: string;
  /** Shell command lines for other workloads of the manifests, by their names. */
  readonly programs?: Readonly<Record<string, string>>;
  readonly isolate?: boolean;
  readonly namespace?: string;
  readonly ignore?: readonly string[];
  readonly jobs?: number;
  readonly junit?: string;
  readonly shard?: string;
  /** Continues a search: from this file, or with true from the default one. */
  readonly continue?: string | true;
  /** Files or folders with manifests that are applied before the operator starts. */
  readonly prepare: readonly string[];
  /** The faults of a report that are repeated, or null to try all. */
  readonly only: string | null;
  /** The file for the first failure. */
  readonly save?: string;
  readonly faultsPerRun: 1 | 2;
  readonly runsMax?: number;
  readonly minutes: number;
  readonly quietMs: number;
  readonly settleMs: number;
  readonly replicas: 1 | 2;
  /** By default, the number follows from that of the replicas. */
  readonly masters?: number;
  readonly nodes?: number;
  readonly controllers?: readonly string[];
  readonly scheduler: boolean;
  /** Known bugs that the masters have. */
  readonly bugs: readonly BugName[];
}

interface Given
  extends Omit<
    OperatorRequest,
    'type' | 'program' | 'programs' | 'prepare' | 'only' | 'bugs' | `${string}${'Max' | 'Ms'}`
  > {
  readonly program?: Readonly<Record<string, string>>;
  readonly exec?: unknown;
  readonly until?: unknown;
  readonly prepare?: readonly string[];
  readonly only?: string;
  readonly runs?: number;
  readonly minutes: number;
  readonly quiet: number;
  readonly settle: number;
  readonly bug?: readonly BugName[];
}

const example = `
--scenario, --exec and --until run in the given order. Manifests are applied as with \`kubectl apply\`, and objects with
the field \`$patch: delete\` are deleted. The operator and the commands find the cluster through KUBECONFIG.

Placeholders in the operator's arguments:
  {kubeconfig}  the path of its kubeconfig
  {port}        a free port; {port:9443} replaces that port of its container
  {root}        the folder with the files of its pod
  {args}        the arguments of its container
  {replica}     1 or 2

Examples:
  kustomize build config/default | threemaster lab operator --manifests - --scenario config/samples/ -- ./bin/manager
  threemaster lab operator --prepare config/crd/bases --scenario create.yaml,scale.yaml,delete.yaml -- ./bin/manager
  threemaster lab operator --manifests install.yaml --exec 'sh test/e2e.sh' --replicas 2 -- ./bin/manager`;

/** Adds the command to `lab`. `take` is called with the parsed command. */
export function addOperatorCommand(lab: Command, take: (request: OperatorRequest) => void): void {
  const scenario: StepArgument[] = [];
  const command = lab
    .command('operator')
    .description('test an operator in any language against crashes, API errors, stale caches and failovers')
    .usage('[options] --scenario <files> -- <program...>')
    .argument('<program...>', 'the operator and its arguments')
    .option(
      '--scenario <files>',
      'manifests, folders or scripts separated by commas, one for each step',
      (text) => void scenario.push(...files(text)),
    )
    .option(
      '--exec <command>',
      'a step that runs this command, which must succeed',
      (text) => void scenario.push({ command: text }),
    )
    .option(
      '--until <command>',
      'the previous step lasts until this command succeeds',
      (text) => void scenario.push({ until: text }),
    )
    .option('--manifests <files>', 'the manifests or folders that install the operator; - reads standard input', files)
    .option('--deployment <name>', 'the operator among several workloads of the manifests: NAME or NAME/CONTAINER')
    .option('--program <name=command>', 'run this command for another workload, such as a webhook server', programs)
    .option('--isolate', "give the operator a pod's files and ports (default: with --manifests on Linux)")
    .option('--no-isolate', 'run the operator on the host network')
    .option('--namespace <name>', 'for objects of --scenario and --prepare without one (default: default)')
    .option('--prepare <files>', 'manifests or folders to apply before the operator starts, such as its CRDs', files)
    .option('--replicas <count>', 'with 2, test the failover between two replicas that share a Lease', one, 1)
    .option(
      '--ignore <patterns>',
      'objects and fields that are not compared, as in site/shop:status.attempts',
      patterns,
    );
  addSearchOptions(command);
  command.addHelpText('after', example);
  command.action((program: readonly string[], { exec: _exec, until: _until, ...given }: Given) => {
    if (scenario.length === 0)
      command.error("error: required option '--scenario <files>' or '--exec <command>' not specified");
    take(requestOf(program, { ...given, scenario }));
  });
}

function addSearchOptions(command: Command): void {
  const { controllers } = clusterOptions;
  command
    .option('--only <faults>', 'inject only these faults, written as in a report')
    .option('--save <file>', 'where to save a failure for `lab replay` (default: failure-operator.json)')
    .option('--junit <file>', 'also write the report as JUnit XML')
    .option('--continue [file]', 'continue a search that was cut short')
    .option('--shard <part>', 'try only this part of the faults, such as 1/4', shard)
    .option('--jobs <count>', 'the number of concurrent runs (default: up to 8 for each CPU)', wholeNumber(1, 256))
    .option('--faults-per-run <count>', 'with 2, also try pairs of faults if the operator survives each one', one, 1)
    .option('--runs <count>', 'the maximum number of faults to try (default: all)', wholeNumber(1, 100_000))
    .option('--minutes <count>', 'stop after this time, and report the results so far', minutes, 60)
    .addOption(
      new Option('--quiet <duration>', 'a step ends only after this long without changes')
        .argParser(duration)
        .default(700, '700ms'),
    )
    .addOption(
      new Option('--settle <duration>', 'how long the operator may take to react to a step or a fault')
        .argParser(duration)
        .default(10_000, '10s'),
    )
    .option('--masters <count>', 'number of masters, 1 to 7 (default: 1, or 3 with two replicas)', wholeNumber(1, 7))
    .option('--nodes <count>', 'number of worker nodes (default: 1, or 3 with --manifests)', wholeNumber(0, 1_000))
    .option(controllers.flag.usage, controllers.flag.help.replaceAll('`', ''), parser(controllers))
    .option('--no-scheduler', 'run no scheduler, because the operator is one')
    .option('--bugs, --bug <names>', 'give the masters these known bugs, as `threemaster lab score` names them', bugs);
}

function requestOf(program: readonly string[], flags: Given): OperatorRequest {
  const { only = null, prepare = [], bug: known = [], runs, minutes, quiet, settle, program: others, ...given } = flags;
  const limits = { ...(runs && { runsMax: runs }), minutes, quietMs: quiet, settleMs: settle };
  return {
    type: 'operator',
    program,
    only,
    prepare,
    bugs: known,
    ...(others && { programs: others }),
    ...limits,
    ...given,
  };
}

function programs(text: string, former: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> {
  const [, name, command = ''] = /^([^=\s]+)=(.*\S.*)$/s.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError("Must be a workload and a command: 'webhook=./bin/webhook'.");
  return { ...former, [name]: command };
}

function shard(text: string): string {
  const [, index, count] = /^([1-9]\d{0,3})\/([1-9]\d{0,3})$/.exec(text) ?? [];
  if (Number(index) <= Number(count)) return text;
  throw new InvalidArgumentError('Must be a part and the number of parts, such as 1/4.');
}

function minutes(text: string): number {
  if (/^\d*\.?\d+$/.test(text) && Number(text) > 0 && Number(text) <= 10_000) return Number(text);
  throw new InvalidArgumentError('Must be a number above 0, and at most 10000.');
}

function patterns(text: string, former: readonly string[] = []): readonly string[] {
  return [...former, ...text.split(',')];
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

/**
 * Returns the arguments of `threemaster` that repeat some faults of a test. Returns null if the test has read a pipe,
 * which is empty by then.
 */
export function repeatingWords(request: OperatorRequest, faults: string): readonly string[] | null {
  const { scenario, prepare, manifests = [], programs: others = {}, isolate, controllers, quietMs, settleMs } = request;
  const paths = scenario.filter((step) => typeof step === 'string');
  if ([...manifests, ...prepare, ...paths].some((path) => /^-$|^\/(dev|proc)\//.test(path))) return null;
  const steps = (paths.length === scenario.length ? [paths.join()] : scenario).flatMap((step) => {
    if (typeof step === 'string') return ['--scenario', step];
    return 'command' in step ? ['--exec', step.command] : ['--until', step.until];
  });
  const { deployment, namespace, ignore, replicas, masters, nodes, jobs, save } = request;
  const values = {
    manifests: manifests.join() || undefined,
    deployment,
    namespace,
    ignore: ignore?.join(),
    prepare: prepare.join() || undefined,
    replicas: replicas === 1 ? undefined : replicas,
    masters,
    nodes,
    quiet: quietMs === 700 ? undefined : `${quietMs}ms`,
    settle: settleMs === 10_000 ? undefined : `${settleMs}ms`,
    bug: request.bugs.join() || undefined,
    jobs,
    save,
  };
  return [
    'lab',
    'operator',
    ...steps,
    ...Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, String(value)])),
    ...Object.entries(others).flatMap(([name, line]) => ['--program', `${name}=${line}`]),
    ...(isolate === undefined ? [] : [isolate ? '--isolate' : '--no-isolate']),
    ...(request.scheduler ? [] : ['--no-scheduler']),
    ...(controllers === undefined ? [] : [`--controllers=${controllers.join()}`]),
    '--only',
    faults,
    '--',
    ...request.program,
  ];
}
