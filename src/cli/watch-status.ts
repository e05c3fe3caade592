/**
 * `threemaster status --watch`: in a terminal, the status is updated in place. Otherwise each change is printed as a
 * block of lines, or as one line of JSON.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterStatus } from '../cluster/reports/core/cluster-status.ts';
import { type CommandContext, mustRead } from './control.ts';
import { ControlClient, FrozenError } from './control-client.ts';
import type { OutputFormat } from './core/output-format.ts';
import { absenceReport } from './core/reports.ts';
import { visibleText } from './core/visible-text.ts';
import { fitted, watchReport, withColors, withoutPositions } from './core/watch-report.ts';
import { printResult } from './terminal.ts';

/**
 * The pause between two requests. A large cluster takes long to respond, so the pause is at least twice the time of the
 * last response.
 */
const recheckMs = 250;
const restFactor = 2;

const clearRest = '\u001B[J';
const clearLine = '\u001B[K';
const hideCursor = '\u001B[?25l';
const showCursor = '\u001B[?25h';

/** Returns 0 after Ctrl-C, and 1 if the cluster has ended. */
export async function watchStatus(context: CommandContext, name: string, output: OutputFormat): Promise<number> {
  const { home, terminal } = context;
  const interrupt = new AbortController();
  const end = (): void => interrupt.abort();
  process.once('SIGINT', end).once('SIGTERM', end);
  // The reader of the output may close it, as `head` does.
  process.stdout.once('error', end);
  const show = output === 'text' && process.stdout.isTTY ? drawn() : printed(context, output);
  try {
    while (!interrupt.signal.aborted) {
      const record = await mustRead(home, name);
      const summary = home.summaryOf(name, record);
      if (summary.state !== 'running' || record.running === null) {
        printResult(terminal, output, absenceReport(summary, context.command), {
          ...summary,
          ready: false,
          leader: null,
        });
        return 1;
      }
      const askedMs = performance.now();
      const client = new ControlClient(name, record.running, terminal.warn);
      const asked = client.send({ type: 'status', rollouts: true }, interrupt.signal);
      const status = (await asked.catch((error: unknown) => {
        // The cluster may have ended since its record was read, and a frozen one may resume.
        const isOver = interrupt.signal.aborted || home.summaryOf(name, record).state !== 'running';
        if (!isOver && !(error instanceof FrozenError)) throw error;
        return null;
      })) as ClusterStatus | null;
      if (status !== null) show({ ...summary, ...status }, name);
      const pauseMs = Math.max(recheckMs, status === null ? 0 : restFactor * (performance.now() - askedMs));
      await sleep(pauseMs, null, { signal: interrupt.signal }).catch(() => {});
    }
    return 0;
  } finally {
    if (process.stdout.isTTY) process.stdout.write(showCursor);
  }
}

type Show = (status: ClusterStatus, name: string) => void;

/** Prints the status when it changes. Ignores positions in logs, which change all the time. */
function printed({ terminal }: CommandContext, output: OutputFormat): Show {
  let shown = '';
  return (status, name) => {
    const text = watchReport(name, withoutPositions(status));
    if (text === shown) return;
    const separator = shown === '' ? '' : '\n';
    shown = text;
    printResult(terminal, output, `${separator}${watchReport(name, status)}`, status);
  };
}

/** Overwrites the last output in one write, so that it does not flicker. */
function drawn(): Show {
  const isPlain = (process.env['NO_COLOR'] ?? '') !== '';
  let shown = '';
  let height = 0;
  return (status, name) => {
    // Some terminals report a size of 0.
    const { columns, rows } = process.stdout;
    const lines = fitted(visibleText(watchReport(name, status)), columns || 80, rows || 24);
    const text = lines.map((line) => `${isPlain ? line : withColors(line)}${clearLine}\n`).join('');
    if (text === shown) return;
    const back = height === 0 ? hideCursor : `\u001B[${height}A`;
    process.stdout.write(`${back}${text}${clearRest}`);
    shown = text;
    height = lines.length;
  };
}
