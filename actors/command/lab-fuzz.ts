/** Runs `threemaster lab hunt`, and prints the failures that it finds. */
import type { HuntRequest } from '../../src/tools/cli/lab-fuzz.ts';
import { progressText } from '../../src/tools/lab/fuzz/report.ts';
import { hunt } from '../lab/fuzz/fuzz.ts';
import type { Terminal } from './terminal.ts';

/** Returns 0 only if there is no failure. */
export async function runHunt(request: HuntRequest, terminal: Terminal): Promise<number> {
  const { module, minutes, failuresMax, seed, bugs } = request;
  const report = await hunt(module, {
    minutes,
    seed,
    ...(failuresMax === null ? {} : { failuresMax }),
    bugs,
    onProgress: (figures) => terminal.progress(progressText(figures)),
  });
  terminal.progress('');
  terminal.print(report.text);
  return report.failures.length === 0 ? 0 : 1;
}
