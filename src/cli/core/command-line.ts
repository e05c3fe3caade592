/** Parses the command line. Returns the command, or the error as one line. It is pure: it does not print or exit. */

import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import { startOptions } from '../../cluster/options/core/table.ts';
import { type RecoveryOptions } from '../../cluster/reports/core/recovery-report.ts';
import { addStandby } from '../standby/core/standby-command.ts';
import { addCompletionCommands } from './completion-commands.ts';
import { addDemo } from './demo-command.ts';
import { groupStartFlags, mainHelp } from './help-groups.ts';
import { addImageCommands } from './image-commands.ts';
import type { Invocation } from './invocation.ts';
import { addLabCommands } from './lab-commands.ts';
import { addLockCommand } from './lock-command.ts';
import { addJoin } from './machine-commands.ts';
import { addFaultCommands, addMembershipCommands, type Common, type TakeControl } from './member-commands.ts';
import { addOptionFlags, parser, wholeNumber } from './option-flags.ts';
import { addWatchingCommands } from './watching-commands.ts';

/** Parses the arguments, without the name of the program. */
export function parseCommandLine(argumentsGiven: readonly string[], version: string): Invocation {
  let invocation: Invocation | null = null;
  let text = '';
  const take: Take = (found) => {
    invocation = found;
  };
  const program = new Command('threemaster')
    .version(version, '-v, --version', 'print the version')
    .exitOverride()
    .configureOutput({
      writeOut: (part) => {
        text += part;
      },
      writeErr: (part) => {
        text += part;
      },
    })
    .showSuggestionAfterError();
  addCommands(program, version, take);
  addCompletionCommands(program, take);
  // Commands that are added later would inherit this.
  program.configureHelp({ formatHelp: () => mainHelp });
  try {
    program.parse(withCommand(argumentsGiven), { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return { type: 'print', text, exitCode: error.exitCode === 0 ? 0 : 2 };
  }
  return invocation ?? { type: 'print', text: program.helpInformation(), exitCode: 2 };
}

type Take = (invocation: Invocation) => void;

/** Adds all commands except those for completion, which needs the others. `take` is called with a parsed command. */
export function addCommands(program: Command, version: string, take: Take): void {
  addDemo(program, (request) => take({ type: 'demo', ...request }));
  addStart(program, take);
  program
    .command('playground')
    .description('write one HTML file that runs a simulated cluster in a browser, and print its path')
    .argument('[file]', 'the path of the file (default: threemaster-playground.html)')
    .allowExcessArguments(false)
    .action((file?: string) => take({ type: 'playground', file: file ?? null }));
  addJoin(common(program.command('join')), ({ name, output }, isDetached, request) =>
    take({ type: 'start', name, output, isDetached, request }),
  );
  common(program.command('token'))
    .description('print a `join` command for another machine; its token is valid for 24 hours')
    .action(({ name, output }: Common) => take({ type: 'control', name, output, command: { type: 'joinToken' } }));
  addPush(program, take);
  addImageCommands(program, common, ({ name, output }, request) => take({ type: 'image', name, output, request }));
  const lab = program
    .command('lab')
    .description('stress and fuzz clusters and operators, measure failovers, compare designs');
  addLabCommands(lab, (request) => take({ type: 'lab', request }));
  const control = (name: string, description: string): Command =>
    common(program.command(name)).description(description);
  const asControl: TakeControl = ({ name, output }, command) => take({ type: 'control', name, output, command });
  addWatchingCommands(control, take);
  addFaultCommands(control, asControl);
  addMembershipCommands(control, asControl);
  control('recover', 'rebuild the cluster from a surviving master after a permanent loss of quorum; writes can be lost')
    .option('--data-dir <folder>', 'the data directory of a stopped cluster')
    .option('--dry-run', 'report what would be lost, without changing anything')
    .option('--survivor <master>', 'recover from this master, even if others have newer data')
    .action(({ name, output, dataDir, ...options }: Common & RecoveryOptions & { readonly dataDir?: string }) =>
      take({ type: 'recover', name, output, options, dataDirectory: dataDir ?? null }),
    );
  addFaults(program, take);
  addSnapshot(program, asControl, take);
  addLockCommand(control, ({ name }, request) => take({ type: 'lock', name, request }));
  control('stop', 'stop the cluster, and keep its data directory').action((options: Common) =>
    asControl(options, { type: 'stop' }),
  );
  control('delete', 'stop the cluster if it runs, and delete all its files, including its data directory').action(
    ({ name, output }: Common) => take({ type: 'delete', name, output }),
  );
  addOutput(program.command('list'))
    .description('list the clusters of this user on this machine')
    .allowExcessArguments(false)
    .action(({ output }: Common) => take({ type: 'list', output }));
  addOutput(program.command('envtest'))
    .description('print the path of the envtest binaries, for KUBEBUILDER_ASSETS')
    .argument('[version]', 'the version of Kubernetes, 1.33 to 1.36, such as 1.34 or 1.34.1', 'latest')
    .option('--bin-dir <folder>', 'install the binaries in FOLDER/k8s/VERSION-OS-ARCH, as setup-envtest does')
    .allowExcessArguments(false)
    .action((kubernetesVersion: string, { output, binDir }: Common & { readonly binDir?: string }) =>
      take({ type: 'envtest', kubernetesVersion, binDir: binDir ?? null, output }),
    );
  addStandby(addOutput(program.command('prewarm')), (request, output) => take({ type: 'prewarm', output, request }));
  addOutput(program.command('version'))
    .description('print the version')
    .allowExcessArguments(false)
    .action(({ output }: Common) => {
      const text = output === 'json' ? JSON.stringify({ version }) : version;
      take({ type: 'print', text: `${text}\n`, exitCode: 0 });
    });
  program.command('serve', { hidden: true }).action(() => take({ type: 'serve' }));
}

interface RestoreCommandOptions extends Common {
  readonly dataDir: string;
  readonly masters: number;
  readonly etcdPrefix: string;
}

function addSnapshot(program: Command, take: TakeControl, takeRestore: Take): void {
  const { masters } = startOptions;
  const snapshot = program.command('snapshot').description('save and restore backups as etcd snapshots');
  common(snapshot.command('save'))
    .description('save a snapshot that threemaster and etcd can restore')
    .argument('<file>', 'the file to write')
    .action((path: string, options: Common) => take(options, { type: 'saveSnapshot', path }));
  addOutput(snapshot.command('restore'))
    .description('create a data directory from a threemaster or etcd snapshot, for `start --data-dir`')
    .argument('<file>', 'the file to read')
    .requiredOption('--data-dir <folder>', 'the new data directory')
    .option('--masters <count>', masters.help, parser(masters), masters.flag.default)
    .option('--etcd-prefix <path>', 'the etcd key prefix of the cluster in the snapshot', '/registry')
    .allowExcessArguments(false)
    .action((path: string, { output, dataDir, masters: count, etcdPrefix: prefix }: RestoreCommandOptions) =>
      takeRestore({ type: 'restoreSnapshot', output, path, dataDirectory: dataDir, masters: count, prefix }),
    );
}

function addFaults(program: Command, take: Take): void {
  const faults = program.command('faults').description('inject faults and run fault plans');
  common(faults.command('run'))
    .description('run a fault plan against a cluster, and return when all faults have ended; Ctrl-C ends them at once')
    .argument('<plan>', 'a YAML file, or a name that `faults list` prints')
    .option(
      '--seed <seed>',
      'the seed for random times and targets (default: the seed in the plan)',
      wholeNumber(0, Number.MAX_SAFE_INTEGER),
    )
    .action((plan: string, { name, output, seed }: Common & { seed?: number }) => {
      take({ type: 'runFaults', name, output, request: { plan, seed: seed ?? null } });
    });
  common(faults.command('inject'))
    .description('inject one fault of any kind, and return when it has ended; Ctrl-C ends it at once')
    .argument('<kind>', 'a name that `faults kinds` prints')
    .argument('<target>', "such as master-0, leader or 'random node'")
    .argument('[fields...]', 'the parameters of the fault, as in a plan step, such as for=3s by=50ms')
    .action((kind: string, target: string, fields: readonly string[], { name, output }: Common) => {
      take({ type: 'injectFault', name, output, command: { type: 'injectFault', kind, target, fields } });
    });
  addOutput(faults.command('kinds'))
    .description('list the kinds of faults')
    .allowExcessArguments(false)
    .action(({ output }: Common) => take({ type: 'listFaultKinds', output }));
  addOutput(faults.command('list'))
    .description('list the built-in fault plans')
    .allowExcessArguments(false)
    .action(({ output }: Common) => take({ type: 'listFaults', output }));
}

function addStart(program: Command, take: Take): void {
  const start = common(program.command('start'));
  const request = addOptionFlags(start, startOptions);
  groupStartFlags(start);
  start
    .summary('start a cluster in the foreground, or in the background with --detach')
    .description(
      'start a cluster and run until Ctrl-C, or with --detach, return when it is ready. An existing cluster restarts with its previous options',
    )
    .option('--detach', 'return when the cluster is ready, and keep it running in the background', false)
    .allowExcessArguments()
    .action(({ name, output, detach }: Common & { readonly detach: boolean }) => {
      if (start.args.length > 0)
        start.error("error: too many arguments for 'start'; use --config for a file, or --name for a name");
      const isUnnamed = request().config !== undefined && start.getOptionValueSource('name') === 'default';
      take({ type: 'start', name, output, isDetached: detach, request: request(), ...(isUnnamed && { isUnnamed }) });
    });
}

interface PushOptions extends Common {
  readonly entrypoint?: string;
  readonly cmd?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly workdir: string;
}

function addPush(program: Command, take: Take): void {
  common(program.command('push'))
    .description(
      "create an image from a folder, and push it to the registry in the image name, or else to the cluster's registry",
    )
    .argument('<image>', 'a name such as shop/web:v1, or with a registry: 127.0.0.1:5000/shop/web:v1')
    .argument('<folder>', 'the folder that becomes the root of the image')
    .option('--entrypoint <words>', "the program that the image starts, such as 'node /main.mjs'")
    .option('--cmd <words>', 'default arguments, which a pod can replace')
    .option('--env <name=value>', 'an environment variable; can be repeated', variable)
    .option('--workdir <folder>', 'the working directory in the image', '/')
    .action((image: string, directory: string, options: PushOptions) => {
      const { name, output, entrypoint = '', cmd = '', env = {}, workdir: workingDirectory } = options;
      const request = { image, directory, entrypoint: words(entrypoint), command: words(cmd), env, workingDirectory };
      take({ type: 'push', name, output, request });
    });
}

function words(text: string): string[] {
  return text.split(/\s+/).filter((word) => word !== '');
}

/** Collects the values of a repeated option. */
function variable(text: string, former: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> {
  const at = text.indexOf('=');
  if (at <= 0) throw new InvalidArgumentError('Must be NAME=VALUE.');
  return { ...former, [text.slice(0, at)]: text.slice(at + 1) };
}

function common(command: Command): Command {
  const { name } = startOptions;
  return addOutput(command)
    .option('--name <name>', `name of the cluster: ${name.form}`, parser(name), name.default)
    .allowExcessArguments(false);
}

function addOutput(command: Command): Command {
  return command.addOption(
    new Option('-o, --output <format>', 'output format').choices(['text', 'json']).default('text'),
  );
}

/** Without arguments, help is printed. Options without a command belong to the demo. */
function withCommand(given: readonly string[]): string[] {
  const [first = '--help', ...others] = given;
  const isWhole = !first.startsWith('-') || ['--help', '-h', '--version', '-v'].includes(first);
  return isWhole ? [first, ...others] : ['demo', first, ...others];
}
