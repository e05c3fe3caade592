/** Runs `threemaster lab replay`: prints what led to a violation, and what would have prevented it. */

import { writeFile } from 'node:fs/promises';
import { readFailure } from '../lab/engine/failure-file.ts';
import { type Run, replay } from '../lab/replay/replay.ts';
import type { ReplayRequest } from './core/lab-replay.ts';
import { replayOperator } from './lab-operator.ts';
import type { Terminal } from './terminal.ts';

/** Returns 0 if the run passes, as after a correction of the test. */
export async function runReplay(request: ReplayRequest, terminal: Terminal): Promise<number> {
  const { file, changes, about, until, html, tries } = request;
  const failure = await readFailure(file);
  if (failure.subject === 'program') return replayOperator(failure, request, terminal);
  terminal.progress(`repeating the run of ${file}`);
  using original = await replay(file);
  const run = changes.length === 0 ? original : await original.change(...changes);
  terminal.progress('');
  if (!original.isSame)
    terminal.warn('This is not the run that failed: the test or its module has changed since the file was written.');
  if (changes.length > 0) terminal.print(`${original.compare(run).text}\n`);
  terminal.print(storyAsked(run, request));
  if (html !== null) {
    await writeFile(html, run.toHtml());
    terminal.warn(`wrote ${html}`);
  }
  const isUsual = changes.length === 0 && about === null && until === null;
  if (run.violation !== null && tries && isUsual) await tryChanges(run, terminal);
  return run.outcome === 'ok' ? 0 : 1;
}

function storyAsked(run: Run, { about, until }: ReplayRequest): string {
  if (about !== null) return run.about(about, until ?? undefined).text;
  return (until === null ? run.before(run.violation) : run.until(until)).text;
}

async function tryChanges(run: Run, terminal: Terminal): Promise<void> {
  const { text } = await run.preventions({
    onProgress: ({ done, runs }) => terminal.progress(`tried ${done} of ${runs} changes`),
  });
  terminal.progress('');
  terminal.print(text);
}
