/**
 * Describes the arguments of the methods of a cluster, its members and its actors, so that `checkCalls` can validate
 * them at run time. `throws`, `rejects` and `emits` say how a method reports an invalid argument: as an exception,
 * through its Promise or through its Observable.
 */

import {
  accepting,
  anything,
  bytes,
  type Check,
  callback,
  either,
  exactFields,
  fields,
  listBetween,
  listOf,
  number,
  numberFrom,
  object,
  oneOf,
  optional,
  pathOrUrl,
  recordOf,
  secret,
  text,
  trueOrFalse,
  wholeNumber,
} from '../base/argument-checks.ts';
import { emits, callOptions as options, rejects, rejectsEach, throws } from '../runtime/spawned/checked-calls.ts';
import { supervisionCheck } from '../runtime/spawned/spawn-options.ts';
import { masterFields } from './options/core/control-plane.ts';

const member = text('the name of a member such as "master-0"');
const reference = text('a reference such as "deployment/web"');
export const signal: Check = fields({ throwIfAborted: callback }, 'an AbortSignal');
const lockName = { name: text('the name of a lock or an election') };
const lockOptions = options({ ttlSeconds: number, signal, timeoutMs: number });
const chance = accepting('a probability from 0 to 1', (value) => typeof value === 'number' && value >= 0 && value <= 1);
export const faultRule: Check = exactFields(
  { from: member, to: member },
  {
    except: listOf(member),
    drop: chance,
    delayMinMs: numberFrom(0),
    delayMaxMs: numberFrom(0),
    duplicate: chance,
    reorder: chance,
  },
);
const layer = {
  files: recordOf(either('a string or a Uint8Array', text(), bytes)),
  directory: text(),
  removed: listOf(text()),
};
const imageContent = exactFields(
  {},
  {
    ...layer,
    layers: listOf(exactFields({}, layer)),
    entrypoint: listOf(text()),
    command: listOf(text()),
    env: recordOf(text()),
    workingDirectory: text(),
    user: text(),
    stopSignal: text(),
    credentials: secret(exactFields({ username: text(), password: text() })),
  },
  'the content of an image',
);
const port = wholeNumber(0, 65_535);
const waiting = options({ namespace: text(), timeoutMs: number });
const pausing = options({ forMs: number });
const slowness = exactFields(
  { runMs: number, ofMs: number },
  { forMs: number },
  'times such as { runMs: 10, ofMs: 200 }',
);

export const recoveryChecks = { dryRun: trueOrFalse, survivor: text('the name of a master such as "master-0"') };

export const clusterCalls = {
  apiOf: throws({ master: text('the name of a master such as "master-0"') }),
  waitFor: rejects({
    reference,
    condition: either('a condition such as "Ready", or a function', text(), callback),
    options: waiting,
  }),
  waitForDeleted: rejects({ reference, options: waiting }),
  why: rejects({ reference, options: options({ namespace: text(), sinceMs: number, timeoutMs: number }) }),
  podLog: rejects({
    pod: text('a pod such as "pod/web-0"'),
    options: options({
      namespace: text(),
      container: text(),
      previous: trueOrFalse,
      tailLines: wholeNumber(0, Number.MAX_SAFE_INTEGER),
      timeoutMs: number,
    }),
  }),
  exec: rejects({
    pod: text('a pod such as "pod/web-0"'),
    command: listBetween(1, Infinity, text(), 'a program and its arguments, such as ["sh", "-c", "npm run migrate"]'),
    options: options({ namespace: text(), container: text(), timeoutMs: number }),
  }),
  settled: rejects({ options: waiting }),
  kubeconfigFor: rejects({ user: text('the name of a user'), groups: optional(listOf(text())) }),
  ready: rejects({ progress: optional(callback) }),
  pushImage: rejects({
    name: text('the name of an image such as "shop:v1"'),
    content: imageContent,
  }),
  publish: rejects({
    service: text('the name of a Service'),
    options: options({
      port,
      address: text(),
      servicePort: either('a port as a number or name', text(), number),
      namespace: text(),
    }),
  }),
  saveSnapshot: rejects({ path: text('the path of a file') }),
  dashboard: rejects({ options: options({ port }) }),
  member: throws({ name: member }),
  waitForNewLeader: rejects({ former: either('a member or its name', text(), fields({ name: text() })) }),
  kill: rejects({ name: member }),
  pause: rejects({ name: member, options: pausing }),
  slow: rejects({ name: member, options: slowness }),
  resume: rejects({ name: member }),
  restart: rejects({
    name: member,
    options: options({ graceful: trueOrFalse, emulatedVersion: masterFields.emulatedVersion }),
  }),
  partition: rejectsEach('a group', listOf(member, 'a list of members such as ["master-0"]')),
  isolate: rejects({ name: member }),
  disturb: rejectsEach('a rule', faultRule),
  recover: rejects({ options: options(recoveryChecks) }),
  addMaster: rejects({ options: options({ learner: trueOrFalse, ...masterFields }) }),
  promoteMaster: rejects({ name: member }),
  removeMaster: rejects({ name: member }),
  addNode: rejects({ options: options({ group: text() }) }),
  removeNode: rejects({ name: member }),
  spawn: rejects({
    name: text('the name of an actor'),
    module: either(
      'a path, a URL or the result of defineActor',
      pathOrUrl,
      fields({ module: text(), start: callback }),
    ),
    options: options({ args: anything, supervision: supervisionCheck, member, thread: text('the name of a thread') }),
  }),
  actor: throws({ name: text('the name of an actor') }),
  acquireLock: rejects({ ...lockName, options: lockOptions }),
  tryLock: rejects({ ...lockName, options: lockOptions }),
  winElection: rejects({ ...lockName, candidate: text('the name of a candidate'), options: lockOptions }),
  leaderOf$: emits(lockName),
  roleLeader$: emits({ role: oneOf('controllers', 'scheduler') }),
  fork: rejects({ options: options({ seed: number }) }),
  sleep: rejects({ durationMs: number }),
} as const;

export const memberCalls = {
  pause: rejects({ options: pausing }),
  slow: rejects({ options: slowness }),
} as const;

const metricName = text('the name of a metric');
const metricPath = { of: reference, namespace: text(), labels: recordOf(text()) };
const quantity = either('a quantity such as "15"', text(), number);

export const metricCalls = {
  publish: rejects({ metric: exactFields({ value: quantity, name: metricName }, metricPath) }),
  withdraw: rejects({ metric: exactFields({ name: metricName }, { ...metricPath, value: anything }) }),
} as const;

export const planCalls = {
  run: rejects({ plan: anything, options: options({ signal, onFault: callback }) }),
  heal: rejects({ options: options({ fault: text('a kind of fault such as "isolate"'), targets: listOf(member) }) }),
} as const;

/** The methods of `cluster.webhooks` and `cluster.extensions`. */
export const serverCalls = {
  install: rejects({
    files: either('paths or objects', text(), object(), listOf(anything)),
    options: options({ host: text(), port, certificateDirectory: text() }),
  }),
  handle: throws({ url: text('the URL of the server'), handler: either('a function', callback, object()) }),
} as const;
