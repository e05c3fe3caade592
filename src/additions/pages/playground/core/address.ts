/**
 * Encodes a run of the playground (the options of its simulated cluster and the user's actions) in the fragment of a
 * URL, and parses it again. The simulation is deterministic, so such a link repeats the run.
 */
import {
  argumentProblem,
  exactFields,
  listBetween,
  numberFrom,
  object,
  oneOf,
  text,
  trueOrFalse,
  wholeNumber,
} from '../../../../base/argument-checks.ts';
import { type Action, callProblem } from './calls.ts';
import { playgroundActionsMax, playgroundAddressMax, playgroundRunMsMax } from './limits.ts';
import { type ScenarioName, scenarios } from './scenarios.ts';
import { defaultSetup, type Setup, setupCheck } from './setup.ts';

/** All that is needed to repeat a run. */
export interface Run {
  readonly setup: Setup;
  /** In the order of their times, which all differ. */
  readonly actions: readonly Action[];
  /** The guided scenario, and the number of its steps that are done. */
  readonly guide?: { readonly scenario: ScenarioName; readonly step: number };
  /** The moment at which a link was made, and the trace hash at that moment. */
  readonly end?: { readonly atMs: number; readonly hash: string };
  /** Where the run goes on after it has been repeated. It is no part of the address. */
  readonly position?: Position;
}

/** Where the user was in a run. The browser's history keeps this beside the address, so that a reload returns there. */
export interface Position {
  readonly atMs: number;
  /** The number of the latest message that was sent. */
  readonly lastMessage: number;
  readonly speed: number;
  readonly isPlaying: boolean;
}

export type ParsedAddress =
  { readonly type: 'run'; readonly run: Run } | { readonly type: 'malformed'; readonly message: string };

/** The fields of the fragment whose values are plain text. The other fields are JSON. */
const textFields: ReadonlySet<string> = new Set([
  'layout',
  'profile',
  'readMode',
  'emulatedVersion',
  'scenario',
  'hash',
]);
/**
 * A link ends at the next whole millisecond without an event (see `Session.reachFreeMoment`), which can be a little
 * after the time limit of a run.
 */
const moment = wholeNumber(1, 2 * playgroundRunMsMax);

export function runOfScenario(scenario: ScenarioName): Run {
  return { setup: { ...defaultSetup, ...scenarios[scenario].setup }, actions: [], guide: { scenario, step: 0 } };
}

/**
 * Returns a text such as `seed=1&masters=5&actions=…`. Options with their default value are left out, except the seed.
 */
export function addressOf({ setup, actions, guide, end }: Run): string {
  const defaults = guide === undefined ? defaultSetup : runOfScenario(guide.scenario).setup;
  const chosen = Object.entries(setup).filter(([name, value]) => value !== defaults[name as keyof Setup]);
  const all = { seed: setup.seed, ...Object.fromEntries(chosen), ...guide, ...end };
  return Object.entries(actions.length === 0 ? all : { ...all, actions })
    .map(
      ([name, value]) => `${name}=${encodeURIComponent(textFields.has(name) ? String(value) : JSON.stringify(value))}`,
    )
    .join('&');
}

/** The empty address stands for the first scenario, and `scenario=NAME` alone for the beginning of that one. */
export function parseAddress(address: string): ParsedAddress {
  if (address === '') return { type: 'run', run: runOfScenario('failover') };
  if (address.length > playgroundAddressMax) return malformed(`it has more than ${playgroundAddressMax} characters`);
  const fields = new Map<string, unknown>();
  for (const part of address.split('&')) {
    const [name = '', encoded = ''] = part.split('=');
    try {
      const value = decodeURIComponent(encoded);
      fields.set(name, textFields.has(name) ? value : JSON.parse(value));
    } catch {
      return malformed(`the value of ${name} is incomplete. Copy the whole link`);
    }
  }
  return runOf(Object.fromEntries(fields));
}

/** Adds the position that an entry of the browser's history has as its state, if it has one. */
export function withPosition(run: Run, state: unknown): Run {
  const check = exactFields({
    atMs: numberFrom(0),
    lastMessage: numberFrom(0),
    speed: numberFrom(0),
    isPlaying: trueOrFalse,
  });
  return check(state) === null ? { ...run, position: state as Position } : run;
}

function runOf({ scenario, step, atMs, hash, actions = [], ...chosen }: Record<string, unknown>): ParsedAddress {
  const guide = scenario === undefined ? undefined : { scenario, step: step ?? 0 };
  const end = atMs === undefined && hash === undefined ? undefined : { atMs, hash };
  const guideCheck = exactFields({ scenario: oneOf(...Object.keys(scenarios)), step: wholeNumber(0, 100) });
  const guideProblem = guide && argumentProblem('', guideCheck, guide);
  if (guideProblem) return malformed(guideProblem);
  const setup = { ...(guide ? runOfScenario(scenario as ScenarioName).setup : defaultSetup), ...chosen };
  const problem =
    argumentProblem('', setupCheck, setup) ??
    (end && argumentProblem('', exactFields({ atMs: moment, hash: text() }), end)) ??
    actionsProblem(actions, end?.atMs as number | undefined);
  if (problem) return malformed(problem);
  return { type: 'run', run: { setup, actions, ...(guide && { guide }), ...(end && { end }) } as Run };
}

function actionsProblem(actions: unknown, endMs = playgroundRunMsMax): string | null {
  const expected = `a list of at most ${playgroundActionsMax} actions`;
  const notListed = argumentProblem('actions', listBetween(0, playgroundActionsMax, object(), expected), actions);
  if (notListed !== null) return notListed;
  let formerMs = 0;
  for (const [index, { atMs, ...call }] of (actions as readonly Action[]).entries()) {
    const name = `actions[${index}]`;
    const problem = argumentProblem(`${name}.atMs`, wholeNumber(formerMs + 1, endMs), atMs) ?? callProblem(name, call);
    if (problem !== null) return problem;
    formerMs = atMs;
  }
  return null;
}

function malformed(problem: string): ParsedAddress {
  return { type: 'malformed', message: `This link cannot be opened: ${problem}.` };
}
