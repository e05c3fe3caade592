/** Compares what entry points do in a pod with what they do with the real programs. */
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../src/index.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { findPackaged } from '../../support/installed.ts';
import { has } from '../../support/needs.ts';
import { type Difference, differences } from './differences.ts';
import { type EntryPoint, type Outcome, titleOf } from './entry-point.ts';
import { outcomeInPod, writeImage } from './in-pod.ts';
import { hasNamespaces, outcomeOnLinux } from './on-linux.ts';

const programs = ['dash', 'busybox', 'bash', 'tini', 'dumb-init', 'python3'];

export const hasJudges = has('linux') && hasNamespaces() && programs.every((name) => findPackaged(name) !== null);

/** Most of the time of a case is a wait for its grace period. */
async function sideBySide<Result>(count: number, run: (index: number) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = [];
  let next = 0;
  async function work(): Promise<void> {
    for (let index = next++; index < count; index = next++) results[index] = await run(index);
  }
  await Promise.all([work(), work(), work(), work()]);
  return results;
}

export function outcomesOnLinux(cases: readonly EntryPoint[]): Promise<readonly Outcome[]> {
  const root = temporaryProject({});
  return sideBySide(cases.length, (index) =>
    outcomeOnLinux(cases[index], join(root, String(index)), findPackaged(cases[index].shell)),
  );
}

/** Expects that each case agrees or is a known difference. Resolves with those that do not agree. */
export async function compareInPods(
  cases: readonly EntryPoint[],
  expected: readonly Outcome[],
  mode: ClusterOptions,
): Promise<readonly EntryPoint[]> {
  const root = temporaryProject({});
  const images = Object.fromEntries(cases.map((_, index) => [`case-${index}`, join(root, String(index))]));
  for (const [index, each] of cases.entries()) writeImage(images[`case-${index}`], each);
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', images, ...mode });
  const outcomes = await sideBySide(cases.length, (index) => outcomeInPod(cluster, `case-${index}`, cases[index]));
  return cases.filter((each, index) => {
    const { log, ...actual } = outcomes[index];
    const title = titleOf(each);
    if (isDeepStrictEqual(actual, expected[index])) return false;
    const isAsListed = (known: Difference): boolean =>
      'message' in known ? known.message.test(log) : known.isExpected(actual, expected[index]);
    const isKnown = differences.some((known) => known.title.test(title) && isAsListed(known));
    if (!isKnown) expect.soft(actual, `${title}\n${log.replace(/^seen.*\n/gm, '')}`).toEqual(expected[index]);
    return true;
  });
}
