/** `threemaster lab score`: plants known bugs, and prints which of them the checks of `lab stress` notice. */

import { score } from '../../lab/score/score.ts';
import type { ScoreRequest } from '../core/lab-commands.ts';
import type { Terminal } from '../terminal.ts';
import { printReport } from './reports.ts';

/** Returns 0 only if each bug was seen, and nothing without a bug. */
export async function runScore({ bugs, seeds, control }: ScoreRequest, terminal: Terminal): Promise<number> {
  const report = await score({
    ...(bugs === null ? {} : { bugs }),
    seeds,
    control,
    onProgress: ({ bug, seen }) =>
      terminal.progress(`${bug ?? 'no bug'}: ${seen === null ? 'nothing detected' : 'detected'}`),
  });
  await printReport(report, terminal);
  return report.ok ? 0 : 1;
}
