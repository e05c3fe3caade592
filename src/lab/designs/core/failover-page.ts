/**
 * Builds the content of the HTML report of `measureFailover`. It begins with the question of the experiment and its
 * answer, followed by the figures for each fault. A series is all rounds (single failovers) with one cluster setup and
 * one fault.
 */

import { countText, durationText, listText, profileNote, type Table, tableOf } from '../../reports/core/format.ts';
import type { Condition, ReportPage, ReportSection } from '../../reports/core/report-page.ts';
import { type Experiment, setupItems } from './experiment.ts';
import {
  type FailoverFault,
  type FailoverPhase,
  failoverPhaseNames,
  failoverPhases,
  loneOutageMs,
  phaseLimitMs,
  roleOf,
  roundsOf,
  windowOf,
} from './failover-round.ts';
import { failuresText, rowOf, type Series, trafficOf, writesNote, writesOf } from './failover-rows.ts';
import { intervalCharts, type Measure, quoted, resultSentence } from './measures.ts';

const faultTexts: Readonly<Record<FailoverFault, { readonly done: string; readonly text: string }>> = {
  kill: { done: 'killed', text: 'the leading master crashes, and its connections close' },
  pause: { done: 'paused', text: 'the leading master freezes, and its connections stay open' },
  partition: { done: 'partitioned', text: 'the leading master is disconnected from all other members' },
};

const phasesNote = `Times count from the fault. A phase counts only the rounds in which the failed master was the leader for it: of the store, the controllers or the scheduler. The expected times follow from the configured timings. A phase that did not end counts as ${durationText(phaseLimitMs)} in sentences and charts, and is left out of the times in tables.`;

export function failoverPage(all: readonly Series[], experiment: Experiment): ReportPage {
  const byFault = [...Map.groupBy(all, ({ fault }) => fault)];
  const happenings = byFault.map(([fault]) => faultTexts[fault].done);
  const lone = [...new Set(all.flatMap(({ name, isLone }) => (isLone ? quoted(name) : [])))];
  const outages = byFault.map(([fault, own]) =>
    phaseMeasure(`write downtime after a ${fault}`, 'written', ranked(own)),
  );
  const loneNote = `${listText(lone)} cannot fail over, and is never ranked against setups that can: the experiment restarts the only master at once after a kill, and ends other faults after ${durationText(loneOutageMs)}.`;
  return {
    title: `How soon do writes succeed again when the leading master is ${listText(happenings, 'or') || 'lost'}?`,
    result: resultSentence(outages, 'round', scopeOf(all)),
    warnings: lone.length === 0 ? [] : [loneNote],
    conditions: conditionsOf(all, experiment),
    sections: byFault.map(([fault, own]) => faultSection(fault, own, experiment)),
  };
}

/** Leaves out the setups with a single master, unless all are, because the experiment itself decides their downtime. */
function ranked(all: readonly Series[]): readonly Series[] {
  return all.every(({ isLone }) => isLone) ? all : all.filter(({ isLone }) => !isLone);
}

function scopeOf(all: readonly Series[]): string {
  const names = new Set(ranked(all).map(({ name }) => name));
  return names.size > 1 && ranked(all).length < all.length ? 'among the setups that can fail over, ' : '';
}

function phaseMeasure(name: string, phase: FailoverPhase, all: readonly Series[]): Measure {
  const samplesOf = ({ rounds }: Series): readonly number[] =>
    roundsOf(roleOf(phase), rounds).map(({ phases }) => phases[phase] ?? phaseLimitMs);
  return { name, unit: 'ms', setups: all.map((series) => ({ name: series.name, samples: samplesOf(series) })) };
}

function downtimes(all: readonly Series[]): readonly Measure[] {
  return [
    phaseMeasure('write downtime', 'written', all),
    phaseMeasure('controller downtime', 'controlled', all),
    phaseMeasure('scheduler downtime', 'scheduled', all),
  ];
}

function conditionsOf(all: readonly Series[], experiment: Experiment): readonly Condition[] {
  const faults = Array.from(
    Map.groupBy(all, ({ fault }) => fault),
    ([name, own]) => {
      const counts = [...new Set(own.map(({ rounds }) => countText(rounds.length, 'round')))];
      return { name, text: `${faultTexts[name].text} (${listText(counts, 'or')})` };
    },
  );
  const load = [`API writes: ${writesNote}`, 'A node sends requests to a Service.'];
  const names = [...new Set(all.map(({ name }) => name))];
  return [
    { title: 'Setups', items: setupItems(names, experiment) },
    { title: 'Faults', items: faults },
    { title: 'Load', items: [...load, profileNote(all.map(({ profile }) => profile))].map((text) => ({ text })) },
  ];
}

function faultSection(fault: FailoverFault, all: readonly Series[], { recordings }: Experiment): ReportSection {
  const failedWrites: Measure = {
    name: 'failed API writes',
    unit: 'failed writes per round',
    setups: all.map(({ name, rounds }) => ({ name, samples: rounds.flatMap(({ writes }) => writes?.failed ?? []) })),
  };
  const requests = tableOf(all, [
    ['Setup', ({ name }) => name],
    ['API writes failed', (series) => failuresText(writesOf(series))],
    ['Service requests failed', (series) => failuresText(trafficOf(series))],
    ['Longest Service downtime', (series) => durationText(trafficOf(series).longestGapMs)],
  ]);
  const loneLast = all.toSorted((one, other) => Number(one.isLone) - Number(other.isLone));
  const runs = loneLast.flatMap(({ name }) => {
    const recording = recordings.get(`${fault} ${name}`);
    return recording === undefined ? [] : { name: `First round of ${name}`, recording };
  });
  return {
    title: `The leading master is ${faultTexts[fault].done}`,
    blocks: [
      { type: 'sentence', text: resultSentence(downtimes(ranked(all)), 'round', scopeOf(all)) },
      intervalCharts([...downtimes(all), failedWrites]),
      { type: 'table', label: `Phases after a ${fault}`, table: phasesTable(all) },
      { type: 'note', text: phasesNote },
      { type: 'table', label: `Requests during a ${fault}`, table: requests },
      { type: 'runs', runs },
    ],
  };
}

function phasesTable(all: readonly Series[]): Table {
  const rows = failoverPhaseNames.flatMap((phase) =>
    all.map((series, index) => {
      const { times, missing } = rowOf(series, phase);
      const due = windowOf(phase, series.fault, series.timings, series.profile);
      const expected = due[1] === 0 ? 'at once' : [...new Set(due)].map(durationText).join(' to ');
      return [
        index === 0 ? failoverPhases[phase] : '',
        series.name,
        String((times?.count ?? 0) + missing),
        ...(['median', 'p90', 'p99', 'max'] as const).map((name) => (times === null ? '-' : durationText(times[name]))),
        series.isLone ? '' : expected,
        times === null || missing === 0 ? '' : String(missing),
      ];
    }),
  );
  return [['Until', 'Setup', 'Rounds', 'Median', 'p90', 'p99', 'Longest', 'Expected', 'Did not happen'], ...rows];
}
