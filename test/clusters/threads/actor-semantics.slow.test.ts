/** The promises of docs/reference/actors.md to spawned actors. The same tests run on threads and in simulation. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { Cluster, type SpawnedActor, type SpawnOptions } from '../../../src/index.ts';

const probe = new URL('./probe-actor.ts', import.meta.url);
const patient = { timeoutMs: 60_000 };
const failure = (code: string, definite: boolean) => ({ name: 'AskFailedError', failure: { code, definite } });

describe.each([
  ['on threads', {}],
  ['in simulation', { simulated: { seed: 1 } }],
])('%s', (_where, options) => {
  let cluster: Cluster;
  const spawned: SpawnedActor[] = [];

  beforeAll(async () => {
    cluster = await Cluster.start({ nodes: 2, ...options });
  });
  afterEach(async () => {
    await cluster.heal();
    for (const actor of spawned.splice(0)) await actor.stop();
  });
  afterAll(() => cluster.stop());

  async function spawn(name: string, settings: SpawnOptions = {}, module: URL | string = probe): Promise<SpawnedActor> {
    const actor = await cluster.spawn(name, module, settings);
    spawned.push(actor);
    await actor.ask('value', 1, patient);
    return actor;
  }

  async function until(holds: () => unknown): Promise<void> {
    while (!(await holds())) await cluster.sleep(10);
  }

  const untilAlive = (actor: SpawnedActor) => until(() => actor.ask('value', true).catch(() => false));

  test('a reply is a value, a Promise or an Observable, and data arrive as they were sent', async () => {
    const nested = new Map([[1, { members: new Set(['a']) }]]);
    const a = await spawn('a', { args: nested });
    expect(await a.ask('args')).toEqual(nested);
    for (const type of ['value', 'promise', 'observable'])
      for (const value of ['hello', 0, null, undefined, [], [1, 2], new Date(5), nested])
        expect(await a.ask(type, value)).toEqual(value);
    expect(await a.ask('read', 'namespace/default')).toBe('default');
    expect(await a.ask('sleep', 30)).toBeGreaterThan(29.999);
  });

  test('an actor that is a function answers with the first item of an array, and crashes at an error', async () => {
    const code = `export default ({ answers$ }) => answers$('value', (value) => value ?? value.length);`;
    const a = await spawn('a', {}, `data:text/javascript,${encodeURIComponent(code)}`);
    expect([await a.ask('value', [7, 8]), await a.ask('value', 'hello')]).toEqual([7, 'hello']);
    await expect(a.ask('value')).rejects.toMatchObject({
      ...failure('peerFailed', false),
      cause: { name: 'TypeError' },
    });
  });

  test('messages are copied, and keep their order across verbs and on a slow link', async () => {
    const [a, b] = [await spawn('a'), await spawn('b')];
    const words = Array.from({ length: 200 }, (_, index) => new Set([index]));
    await cluster.disturb({ from: 'a', to: 'b', delayMinMs: 0, delayMaxMs: 20 });
    expect(await a.ask('pass', ['b', words])).toEqual(words);
    const word = { is: 'sent' };
    b.tell('hear', word);
    word.is = 'changed';
    expect(await b.ask('heard')).toEqual([...words, { is: 'sent' }]);
  });

  test('a rule duplicates tells, but not asks', async () => {
    const [a, b] = [await spawn('a'), await spawn('b')];
    await cluster.disturb({ from: 'a', to: 'b', duplicate: 1 });
    expect(await a.ask('pass', ['b', ['x']])).toEqual(['x', 'x']);
    expect([await a.ask('relay', ['b', 'count']), await b.ask('count')]).toEqual([1, 2]);
  });

  test('each ask has one outcome, and an error arrives with its stack and its fields', async () => {
    const [a, b] = [await spawn('a'), await spawn('b')];
    const cause = { name: 'RangeError', message: 'no money left', stack: expect.stringMatching(/probe-actor\.ts:\d+/) };
    await expect(a.ask('fail')).rejects.toMatchObject({ ...failure('answerFailed', false), cause });
    await expect(a.ask('relay', ['b', 'fail'])).rejects.toMatchObject({ cause: { cause } });
    await expect(a.ask('relay', ['b', 'fail'])).rejects.toMatchObject({ cause: { cause: { balance: 5n } } });
    await expect(a.ask('reject', { status: 404 })).rejects.toMatchObject({ cause: { status: 404 } });
    await expect(a.ask('empty')).rejects.toMatchObject(failure('answerFailed', false));
    await expect(a.ask('toString')).rejects.toMatchObject(failure('unknownQuestion', true));
    await expect(a.ask('relay', ['nobody', 'count'])).rejects.toThrow('noSuchActor');
    await expect(a.ask('never', null, { timeoutMs: 20 })).rejects.toMatchObject(failure('deadlineExceeded', false));
    expect([await a.ask('cancelled'), a.crashes]).toEqual([1, []]);
    const open = b.ask('never', null, patient).catch((error) => error);
    await b.ask('value');
    await b.kill();
    expect(await open).toMatchObject(failure('peerFailed', false));
  });

  test('a restart resets module state, and a crash is visible and affects no other actor', async () => {
    const [a, b] = [await spawn('a'), await spawn('b')];
    expect([await a.ask('count'), await b.ask('count')]).toEqual([1, 1]);
    await a.restart();
    expect(await a.ask('count', null, patient)).toBe(1);
    a.tell('crash', 'as told');
    await until(() => a.crashes.length > 0);
    expect([await a.ask('count', null, patient), await b.ask('count')]).toEqual([1, 2]);
    expect(a.crashes).toMatchObject([{ name: 'RangeError', message: 'as told' }]);
  });

  test.each([
    ['restart', 'restart'],
    ['stop', 'stop'],
    ['escalate', 'escalate'],
    [{ restartsMax: 0 }, 'stop'],
  ] as const)('the supervision %o decides to %s', async (supervision, decision) => {
    const a = await spawn('a', { supervision });
    const decisions: string[] = [];
    const watch = cluster.events$.subscribe(
      (event) => event.type === 'actorFailed' && decisions.push(event.fault.decision),
    );
    a.tell('crash', 'as told');
    await until(() => decisions.length > 0);
    watch.unsubscribe();
    expect(decisions).toEqual([decision]);
    if (decision === 'stop') await expect(a.ask('count')).rejects.toMatchObject(failure('noSuchActor', true));
    else await untilAlive(a);
  });

  test('an actor shares the partitions, pauses and kills of its member', async () => {
    await cluster.isolate('node-0');
    const a = await spawn('a', { member: 'node-0' });
    const near = await spawn('near', { member: 'node-0' });
    await spawn('far', { member: 'node-1' });
    expect(await a.ask('relay', ['near', 'count'])).toBe(1);
    await expect(a.ask('relay', ['far', 'count', 50])).rejects.toThrow('deadlineExceeded');
    await cluster.heal();
    expect(await a.ask('relay', ['far', 'count'])).toBe(1);
    await cluster.pause('node-0');
    await until(() => near.ask('value', false, { timeoutMs: 200 }).catch(() => true));
    await cluster.resume('node-0');
    expect(await near.ask('count')).toBe(2);
    await cluster.kill('node-0');
    await expect(near.ask('count')).rejects.toThrow(/peerFailed|noSuchActor/);
    await expect(spawn('late', { member: 'node-0' })).rejects.toThrow('node-0 is not running');
    await cluster.restart('node-0');
    expect(await near.ask('count', null, patient)).toBe(1);
  });
});

test('a simulation with Promises and errors is deterministic, also in a fork', async () => {
  const hashes = [];
  for (let run = 0; run < 2; run += 1) {
    await using cluster = await Cluster.start({ nodes: 0, simulated: { seed: 1 } });
    const [a] = await Promise.all([cluster.spawn('a', probe), cluster.spawn('b', probe), cluster.sleep(500)]);
    await Promise.allSettled([a.ask('relay', ['b', 'fail']), a.ask('read', 'namespace/default'), a.ask('count')]);
    await using fork = await cluster.fork();
    expect([await fork.actor('a').ask('count'), await a.ask('count')]).toEqual([2, 2]);
    hashes.push(cluster.traceHash(), fork.traceHash());
  }
  expect(new Set(hashes).size).toBe(1);
});

test('an actor that escalates repeatedly is given up', async () => {
  await using cluster = await Cluster.start({ nodes: 0, simulated: { seed: 1 } });
  const module = 'data:text/javascript,export default () => Promise.reject(new Error("at once"))';
  const actor = await cluster.spawn('a', module, { supervision: 'escalate' });
  await cluster.sleep(60_000);
  expect(actor.crashes).toHaveLength(11);
});
