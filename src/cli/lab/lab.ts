/** Runs `threemaster lab`: experiments with separate clusters. Prints a report, and writes report files. */

import type { ClusterOptions } from '../../cluster/options/options.ts';
import { compare } from '../../lab/designs/compare.ts';
import { distribute } from '../../lab/designs/core/regions.ts';
import { memberNames } from '../../lab/designs/layout.ts';
import { measureFailover } from '../../lab/designs/measure-failover.ts';
import type { ComparisonOptions, Setup } from '../../lab/designs/options.ts';
import { spareFailurePath } from '../../lab/engine/failure-file.ts';
import type { WorkloadName } from '../../lab/stress/catalog.ts';
import type { StressProgress } from '../../lab/stress/options.ts';
import { stress } from '../../lab/stress/stress.ts';
import { containTests } from '../../lab/user-code/stray-errors.ts';
import { prepareOutputFile } from '../../platform/io/files/output-file.ts';
import { cliAdditions } from '../cli-additions.ts';
import type { FailoverRequest, LabRequest, StressRequest } from '../core/lab-commands.ts';
import type { LabSetup } from '../core/lab-setup.ts';
import { isMilestone, progressLine } from '../core/progress-line.ts';
import { faultPlanNamed } from '../fault-plans.ts';
import type { Terminal } from '../terminal.ts';
import { asTyped } from '../typed-command.ts';
import { delayedLinks, runDesigns } from './designs.ts';
import { runFuzz } from './fuzz.ts';
import { runReplay } from './replay.ts';
import { printReport } from './reports.ts';
import { runScore } from './score.ts';

/** The number of nodes of each cluster in a comparison. */
const usualNodes = 2;

export async function runLab(request: LabRequest, plain: Terminal): Promise<number> {
  const terminal = { ...plain, print: (text: string) => plain.print(asTyped(text)) };
  for (const file of 'reports' in request ? request.reports : []) prepareOutputFile(file);
  if (request.type === 'replay' && request.html !== null) prepareOutputFile(request.html);
  if (request.type === 'operator') return cliAdditions.get('lab operator').testOperator(request, terminal);
  if (request.type === 'score') return runScore(request, terminal);
  if (request.type === 'designs') return runDesigns(request, terminal);
  // Code that a test has left running can throw at any time until the process ends.
  containTests();
  if (request.type === 'fuzz') return runFuzz(request, terminal).finally(exitSoon);
  if (request.type === 'replay') return runReplay(request, terminal).finally(exitSoon);
  return request.type === 'stress' ? runStress(request, terminal).finally(exitSoon) : runFailovers(request, terminal);
}

/** Ends the process when its exit code is set and its output is written, even if the test has left a client open. */
function exitSoon(): void {
  setTimeout(() => process.stdout.write('', () => process.stderr.write('', () => process.exit()))).unref();
}

/** Returns 0 only if the cluster passed all checks. */
async function runStress(request: StressRequest, terminal: Terminal): Promise<number> {
  const { module, masters, nodes: count, seconds, workloads, faults, seed, save, report } = request;
  const failureFile = save ?? (seed === null ? null : spareFailurePath(`failure-${seed}.json`));
  const options = {
    ...(masters === undefined ? {} : { masters }),
    ...(request.profile && { profile: request.profile }),
    ...(count === undefined ? {} : { nodes: count }),
    ...(seconds === undefined ? {} : { seconds }),
    ...(faults === null ? {} : { faults: await faultPlanNamed(faults) }),
    ...(seed === null ? {} : { simulated: { seed } }),
    ...(report === undefined ? {} : { reportFile: report }),
    ...(failureFile === null ? {} : { failureFile }),
    onProgress: ({ seconds: passed, workloads: now }: StressProgress) => {
      const rates = now.map(({ workload, rate }) => `${workload} ${rate.toFixed(0)}/s`);
      const whole = seconds === undefined ? '' : ` of ${seconds}`;
      terminal.progress(`${passed.toFixed(0)}${whole} s  ${rates.join('  ')}`);
    },
  };
  // `stress` refuses unknown workloads and names the known ones.
  const known = workloads as readonly WorkloadName[] | undefined;
  const verdict = await (module === null
    ? stress({ ...options, workloads: known ?? [] })
    : stress({ ...options, module, ...(known === undefined ? {} : { workloads: known }) }));
  await printReport(verdict, terminal);
  return verdict.ok ? 0 : 1;
}

/** Measures failovers. Ctrl-C ends the experiment after the current round, and the rounds until then are reported. */
async function runFailovers(request: FailoverRequest, terminal: Terminal): Promise<number> {
  const startedMs = performance.now();
  const interrupt = new AbortController();
  process.once('SIGINT', () => interrupt.abort());
  const options: ComparisonOptions = {
    faults: request.faults,
    rounds: request.rounds,
    signal: interrupt.signal,
    onProgress: ({ done, rounds }) =>
      terminal.progress(progressLine(done, rounds, performance.now() - startedMs), isMilestone(done, rounds)),
  };
  const cluster: ClusterOptions = request.seed === null ? {} : { simulated: { seed: request.seed } };
  const report =
    request.type === 'failover'
      ? await measureFailover({
          ...options,
          masters: request.masters,
          cluster: { ...cluster, profile: request.profile ?? 'fast' },
        })
      : await compare(setupOf(request.setups[0], cluster), setupOf(request.setups[1], cluster), options);
  await printReport(report, terminal, request.reports);
  return 0;
}

function setupOf(setup: LabSetup, cluster: ClusterOptions): Setup {
  const { name, masters, learners, nodes = usualNodes, profile, timing, raft, regions, roundTripMs } = setup;
  const members = distribute(memberNames(masters, nodes), regions);
  return {
    name,
    cluster: { ...cluster, masters, learners, nodes, profile, timing, ...raft },
    links: delayedLinks(setup),
    ...(regions.length === 0 ? {} : { regions: { members, roundTripMs } }),
  };
}
