/** Runs a measurement as a trial: in a new cluster whose members are in their regions, with pictures of its runs. */

import type { SiteLayout } from '../../../src/tools/lab/designs/places.ts';
import type { PictureOf } from '../../../src/tools/lab/page/html.ts';
import type { Recording } from '../../../src/tools/lab/picture/recording.ts';
import { runningOf } from '../../cluster/cluster.ts';
import { masterName } from '../../cluster/folder/member-list.ts';
import type { Cluster, ClusterOptions } from '../../cluster/index.ts';
import { pictureOnPage } from '../../cluster/recording/run-recorder.ts';
import { nodeName } from '../../cluster/topology/names.ts';
import { runTrial } from '../engine/run-trial.ts';
import type { MeasurementSetup } from '../subject.ts';

/**
 * Resolves with the result of `measure`, and rejects like it. A cluster that floods itself with messages is an error.
 */
export async function runMeasurement<Result>(
  options: ClusterOptions,
  measure: (cluster: Cluster) => Promise<Result>,
): Promise<Result> {
  const setup = { cluster: options, measure } satisfies MeasurementSetup;
  const seed = options.simulated?.seed ?? null;
  const result = await runTrial({ seed, subject: 'measurement', module: null, options: setup, steps: [] });
  if (!('measured' in result)) throw new Error(result.verdict.text);
  return result.measured as Result;
}

/** Returns the names of the masters and of the nodes of a cluster that has not started. */
export function memberNames(masters: number, nodes: number): readonly [readonly string[], readonly string[]] {
  return [
    Array.from({ length: masters }, (_, index) => masterName(index)),
    Array.from({ length: nodes }, (_, index) => nodeName(index)),
  ];
}

/** Puts the members into their sites, and delays the links between them. */
export async function placeMembers(
  cluster: Cluster,
  { sites, links }: Pick<SiteLayout, 'sites' | 'links'>,
): Promise<void> {
  runningOf(cluster).faults.sites = sites;
  await cluster.disturb(...links);
}

export function picturesOf(recordings: ReadonlyMap<string, Recording>): PictureOf {
  return (name) => {
    const recording = recordings.get(name);
    return recording === undefined ? null : pictureOnPage(recording);
  };
}
