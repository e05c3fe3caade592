/**
 * Parses a setup, which is the configuration of one cluster in `threemaster lab compare`, such as
 * `masters=5,learners=2,election=150`.
 */
import { InvalidArgumentError } from 'commander';
import { wholeNumber } from './option-flags.ts';

export interface LabSetup {
  /** The text on the command line. */
  readonly name: string;
  readonly masters: number;
  /** The number of masters without a vote. */
  readonly learners: number;
  readonly nodes?: number;
  readonly profile: 'fast' | 'kubernetes';
  /** The given timings, under the names of the cluster's options. */
  readonly timing: Readonly<Record<string, number>>;
  /** The added delay of messages between masters, in milliseconds. */
  readonly delayMs: number;
  /** With jitter: the longest delay. */
  readonly delayMaxMs?: number;
  /** The given settings of Raft. */
  readonly raft?: { readonly preVote?: boolean; readonly checkQuorum?: boolean; readonly readMode?: ReadMode };
  /** Regions, to which masters and nodes are assigned in turn. Empty if all are in one place. */
  readonly regions: readonly string[];
  /** Round-trip times between two regions, in milliseconds. */
  readonly roundTripMs: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

export const setupHelp =
  'one or more settings, separated by commas: masters=3, learners=1, nodes=3, profile=kubernetes, heartbeat=50, election=300 (ms), lease=2 (s), delay=40 or delay=1-70 (ms between masters), preVote=false, checkQuorum=false, readMode=lease, regions=eu/us with rtt=eu:us:80 (ms). Alternatives such as election=200/600 give one setup each';

const readModes = ['readIndex', 'lease', 'local'] as const;
type ReadMode = (typeof readModes)[number];
const setupsMax = 100;

const timings = { heartbeat: 'heartbeatMs', election: 'electionTimeoutMs', lease: 'roleLeaseSeconds' } as const;
const keys: ReadonlySet<string> = new Set([
  'masters',
  'learners',
  'nodes',
  'profile',
  'delay',
  'regions',
  'rtt',
  'preVote',
  'checkQuorum',
  'readMode',
  ...Object.keys(timings),
]);
const regionForm = /^[a-z0-9][a-z0-9-]*$/;

/** Parses a setup for each combination of its alternatives. Throws InvalidArgumentError. */
export function labSetups(text: string): readonly LabSetup[] {
  let texts: readonly (readonly string[])[] = [[]];
  for (const part of text.split(',')) {
    const [, key, values = ''] = /^(?!regions=|rtt=)(\w+)=(.*)$/.exec(part) ?? [];
    const parts = key === undefined ? [part] : values.split('/').map((value) => `${key}=${value}`);
    texts = texts.flatMap((former) => parts.map((each) => [...former, each]));
    if (texts.length > setupsMax) throw new InvalidArgumentError(`Must have at most ${setupsMax} combinations.`);
  }
  return texts.map((parts) => labSetup(parts.join(',')));
}

function labSetup(text: string): LabSetup {
  const given = new Map(text.split(',').map((part) => part.split('=', 2) as [string, string | undefined]));
  const number = (key: string, min: number, max: number, usual: number): number =>
    wholeNumber(min, max)(given.get(key) ?? String(usual));
  const profile = given.get('profile') ?? 'fast';
  if ([...given.keys()].some((key) => !keys.has(key)) || (profile !== 'fast' && profile !== 'kubernetes'))
    throw new InvalidArgumentError(`Must be ${setupHelp}.`);
  const masters = number('masters', 1, 7, 3);
  const timing = Object.entries(timings).flatMap(([key, name]) =>
    given.has(key) ? [[name, number(key, 1, 60_000, 0)] as const] : [],
  );
  const regions = given.get('regions')?.split('/') ?? [];
  if (!regions.every((region) => regionForm.test(region)))
    throw new InvalidArgumentError('Regions must be names of lower-case letters, digits and dashes: eu/us.');
  const [, shortest = '', longest] = /^([^-]*)(?:-(.*))?$/.exec(given.get('delay') ?? '0') ?? [];
  const delayMs = wholeNumber(0, 60_000)(shortest);
  const raft = raftSettings(given);
  return {
    name: text,
    masters,
    learners: number('learners', 0, masters - 1, 0),
    ...(given.has('nodes') ? { nodes: number('nodes', 0, 1_000, 0) } : {}),
    profile,
    timing: Object.fromEntries(timing),
    delayMs,
    ...(longest === undefined ? {} : { delayMaxMs: wholeNumber(delayMs, 60_000)(longest) }),
    ...(Object.keys(raft).length === 0 ? {} : { raft }),
    regions,
    roundTripMs: roundTrips(given.get('rtt')),
  };
}

function raftSettings(given: ReadonlyMap<string, string | undefined>): NonNullable<LabSetup['raft']> {
  const choices = { preVote: [true, false], checkQuorum: [true, false], readMode: readModes };
  const settings = Object.entries(choices).flatMap(([key, values]) => {
    const value = values.find((each) => String(each) === given.get(key));
    if (given.has(key) && value === undefined) throw new InvalidArgumentError(`${key} must be ${values.join(' or ')}.`);
    return value === undefined ? [] : [[key, value]];
  });
  return Object.fromEntries(settings);
}

/** Parses `eu:us:80/eu:asia:200`. */
function roundTrips(text: string | undefined): LabSetup['roundTripMs'] {
  const table: Record<string, Record<string, number>> = {};
  for (const part of text?.split('/') ?? []) {
    const [left = '', right = '', time, more] = part.split(':');
    if (time === undefined || more !== undefined)
      throw new InvalidArgumentError(
        'rtt must be two regions and the milliseconds between them: eu:us:80/eu:asia:200.',
      );
    table[left] = { ...table[left], [right]: wholeNumber(0, 60_000)(time) };
  }
  return table;
}
