/** The arguments of the functions of `threemaster/lab`. The options of clusters are checked when one starts. */

import {
  accepting,
  anything,
  type Check,
  callback,
  either,
  exactFields,
  exactly,
  fields,
  listOf,
  numberFrom,
  object,
  oneOf,
  options,
  pathOrUrl,
  recordOf,
  text,
  trueOrFalse,
  wholeNumber,
} from '../../src/base/argument-checks.ts';
import { collect } from '../../src/tools/options/row.ts';
import { clusterOptions } from '../../src/tools/options/table.ts';
import { faultRule, signal } from '../cluster/cluster-calls.ts';
import { requireOption } from '../cluster/options/options-error.ts';
import type { CrashOptions } from './crashes/options.ts';
import type { DesignOptions } from './designs/compare-designs.ts';
import type { ComparisonOptions } from './failover/measure-failover.ts';
import type { FuzzOptions } from './fuzz/fuzz.ts';
import type { ProgramCrashOptions } from './programs/options.ts';
import type { ScoreOptions } from './score/score.ts';
import type { StressOptions, WorkloadOptions } from './stress/options.ts';
import type { TestModule } from './test-module.ts';

type Fields<Options> = Readonly<Record<keyof Options, Check>>;

/** Throws ClusterOptionsError for the first wrong argument. Each entry has the value and its check. */
export function checkArguments(given: Readonly<Record<string, readonly [value: unknown, check: Check]>>): void {
  for (const [name, [value, check]] of Object.entries(given))
    requireOption(name === 'options' ? '' : name, check, value);
}

const positive = accepting('a number above 0', (value) => typeof value === 'number' && value > 0);
const finite = accepting('a finite number above 0', (value) => positive(value) === null && Number.isFinite(value));
const file = clusterOptions.dataDirectory.check;
const seed = clusterOptions.seed.check;
const bugs = clusterOptions.bugs.check;
const threads = wholeNumber(1, 1_024);
const clusterFields = collect(clusterOptions, () => anything);
const clusterOf = options(clusterFields);

export const runningCluster: Check = fields({ sleep: callback }, 'a running Cluster');

const workloadFields: Fields<Omit<WorkloadOptions, 'run'>> = {
  name: text(),
  clients: wholeNumber(1, 10_000),
  rate: positive,
};
const workloadName = either('the name of a workload, or a function', text(), callback);
const workloadWithOptions = exactFields({ run: workloadName }, workloadFields, 'a name, a function, or { run }');

const stressFields: Fields<StressOptions> = {
  workloads: listOf((value) => (workloadName(value) === null ? null : workloadWithOptions(value))),
  seconds: finite,
  faults: either('a fault plan or a function', object(), callback, exactly(null)),
  liveness: trueOrFalse,
  invariants: callback,
  outageMaxMs: positive,
  fakeTimers: trueOrFalse,
  seed,
  onProgress: callback,
  historyFile: file,
  keepHistory: trueOrFalse,
  failureFile: file,
};

export const stressOptions: Check = exactFields({}, stressFields);
export const testOptions: Check = exactFields(
  {},
  { ...stressFields, module: pathOrUrl, endsEarly: trueOrFalse, ...clusterFields },
);

export const fuzzOptions: Check = options({
  signal,
  minutes: positive,
  runsMax: numberFrom(1),
  failuresMax: numberFrom(1),
  threads,
  seed,
  folder: text('the path of a folder'),
  bugs,
  onProgress: callback,
} satisfies Fields<FuzzOptions>);

export const scoreOptions: Check = options({
  bugs,
  seeds: wholeNumber(0, 1_000_000),
  control: wholeNumber(0, 1_000_000),
  threads,
  folder: text('the path of a folder'),
  onProgress: callback,
} satisfies Fields<ScoreOptions>);

const explorationFields = {
  cluster: clusterOf,
  prepare: callback,
  check: callback,
  only: text('faults in the form of the report'),
  faultsPerRun: accepting('1 or 2', (value) => value === 1 || value === 2),
  settleMs: numberFrom(0),
  onProgress: callback,
};

const crashFields: Fields<CrashOptions & TestModule> = {
  controller: anything,
  scenario: callback,
  ...explorationFields,
  module: pathOrUrl,
  bugs,
  fakeTimers: trueOrFalse,
  pairsMax: wholeNumber(1, 1_000_000),
  failureFile: file,
};

/** Before the options of a module are added, none is required. */
export const givenCrashOptions: Check = exactFields({}, crashFields);
export const crashOptions: Check = (value) =>
  givenCrashOptions(value) ?? fields({ controller: callback, scenario: callback, check: callback })(value);

export const programOptions: Check = exactFields(
  { program: listOf(text(), 'a list with a program and its arguments'), scenario: listOf(anything, 'a list of steps') },
  {
    ...explorationFields,
    prepare: accepting(
      'a function or a list of manifests',
      (value) => typeof value === 'function' || Array.isArray(value),
    ),
    failureFile: file,
    replicas: explorationFields.faultsPerRun,
    runsMax: numberFrom(0),
    minutesMax: positive,
    quietMs: positive,
    signal,
  } satisfies Fields<Omit<ProgramCrashOptions, 'program' | 'scenario'>>,
);

const comparisonFields: Fields<ComparisonOptions> = {
  faults: listOf(oneOf('kill', 'pause', 'partition')),
  rounds: wholeNumber(1, 10_000),
  onProgress: callback,
  signal,
};
const roundTripMs = recordOf(
  recordOf(numberFrom(0), 'milliseconds by region, such as { us: 80, asia: 200 }'),
  'milliseconds, such as { eu: { us: 80, asia: 200 }, us: { asia: 150 } }',
);
const members = recordOf(listOf(text(), 'a list of members such as ["master-0"]'));
const links = listOf(faultRule);

export const comparisonOptions: Check = options(comparisonFields);
export const failoverOptions: Check = options({
  masters: listOf(clusterOptions.masters.check),
  cluster: clusterOf,
  ...comparisonFields,
});
export const setup: Check = exactFields(
  { name: text(), cluster: exactFields({}, clusterFields) },
  { links, regions: exactFields({ members, roundTripMs }) },
);

export const designs: Check = recordOf(
  exactFields(
    {},
    {
      ...clusterFields,
      masters: clusterOptions.masters.check,
      nodes: clusterOptions.nodes.check,
      links,
      faults: anything,
    },
    'the options of a cluster, such as { masters: 3 }',
  ),
  "designs by name, such as { '3 masters': { masters: 3 } }",
);

export const designOptions: Check = options({
  regions: exactFields({ roundTripMs }, { members }),
  workload: callback,
  clients: recordOf(wholeNumber(1, 1_000)),
  rate: positive,
  seconds: finite,
  faults: anything,
  seeds: wholeNumber(1, 10_000),
  firstSeed: seed,
  onProgress: callback,
  signal,
} satisfies Fields<DesignOptions>);

export const timelineOptions: Check = options({ messages: trueOrFalse, entriesMax: numberFrom(1) });
export const preventionOptions: Check = options({ runsMax: numberFrom(0), onProgress: callback });

const message = wholeNumber(0, Number.MAX_SAFE_INTEGER);

export const runChange: Check = either(
  'one of { lose }, { late, byMs }, { first } and { kill: { member, at, forMs } }',
  exactFields({ lose: message }),
  exactFields({ late: message, byMs: numberFrom(0) }),
  exactFields({ first: message }),
  exactFields({ kill: exactFields({ member: text(), at: message }, { forMs: positive }) }),
);
