/**
 * Describes the conditions of a `compare` or `measureFailover` experiment (its clusters, faults and load) in words, so
 * that readers of the HTML report need not see its code.
 */

import { faultNames } from '../../../cluster/faults/core/kinds.ts';
import type { FaultPlan, FaultStep } from '../../../cluster/faults/core/plan.ts';
import { mastersOf } from '../../../cluster/options/core/control-plane.ts';
import type { FaultRule } from '../../../runtime/host/faults/link-faults.ts';
import { countText, durationText, listText } from '../../reports/core/format.ts';
import type { Recording } from '../../reports/core/picture/recording.ts';
import type { Condition } from '../../reports/core/report-page.ts';
import { inRegion, type Regions } from './regions.ts';

/** What the page of a report needs besides the measurements. */
export interface Experiment {
  /** The traits of each setup, by name. */
  readonly setups: ReadonlyMap<string, readonly string[]>;
  readonly faults: readonly PlannedFault[];
  readonly load: readonly string[];
  /** The first runs, by design, or by fault and setup, such as `kill 3 masters`. */
  readonly recordings: ReadonlyMap<string, Recording>;
}

export interface PlannedFault {
  /** Such as `kill leader`. */
  readonly name: string;
  readonly details: string;
  /** Present if only this design gets the fault. */
  readonly design?: string | undefined;
}

/** For a report that is made from measurements alone. */
export const unknownExperiment: Experiment = { setups: new Map(), faults: [], load: [], recordings: new Map() };

/** The options whose values a report may show. Reports get shared, and other values can be secrets or paths. */
const shownOptions: ReadonlySet<string> = new Set([
  'controlPlane',
  'loadBalancer',
  'profile',
  'readMode',
  'controllers',
  'scheduler',
  'emulatedVersion',
  'featureGates',
  'bugs',
  'simulated',
]);

interface Layout {
  readonly cluster: Parameters<typeof mastersOf>[0] & {
    readonly learners?: number | undefined;
    readonly nodes?: number | undefined;
    readonly timing?: object | undefined;
  };
  readonly regions: Regions;
  readonly links: readonly FaultRule[];
}

/** Returns the size of a cluster, the options that were given, its sites and its links. */
export function traitsOf({ cluster, regions, links }: Layout): readonly string[] {
  const { learners = 0, nodes = 0, timing, ...others } = cluster;
  const options = Object.entries<unknown>({ ...others, ...timing }).flatMap(([option, value]) => {
    if (value === undefined || option === 'masters') return [];
    if (value === false || valueText(value) === '[]') return `no ${option}`;
    const isShown = shownOptions.has(option) || typeof value === 'number' || typeof value === 'boolean';
    return isShown ? `${option} ${valueText(value)}` : `custom ${option}`;
  });
  const sites = Object.entries(regions.members).flatMap(([site, members]) => (members.length === 0 ? [] : site));
  const masters = countText(mastersOf(cluster).length, 'master');
  return [
    `${masters}${learners > 0 ? ` (${learners} non-voting)` : ''}${sites.length > 0 ? ` in ${listText(sites)}` : ''}`,
    ...(nodes > 0 ? [countText(nodes, 'node')] : []),
    ...options,
    ...linkTexts(links),
  ];
}

/** Lists the setups with their own traits, and then the traits that all of them have. */
export function setupItems(names: readonly string[], { setups }: Experiment): Condition['items'] {
  const all = names.map((name) => setups.get(name) ?? []);
  const shared = all.length < 2 ? [] : (all[0] ?? []).filter((trait) => all.every((own) => own.includes(trait)));
  const items = names.map((name, index) => {
    return { name, text: (all[index] ?? []).filter((trait) => !shared.includes(trait)).join(', ') };
  });
  return shared.length === 0 ? items : [...items, { text: `Each with ${listText(shared)}.` }];
}

/** Rules with the same effect share a text. */
function linkTexts(links: readonly FaultRule[]): readonly string[] {
  const effectOf = ({ from: _from, to: _to, delayMinMs = 0, delayMaxMs = delayMinMs, ...rest }: FaultRule): string => {
    const delay = delayMaxMs > 0 ? [`${[...new Set([delayMinMs, delayMaxMs])].join('–')} ms delay`] : [];
    return listText([...delay, ...fieldTexts(rest)]);
  };
  return Array.from(Map.groupBy(links, effectOf), ([effect, rules]) => {
    if (rules.some(({ from, to }) => from === '*' && to === '*')) return `${effect} on all links`;
    const pairs = rules.flatMap(({ from, to }) => (from === to ? [] : `from ${from} to ${to}`));
    return `${effect} ${pairs.length === 1 ? pairs[0] : `on ${countText(pairs.length, 'link')}`}`;
  });
}

/** Describes each step of a valid plan in the words of the plan. */
export function planTexts(plan: FaultPlan | undefined, design?: string): readonly PlannedFault[] {
  return (plan?.steps ?? []).map((step: FaultStep) => {
    const fields = Object.entries(step).filter(([, value]) => value !== undefined);
    const isFault = ([field]: readonly [string, unknown]): boolean => faultNames.some((name) => name === field);
    const details = fields.filter((field) => !isFault(field)).map(([field, value]) => stepFieldText(field, value));
    return {
      name: fieldTexts(Object.fromEntries(fields.filter(isFault))).join(''),
      details: details.join(', '),
      design,
    };
  });
}

function stepFieldText(field: string, value: unknown): string {
  if (field === 'times') return countText(Number(value), 'time');
  const isMs = typeof value === 'number' && /^(at|for|every|within|by|run|of)$/.test(field);
  return `${field} ${valueText(value)}${isMs ? 'ms' : ''}`;
}

interface Load {
  /** The region of each client. */
  readonly clients: readonly string[];
  readonly workload?: unknown;
  readonly rate: number;
  readonly timeoutMs: number;
  readonly lastedMs: number | null;
  readonly regions: Regions;
}

export function loadTexts({ clients, workload, rate, timeoutMs, lastedMs, regions }: Load): readonly string[] {
  const groups = Array.from(
    Map.groupBy(clients, (region) => region),
    ([region, { length }]) => `${countText(length, 'client')}${inRegion(region)}`,
  );
  const work = workload === undefined ? 'creates ConfigMaps' : 'runs a custom workload';
  const pace = rate === Infinity ? 'without pauses' : `at ${rate} per second`;
  const time = lastedMs === null ? 'until the last fault is over' : `for ${durationText(lastedMs)}`;
  const trips = Object.entries(regions.roundTripMs).flatMap(([from, row]) =>
    Object.entries(row).map(([to, ms]) => `${from}–${to} ${ms} ms`),
  );
  return [
    `${listText(groups)}, ${time}. Each ${work} ${pace}, with a timeout of ${durationText(timeoutMs)}.`,
    ...(trips.length === 0 ? [] : [`Round trips: ${trips.join(', ')}.`]),
  ];
}

function fieldTexts(fields: object): readonly string[] {
  return Object.entries(fields).map(([field, value]) => `${field} ${valueText(value)}`);
}

function valueText(value: unknown, depth = 0): string {
  if (typeof value !== 'object' || value === null) return typeof value === 'function' ? 'a function' : String(value);
  if (depth === 3) return '…';
  if (Array.isArray(value)) return `[${value.map((item) => valueText(item, depth + 1)).join(', ')}]`;
  const fields = Object.entries(value).map(([field, item]) => `${field}: ${valueText(item, depth + 1)}`);
  return `{${fields.join(', ')}}`;
}
