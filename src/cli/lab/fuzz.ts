/** Runs `threemaster lab fuzz`, and prints the failures that it finds. */

import { progressText } from '../../lab/fuzz/core/report.ts';
import { fuzz } from '../../lab/fuzz/fuzz.ts';
import { logPace } from '../../lab/reports/core/log-pace.ts';
import { performance } from '../../waiting/real-timers.ts';
import type { FuzzRequest } from '../core/lab-fuzz.ts';
import { EndSignals } from '../end-signals.ts';
import type { Terminal } from '../terminal.ts';
import { printReport } from './reports.ts';

/** Returns 0 only if faults happened, and all runs have passed. Ctrl-C ends the search with the report so far. */
export async function runFuzz(request: FuzzRequest, terminal: Terminal): Promise<number> {
  const { module, minutes, runs, threads, failuresMax, seed, bugs, wholeCluster = false } = request;
  const signals = new EndSignals();
  const interrupt = new AbortController();
  void signals.asked.then(() => interrupt.abort());
  const isDue = logPace();
  const beganMs = performance.now();
  const report = await fuzz(module, {
    signal: interrupt.signal,
    minutes,
    runs,
    threads,
    seed,
    bugs,
    wholeCluster,
    reportFile: request.report,
    ...(failuresMax === null ? {} : { failuresMax }),
    onProgress: (figures) => terminal.progress(progressText(figures), isDue(figures.seconds)),
    onFound(text) {
      terminal.progress('');
      terminal.warn(text);
    },
    onShrinking: (line, isSmaller) =>
      terminal.progress(line, isDue((performance.now() - beganMs) / 1_000) || isSmaller),
  }).finally(() => signals.close());
  await printReport(report, terminal);
  if (request.report !== undefined) terminal.warn(`wrote ${request.report}`);
  return report.ok ? 0 : 1;
}
