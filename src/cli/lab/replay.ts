/** Runs `threemaster lab replay`: prints what led to a violation, and what would have prevented it. */

import { versionChanges } from '../../kubernetes/ports/server-catalog.ts';
import { readFailure } from '../../lab/engine/failure-file.ts';
import { type Run, replay } from '../../lab/replay/replay.ts';
import { cliAdditions } from '../cli-additions.ts';
import type { ReplayRequest } from '../core/lab-replay.ts';
import type { Terminal } from '../terminal.ts';
import { ReplayProgress } from './replay-progress.ts';
import { printReport } from './reports.ts';

/** Returns 0 if the failure is not found any more, as after a correction of the test. */
export async function runReplay(request: ReplayRequest, terminal: Terminal): Promise<number> {
  const { file, changes, about, until, html, tries } = request;
  const failure = await readFailure(file);
  if (failure.subject === 'program') return cliAdditions.get('lab replay').replayOperator(failure, request, terminal);
  using progress = new ReplayProgress(terminal);
  progress.begin(`replaying ${file}`);
  using original = await replay(file, {
    ...(request.runs === undefined ? {} : { runs: request.runs }),
    onProgress: ({ done, runs }) => {
      if (done === 1) progress.begin(`the saved run no longer fails: trying up to ${runs} variations of its faults`);
      progress.update(`tried ${done} of ${runs} variations of the saved faults`);
    },
  });
  const run = changes.length === 0 ? original : await original.change(...changes);
  progress.end();
  const isDeterministic = original.divergence.length === 0;
  if (!original.isSame && isDeterministic)
    terminal.warn('This is not the run that failed: the test or the release has changed since the file was written.');
  if (!original.isSame && (failure.node ?? process.versions.node) !== process.versions.node)
    terminal.warn(
      `The file is from Node.js ${failure.node}, and this is ${process.versions.node}. Pods can run differently on it.`,
    );
  if (!original.isSame) for (const change of versionChanges(failure, original.verdict.servers)) terminal.warn(change);
  if (original.search === null && !original.isSame) terminal.print('It still fails with the saved faults.');
  const isUsual = changes.length === 0 && about === null && until === null;
  if (!isUsual && !isDeterministic) terminal.print(original.divergence.join('\n'));
  if (!isUsual && original.search !== null) terminal.print(original.search.text);
  if (changes.length > 0) terminal.print(`${original.compare(run).text}\n`);
  const report = isUsual ? run : { text: requestedTrace(run, request), toHtml: () => run.toHtml() };
  await printReport(report, terminal, html === null ? [] : [html]);
  if (run.violation !== null && tries && isUsual && isDeterministic) await tryChanges(run, terminal, progress);
  return run.outcome === 'ok' ? 0 : 1;
}

function requestedTrace(run: Run, { about, until }: ReplayRequest): string {
  if (about !== null) return run.about(about, until ?? undefined).text;
  return (until === null ? run.before(run.violation) : run.until(until)).text;
}

async function tryChanges(run: Run, terminal: Terminal, progress: ReplayProgress): Promise<void> {
  progress.begin('looking for changes that prevent the violation (--no-tries skips this)');
  const preventions = await run.preventions({
    onProgress: ({ done, runs }) => progress.update(`tried ${done} of ${runs} changes`),
  });
  progress.end();
  await printReport(preventions, terminal);
}
