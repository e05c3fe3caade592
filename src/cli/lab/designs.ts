/**
 * Runs `threemaster lab compare` for designs, which are cluster configurations that are simulated under the same load
 * and faults, and prints a row for each.
 */

import { documentCharactersMax, SingleDocument } from '../../cluster/options/yaml-file.ts';
import { masterName } from '../../cluster/topology/member-list.ts';
import { compare } from '../../lab/designs/compare.ts';
import type { DesignRegions } from '../../lab/designs/core/regions.ts';
import type { Design } from '../../lab/designs/options.ts';
import { readTextFile } from '../../platform/io/files/text-file.ts';
import { CommandError } from '../command-error.ts';
import type { DesignsRequest } from '../core/lab-commands.ts';
import type { LabSetup } from '../core/lab-setup.ts';
import { isMilestone, progressLine } from '../core/progress-line.ts';
import { faultPlanNamed } from '../fault-plans.ts';
import type { Terminal } from '../terminal.ts';
import { printReport } from './reports.ts';

/** Ctrl-C ends the comparison after the current run, and the runs until then are reported. */
export async function runDesigns(request: DesignsRequest, terminal: Terminal): Promise<number> {
  const { setups, regions, clients, faults, seeds, firstSeed, seconds, reports } = request;
  const twice = setups.find(({ name }, index) => setups.findIndex((other) => other.name === name) < index);
  if (twice !== undefined) throw new CommandError(`${twice.name} is given twice: two designs need different settings`);
  const startedMs = performance.now();
  const interrupt = new AbortController();
  process.once('SIGINT', () => interrupt.abort());
  const report = await compare(Object.fromEntries(setups.map((setup) => [setup.name, designOf(setup)])), {
    ...(regions === null ? {} : { regions: await regionsIn(regions) }),
    ...(clients === null ? {} : { clients }),
    ...(faults === null ? {} : { faults: await faultPlanNamed(faults) }),
    seeds,
    firstSeed,
    ...(seconds === null ? {} : { seconds }),
    signal: interrupt.signal,
    onProgress: ({ done, runs }) =>
      terminal.progress(progressLine(done, runs, performance.now() - startedMs), isMilestone(done, runs)),
  });
  await printReport(report, terminal, reports);
  return 0;
}

function designOf(setup: LabSetup): Design {
  const { name, masters, learners, nodes = 0, profile, timing, raft, regions, roundTripMs } = setup;
  if (Object.keys(roundTripMs).length > 0)
    throw new CommandError(
      `${name}: rtt cannot be set for one design; all designs share the round-trip times of --regions`,
    );
  const sites = regions.length === 0 ? {} : { sites: regions };
  return { masters, learners, nodes, profile, timing, ...raft, ...sites, links: delayedLinks(setup) };
}

/** Returns the rules for the delay between the masters of a setup. */
export function delayedLinks({ masters, delayMs, delayMaxMs = delayMs }: LabSetup): NonNullable<Design['links']> {
  const names = Array.from({ length: delayMaxMs === 0 ? 0 : masters }, (_, index) => masterName(index));
  return names.flatMap((from) => names.map((to) => ({ from, to, delayMinMs: delayMs, delayMaxMs })));
}

/** `compare` checks the contents. */
async function regionsIn(path: string): Promise<DesignRegions> {
  const text = await readTextFile(path, documentCharactersMax).catch((error: Error) => {
    throw new CommandError(`${path} cannot be read: ${error.message}`);
  });
  const document = new SingleDocument(text, (problem) => new CommandError(`${path}: ${problem}`));
  return (document.assertUnambiguous('describe all sites in one').value ?? null) as unknown as DesignRegions;
}
