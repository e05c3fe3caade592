/**
 * Runs `threemaster lab operator`, which tests an operator process with injected faults and prints the report, and
 * `threemaster lab replay` for a failure of such a test.
 */

import { existsSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { inSequence } from '../../base/shell-word.ts';
import { CommandError } from '../../cli/command-error.ts';
import { type OperatorRequest, repeatingWords } from '../../cli/core/lab-operator.ts';
import type { ReplayRequest } from '../../cli/core/lab-replay.ts';
import { progressLine } from '../../cli/core/progress-line.ts';
import { printReport } from '../../cli/lab/reports.ts';
import type { Terminal } from '../../cli/terminal.ts';
import { asTyped, typedCommand } from '../../cli/typed-command.ts';
import { manifestText } from '../../cluster/options/manifest.ts';
import type { CrashProgress } from '../../lab/controllers/options.ts';
import type { Failure } from '../../lab/engine/core/failure.ts';
import { spareFailurePath } from '../../lab/engine/failure-file.ts';
import { logPace } from '../../lab/reports/core/log-pace.ts';
import { typedWord, userShell } from '../../platform/system/user-shell.ts';
import { operatorGrammar } from './core/operator-fault.ts';
import type { ProgramCrashOptions } from './program-options.ts';
import { exploreOperator, type Presenter, replayProgram } from './search/explore-operator.ts';
import { spareSearchPath } from './search/search-file.ts';

/**
 * A second signal within this time is ignored, because a signal often arrives twice: for the process group, and from a
 * parent such as npx.
 */
const echoMs = 2_000;

/**
 * Returns 0 only if the operator survives all faults. A signal ends the test early, with a report of the runs so far.
 */
export async function testOperator(request: OperatorRequest, terminal: Terminal): Promise<number> {
  if (request.only !== null) checkFaults(request.only);
  const options = { ...(await optionsOf(request)), signal: interruption(), onProgress: showingProgress(terminal) };
  const presenter: Presenter = {
    repeat: (faults) => repeatingCommand(request, faults),
    replay: (file) => `Run it again: ${replayCommand(file)}`,
    show: (report) => {
      terminal.progress('');
      terminal.print(report.text);
      if (report.omitted + report.unsteady.length > 0 && request.only === null && existsSync(options.searchFile))
        terminal.print(`To try the rest, run the same command with --continue ${typedWord(options.searchFile)}`);
    },
  };
  terminal.progress('three runs without faults');
  const report = await exploreOperator(options, presenter).finally(() => terminal.progress(''));
  return report.ok ? 0 : 1;
}

async function optionsOf(request: OperatorRequest): Promise<ProgramCrashOptions & { readonly searchFile: string }> {
  const { program, scenario, prepare, replicas, faultsPerRun, runsMax, minutes, quietMs, settleMs, jobs } = request;
  const { only, deployment, isolate, namespace, ignore, masters, nodes, controllers, scheduler, bugs } = request;
  const { programs, shard } = request;
  const defaultSearchFile = `search-operator${shard ? `-${shard.replace('/', '-of-')}` : ''}.jsonl`;
  const optional = {
    programs,
    shard,
    only,
    runsMax,
    jobs,
    deployment,
    isolate,
    namespace,
    ignore,
    junitFile: request.junit,
  };
  return {
    program,
    scenario,
    prepare,
    replicas,
    faultsPerRun,
    minutes,
    quietMs,
    settleMs,
    ...Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== undefined && value !== null)),
    manifests: await Promise.all(
      (request.manifests ?? []).map(async (path) => (path === '-' ? standardInput() : path)),
    ),
    cluster: {
      ...(nodes !== undefined && { nodes }),
      bugs,
      ...(masters && { masters }),
      ...(controllers && { controllers }),
      ...(!scheduler && { scheduler }),
    },
    failureFile: request.save ?? spareFailurePath('failure-operator.json'),
    searchFile: typeof request.continue === 'string' ? request.continue : spareSearchPath(defaultSearchFile),
    resume: request.continue !== undefined,
  };
}

async function standardInput(): Promise<string> {
  if (process.stdin.isTTY)
    throw new CommandError(
      '--manifests - reads standard input: pipe the manifests in, as with `kustomize build FOLDER |`',
    );
  return `${await manifestText(await buffer(process.stdin), null)}\n`;
}

function showingProgress(terminal: Terminal): (progress: CrashProgress) => void {
  let startedMs = 0;
  const isDue = logPace();
  return ({ done, points }) => {
    if (done === 0) startedMs = performance.now();
    const elapsedMs = performance.now() - startedMs;
    terminal.progress(progressLine(done, points, elapsedMs), isDue(elapsedMs / 1_000));
  };
}

/** Runs `threemaster lab replay` for the failure of a program. Returns 0 only if no run fails. */
export async function replayOperator(failure: Failure, request: ReplayRequest, terminal: Terminal): Promise<number> {
  const { file, changes, about, until, html } = request;
  if (changes.length > 0 || (about ?? until) !== null)
    throw new CommandError(
      `${file} is from an operator test, whose messages cannot be changed or listed: pass only the file, and --html for its trace`,
    );
  terminal.warn(`running ${(failure.options['program'] as readonly string[]).map(typedWord).join(' ')}`);
  const report = await replayProgram(failure, replayCommand(file), interruption());
  const hasPage = report.toHtml !== undefined;
  await printReport(report, terminal, html !== null && hasPage ? [html] : []);
  if (html !== null && !hasPage) terminal.warn(`${html} was not written, because no run has failed`);
  return report.ok ? 0 : 1;
}

/**
 * Returns an AbortSignal that the first termination signal aborts. A later signal ends the process at once; the report
 * is written by then.
 */
function interruption(): AbortSignal {
  const interrupt = new AbortController();
  let firstMs = Infinity;
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.on(signal, () => {
      if (performance.now() - firstMs > echoMs) process.exit(1);
      firstMs = Math.min(firstMs, performance.now());
      interrupt.abort(`by ${signal}`);
    });
  return interrupt.signal;
}

function checkFaults(only: string): void {
  try {
    operatorGrammar.parse(only);
  } catch (error) {
    throw new CommandError(`--only: ${(error as Error).message}`);
  }
}

/** Returns null if the command cannot be printed as one line that works. The failure file has no such limits. */
function repeatingCommand(request: OperatorRequest, faults: string): string | null {
  const line = repeatingWords(request, faults)?.map(typedWord).join(' ');
  return line === undefined || /\p{Cc}/u.test(line) || asTyped(line) !== line ? null : commandHere(line);
}

function replayCommand(file: string): string {
  return commandHere(`lab replay ${typedWord(file.startsWith('-') ? `./${file}` : file)}`);
}

/** The operator and its files are found from the working directory, which `npm run` changes. */
function commandHere(line: string): string {
  const folder = process.cwd();
  const { PATH: searchPath = '', INIT_CWD: typedIn = folder } = process.env;
  const command = `${typedCommand({ searchPath, folder, file: process.argv[1] ?? '' })} ${line}`;
  return typedIn === folder ? command : inSequence(`cd ${typedWord(folder)}`, command, userShell());
}
