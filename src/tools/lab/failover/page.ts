/** The page of a report of failovers: for each fault, the times of the phases and the picture of the first rounds. */
import { escapeHtml, htmlPage, htmlTable, type PictureOf } from '../page/html.ts';
import { durationText } from '../page/time-scale.ts';
import type { Recording } from '../picture/recording.ts';
import type { FailoverResults, FailoverRow, FailoverSetup } from './results.ts';
import { type FailoverFault, type FailoverRound, failoverPhaseNames, failoverPhases } from './round.ts';
import { windowOf } from './windows.ts';

const faultTitles: Readonly<Record<FailoverFault, string>> = {
  kill: 'The leading master is killed',
  pause: 'The leading master is paused',
  partition: 'The leading master is disconnected from the others',
};

/** `pictureOf` takes a fault and the name of a set-up, such as `kill 3 masters`. */
export function failoverPage(report: FailoverResults, pictureOf: PictureOf): string {
  const faults = [...new Set(report.rounds.map(({ fault }) => fault))];
  const traffic = report
    .traffic()
    .map(({ fault, setup, sent, failed, longestGapMs }) => [
      faultTitles[fault],
      setup,
      String(sent),
      String(failed),
      durationText(longestGapMs),
    ]);
  return htmlPage(
    'Failovers of the leading master',
    `<p class="note">Time from the fault to the end of each phase. The expected times follow from the configured timings. Controllers and scheduler wait only if the lost master led them.</p>
${faults.map((fault) => section(report, fault, pictureOf)).join('\n')}
<h2>Requests to a Service during the failovers</h2>
${htmlTable(['Fault', 'Set-up', 'Sent', 'Failed', 'Longest time without an answer'], traffic)}`,
  );
}

/** Gives each phase of a round a lane, in place of the clients that have measured it. */
export function withPhases(recording: Recording, faultAtMs: number, phases: FailoverRound['phases']): Recording {
  const clients = failoverPhaseNames.flatMap((name) => {
    const tookMs = phases[name];
    if (tookMs === null) return [];
    const text = `${failoverPhases[name]} after ${durationText(tookMs)}`;
    const operation = { atMs: faultAtMs, untilMs: faultAtMs + tookMs, text, result: 'done' } as const;
    return [{ name: `until ${name}`, operations: [operation] }];
  });
  return { ...recording, clients };
}

function section(report: FailoverResults, fault: FailoverFault, pictureOf: PictureOf): string {
  const rows = report.rows().filter((row) => row.fault === fault);
  const byPhase = failoverPhaseNames.flatMap((phase) => rows.filter((row) => row.phase === phase));
  const cells = byPhase.map((row, index) => {
    const { setup, phase, times, missing } = row;
    return [
      byPhase[index - 1]?.phase === phase ? '' : failoverPhases[phase],
      setup,
      ...(['median', 'p90', 'p99', 'max'] as const).map((name) => (times === null ? '-' : durationText(times[name]))),
      expectedText(row, report.setups),
      times === null || missing === 0 ? '' : String(missing),
    ];
  });
  const pictures = report.setups.map(({ name }) => {
    const picture = pictureOf(`${fault} ${name}`);
    return picture === null ? '' : `<h3>The first round of ${escapeHtml(name)}</h3>\n${picture}`;
  });
  return `<h2>${faultTitles[fault]}</h2>
${htmlTable(['Until', 'Set-up', 'Median', 'p90', 'p99', 'Longest', 'Expected', 'Did not happen'], cells)}
${pictures.join('\n')}`;
}

function expectedText({ setup, fault, phase }: FailoverRow, setups: readonly FailoverSetup[]): string {
  const own = setups.find(({ name }) => name === setup);
  if (own === undefined || own.isLone) return '';
  const { fromMs, toMs } = windowOf(phase, fault, own.timings);
  return toMs === 0 ? 'at once' : [...new Set([fromMs, toMs])].map(durationText).join(' to ');
}
